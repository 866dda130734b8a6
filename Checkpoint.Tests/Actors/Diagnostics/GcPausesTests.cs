using Checkpoint.Actors.Diagnostics;

namespace Checkpoint.Tests.Actors.Diagnostics;

public sealed class GcPausesTests
{
    [Fact(DisplayName = "Each growth of the total is one pause; pauses from before the host do not count")]
    public void Counts()
    {
        var total = TimeSpan.FromSeconds(5);
        var pauses = new GcPauses(() => total);

        foreach (var milliseconds in new[] { 0, 30, 0, 4 })
        {
            total += TimeSpan.FromMilliseconds(milliseconds);
            pauses.Sample();
        }

        Assert.Equal((2, 34_000_000, 30_000_000), (pauses.Durations.Read().Counts.Sum(), pauses.Durations.Read().Sum, pauses.Longest));
    }
}

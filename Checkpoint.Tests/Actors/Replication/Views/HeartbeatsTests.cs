using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Replication;

namespace Checkpoint.Tests.Actors.Views;

public sealed class HeartbeatsTests
{
    private static readonly HostId Own = new("own:1", 1);
    private static readonly HostId Other = new("other:1", 2);

    [Theory(DisplayName = "A host that is known dead is not heard, whether or not anything came from it before that was known")]
    [InlineData(true)]
    [InlineData(false)]
    public void Known_dead(bool wasHeard)
    {
        var context = new MachineContext(Own, MachinePump.Options, 1);
        context.Begin(AisTime.NanosecondsPerSecond, 0, []);
        var heartbeats = new Heartbeats(context);
        if (wasHeard)
            heartbeats.Of(Other).Hear(context.Now);
        Assert.Equal(wasHeard, heartbeats.IsHeard(Other));

        Assert.True(heartbeats.MarkDead(Other));
        heartbeats.Of(Other).Hear(context.Now);

        Assert.False(heartbeats.IsHeard(Other));
        Assert.Empty(heartbeats.Heard());
    }
}

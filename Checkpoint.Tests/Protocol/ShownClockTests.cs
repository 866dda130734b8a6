using Checkpoint.Protocol;
using Checkpoint.Simulation;

namespace Checkpoint.Tests.Protocol;

/// <summary>The clock of the lease in the shared-memory cache.</summary>
public sealed class ShownClockTests
{
    private readonly SimShown _shown = new(slots: 4);

    [Fact(DisplayName = "A host states its lease where a library of 0.10 looks for it")]
    public void Last_release()
    {
        _shown.Sections.ServeUntil(500);

        Assert.Equal((500L, 0L), (_shown.Memory.Read<long>(48), _shown.Memory.Read<long>(24)));
    }

    [Fact(DisplayName = "A client whose CLOCK_BOOTTIME is behind the host's, in another time namespace, does not use the memory")]
    public void Other_namespace()
    {
        _shown.Memory.Write(ShownLayout.BootGivenAt, 101L);

        Assert.Null(ShownReader.TryOpen(_shown.Memory, new At(100)));
    }

    private sealed class At(long now) : TimeProvider
    {
        public override long GetTimestamp() => now;
    }
}

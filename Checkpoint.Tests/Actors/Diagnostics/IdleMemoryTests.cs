using Checkpoint.Actors.Diagnostics;

namespace Checkpoint.Tests.Actors.Diagnostics;

public sealed class IdleMemoryTests
{
    private const long Tick = IdleMemory.Period / 1000;

    private long _allocated = IdleMemory.BytesMin;
    private long _now;
    private int _given;

    [Fact(DisplayName = "Memory is given back after a period without work, and again only when as much was allocated; never while the host works")]
    public void Periods()
    {
        var memory = new IdleMemory(() => _allocated, () => _given++);
        memory.Tick(_now, wasAtRest: true);

        Assert.Equal(0, GivenIn(memory, busyOf100: 20));
        Assert.Equal(1, GivenIn(memory, busyOf100: 1));
        Assert.Equal(0, GivenIn(memory, busyOf100: 0));
        _allocated += IdleMemory.BytesMin;
        Assert.Equal(0, GivenIn(memory, busyOf100: 100));
        Assert.Equal(1, GivenIn(memory, busyOf100: 0));
    }

    [Theory(DisplayName = "A heap is compacted only if the pause stays within half the lease")]
    [InlineData(25, 500, true)]
    [InlineData(26, 500, false)]
    [InlineData(10, 200, true)]
    [InlineData(25, 200, false)]
    public void Pause(long mebibytes, long leaseMilliseconds, bool isCompacted) =>
        Assert.Equal(isCompacted, IdleMemory.CanCompact(mebibytes << 20, leaseMilliseconds * 1_000_000));

    private int GivenIn(IdleMemory memory, int busyOf100)
    {
        var before = _given;
        for (var tick = 0; tick < 1000; tick++)
            memory.Tick(_now += Tick, wasAtRest: tick % 100 >= busyOf100);
        return _given - before;
    }
}

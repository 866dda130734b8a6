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
        var memory = new IdleMemory(() => _allocated, () => _given++, () => { });
        memory.Tick(_now, wasAtRest: true);

        Assert.Equal(0, GivenIn(memory, busyOf100: 20));
        Assert.Equal(1, GivenIn(memory, busyOf100: 1));
        Assert.Equal(0, GivenIn(memory, busyOf100: 0));
        _allocated += IdleMemory.BytesMin;
        Assert.Equal(0, GivenIn(memory, busyOf100: 100));
        Assert.Equal(1, GivenIn(memory, busyOf100: 0));
    }

    [Fact(DisplayName = "Young objects are collected early only at rest, and only when enough of them have come")]
    public void Young()
    {
        var collected = 0;
        var memory = new IdleMemory(() => _allocated, () => { }, () => collected++);

        Assert.Equal(0, CollectedAfter(IdleMemory.YoungBytesMax, wasAtRest: false));
        Assert.Equal(1, CollectedAfter(0, wasAtRest: true));
        Assert.Equal(1, CollectedAfter(IdleMemory.YoungBytesMax - 1, wasAtRest: true));
        Assert.Equal(2, CollectedAfter(1, wasAtRest: true));

        int CollectedAfter(long bytes, bool wasAtRest)
        {
            _allocated += bytes;
            memory.Tick(_now += Tick, wasAtRest);
            return collected;
        }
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

using Checkpoint.Actors.Diagnostics;

namespace Checkpoint.Tests.Actors.Diagnostics;

public sealed class MemoryWatchTests
{
    [Fact(DisplayName = "Above 85 % of the heap's limit nothing may grow, until it is below 75 %; a collection is asked for now and then")]
    public void Full_and_room()
    {
        var (heap, collections, now) = (0L, 0, 0L);
        var watch = new MemoryWatch(() => (heap, 1_000), () => collections++);

        Assert.Equal([(false, 0), (false, 0), (true, 1), (true, 1), (false, 1), (false, 1)], new[] { 0L, 850, 851, 751, 750, 850 }.Select(At));
        heap = 900;
        now += 5_000_000_000;
        watch.Tick(now);
        Assert.Equal((true, 2), (watch.IsExhausted, collections));

        (bool IsExhausted, int Collections) At(long bytes)
        {
            heap = bytes;
            now += 100_000_000;
            watch.Tick(now);
            return (watch.IsExhausted, collections);
        }
    }

    [Fact(DisplayName = "Above 90 % nothing may be opened either, until it is below 85 %")]
    public void Nearly_over()
    {
        var (heap, now) = (0L, 0L);
        var watch = new MemoryWatch(() => (heap, 1_000), () => { });

        Assert.Equal([false, true, true, false, false, true], new[] { 900L, 901, 851, 850, 900, 901 }.Select(At));

        bool At(long bytes)
        {
            heap = bytes;
            now += 100_000_000;
            watch.Tick(now);
            return watch.IsNearlyOver;
        }
    }

    [Fact(DisplayName = "As resident memory nears its limit, growth stops, then snapshots end, then writes wait")]
    public void Resident()
    {
        var percent = 0;
        var watch = new MemoryWatch(() => (0, 1_000), () => { }) { ResidentPercent = () => percent };

        Assert.Equal([0, 1, 2, 3, 2, 1, 0], new[] { 78, 79, 83, 85, 84, 78, 78 }.Select((next, step) =>
        {
            percent = next;
            watch.Tick(step * 3_000_000_000L);
            return new[] { watch.IsExhausted, watch.IsShort, watch.IsCritical }.Count(isOn => isOn);
        }).ToList());
    }
}

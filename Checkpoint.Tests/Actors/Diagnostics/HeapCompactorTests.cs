using Checkpoint.Actors.Diagnostics;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Diagnostics;

public sealed class HeapCompactorTests
{
    private const long Mebibyte = 1 << 20;
    private const long Second = AisTime.NanosecondsPerSecond;

    [Theory(DisplayName = "A heap is compacted if its gaps are large, and its objects can be moved well within the detection time")]
    [InlineData(1_500, 22, 24, true)]
    [InlineData(1_500, 22, 23, false)]
    [InlineData(1_500, 62, 100, true)]
    [InlineData(1_500, 63, 100, false)]
    [InlineData(200, 22, 100, false)]
    [InlineData(10_000, 64, 100, true)]
    [InlineData(10_000, 65, 100, false)]
    public void Conditions(long detectionMilliseconds, long objects, long gaps, bool isExpected)
    {
        var isCompacted = false;
        var detection = detectionMilliseconds * AisTime.NanosecondsPerMillisecond;
        var compactor = new HeapCompactor(detection, () => (objects * Mebibyte, gaps * Mebibyte), () => isCompacted = true);

        compactor.Tick(0);
        compactor.Tick(HeapCompactor.Period);

        Assert.Equal(isExpected, isCompacted);
    }

    [Fact(DisplayName = "Gaps that return at once cause one compaction per period, and none at the start")]
    public void Periods()
    {
        const long start = 7 * HeapCompactor.Period;
        var now = start;
        List<long> compactedAfter = [];
        var compactor = new HeapCompactor(Second, () => (Mebibyte, HeapCompactor.GapBytesMin), () => compactedAfter.Add(now - start));

        for (; now < start + (3 * HeapCompactor.Period); now += Second)
            compactor.Tick(now);

        Assert.Equal([HeapCompactor.Period, 2 * HeapCompactor.Period], compactedAfter);
    }
}

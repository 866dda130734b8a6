using Checkpoint.Actors.Diagnostics;

namespace Checkpoint.Tests.Actors.Diagnostics;

public sealed class SmallHeapTrimmerTests
{
    [Theory(DisplayName = "A small heap is trimmed once in each period, and a large one never")]
    [InlineData(SmallHeapTrimmer.ContentBytesMax, 2)]
    [InlineData(SmallHeapTrimmer.ContentBytesMax + 1, 0)]
    public void Regularly(long contentBytes, int expected)
    {
        var times = 0;
        var trimmer = new SmallHeapTrimmer(() => contentBytes, () => times++);

        foreach (var now in new[] { 0, SmallHeapTrimmer.Period - 1, SmallHeapTrimmer.Period, SmallHeapTrimmer.Period + 1 })
            trimmer.Tick(now);

        Assert.Equal(expected, times);
    }
}

using Checkpoint.Actors.Diagnostics;

namespace Checkpoint.Tests.Actors.Diagnostics;

public sealed class HeapTrimmerTests
{
    [Theory(DisplayName = "Memory is given back once, when content has shrunk by a quarter and by 32 MiB, and shrinks no further")]
    [InlineData(0, 1000, 900, 800, 800)]
    [InlineData(0, 30, 0, 0, 0)]
    [InlineData(0, 1000, 700, 400, 100)]
    [InlineData(1, 1000, 700, 700, 700)]
    public void Once(int expected, params int[] mebibytes)
    {
        var times = 0;
        var freed = new HeapTrimmer(() => times++);

        foreach (var size in mebibytes)
            freed.Sample((long)size << 20);

        Assert.Equal(expected, times);
    }
}

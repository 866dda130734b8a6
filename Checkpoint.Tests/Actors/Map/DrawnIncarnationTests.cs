using Checkpoint.Actors.Map;

namespace Checkpoint.Tests.Actors.Map;

public sealed class DrawnIncarnationTests
{
    [Theory(DisplayName = "However often checkpoints are replaced, the number of their first buckets follows their own number")]
    [InlineData(BucketPool.CountMax, 1, 4096)]
    [InlineData(BucketPool.CountMax, 5000, 8192)]
    [InlineData(100, 1, 100)]
    public void Replaced(int buckets, int checkpoints, int expected)
    {
        var pool = new BucketPool(buckets);
        var drawn = 0;

        var used = Enumerable.Range(0, 40_000)
            .Select(_ => pool.BucketOf(pool.DrawIncarnation(checkpoints, () => new(++drawn, 0, 0, new byte[8])), 0))
            .ToHashSet();

        Assert.InRange(used.Count, expected * 0.98, expected);
    }
}

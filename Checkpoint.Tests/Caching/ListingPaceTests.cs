using Checkpoint.Caching;

namespace Checkpoint.Tests.Caching;

public sealed class ListingPaceTests
{
    private const long Step = 100;

    private readonly ListingPace _pace = new();

    [Theory(DisplayName = "The more checkpoints there are, the more rarely a census lists them")]
    [InlineData(499, 1, 0)]
    [InlineData(100_000, 1, 200)]
    [InlineData(100_000, 4, 50)]
    [InlineData(100_000, 1000, 0)]
    public void Skips(int rows, int caches, int skips)
    {
        Assert.True(_pace.IsDue);
        _pace.Listed(rows, caches, restBytes: 0);

        Assert.Equal(skips, Enumerable.Range(0, 1000).Count(_ => _pace.TrySkip(restBytes: 0, Step)));
    }

    [Theory(DisplayName = "A census lists at once if memory has gone to something that it does not know")]
    [InlineData(0, true)]
    [InlineData(1000 + Step, true)]
    [InlineData(1000 + Step + 1, false)]
    public void Growth(long restBytes, bool isSkipped)
    {
        _pace.Listed(100_000, caches: 1, restBytes: 1000);

        Assert.Equal(isSkipped, _pace.TrySkip(restBytes, Step));
    }
}

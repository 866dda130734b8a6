using Checkpoint.Actors.Memory;

namespace Checkpoint.Tests.Actors.Memory;

public sealed class RecentMapTests
{
    private const int CountMin = 100;

    private readonly RecentMap<int, int> _map = new(CountMin);

    [Fact(DisplayName = "It always has the entries that were set last, and never more than twice as many")]
    public void Bounds()
    {
        for (var count = 1; count <= 5 * CountMin; count++)
        {
            _map.Set(count, count);

            var kept = Enumerable.Range(1, count).Where(key => _map.TryGet(key, out _)).ToList();
            Assert.InRange(kept.Count, Math.Min(count, CountMin), 2 * CountMin);
            Assert.Equal(Enumerable.Range(count - kept.Count + 1, kept.Count), kept);
        }
    }

    [Fact(DisplayName = "A key that is set again has its newest value, and is kept from then on")]
    public void Set_again()
    {
        for (var key = 1; key <= 5 * CountMin; key++)
        {
            _map.Set(0, key);
            _map.Set(key, key);

            Assert.True(_map.TryGet(0, out var value));
            Assert.Equal(key, value);
        }
    }

    [Fact(DisplayName = "A full map allocates nothing")]
    public void Full()
    {
        for (var key = 0; key < 2 * CountMin; key++)
            _map.Set(key, key);
        var before = GC.GetAllocatedBytesForCurrentThread();

        for (var key = 2 * CountMin; key < 10 * CountMin; key++)
            _map.Set(key, key);

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }
}

using Checkpoint.Actors.Diagnostics;

namespace Checkpoint.Tests.Actors.Diagnostics;

public sealed class YoungCollectionsTests
{
    private const long Lease = 200;
    private const long Enough = YoungCollections.BytesMin;

    private readonly YoungCollections _young;
    private YoungCollections.Heap _heap;
    private long _now;

    public YoungCollectionsTests() => _young = new(Lease, () => _heap, () => _heap = _heap with { Collections = _heap.Collections + 1 });

    [Fact(DisplayName = "Young objects are collected when enough have come, and at most twice in a lease")]
    public void Pace()
    {
        Assert.False(CollectsAfter(Enough - 1));
        Assert.True(CollectsAfter(1));
        Assert.False(CollectsAfter(Enough, time: (Lease / 2) - 1));
        Assert.True(CollectsAfter(0, time: 1));
    }

    [Fact(DisplayName = "A collection by the runtime makes one unnecessary")]
    public void Under_load()
    {
        _heap = _heap with { Collections = 1 };

        Assert.False(CollectsAfter(20 * Enough));
        Assert.True(CollectsAfter(Enough));
    }

    [Fact(DisplayName = "Nothing is promoted while a collection runs in the background")]
    public void Background()
    {
        _heap = _heap with { FullCollections = 1 };
        Assert.False(CollectsAfter(Enough));

        _heap = _heap with { LastFullEnded = 7 };
        Assert.True(CollectsAfter(0));
    }

    private bool CollectsAfter(long bytes, long time = Lease)
    {
        var before = _heap.Collections;
        _heap = _heap with { AllocatedBytes = _heap.AllocatedBytes + bytes };
        _young.Tick(_now += time);
        return _heap.Collections > before;
    }
}

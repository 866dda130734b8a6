using Checkpoint.Actors.Diagnostics;

namespace Checkpoint.Tests.Actors.Diagnostics;

public sealed class CollectorPaceTests
{
    private const long Lease = 200;
    private const long Enough = CollectorPace.BytesMin;
    private const long Mebibyte = 1 << 20;
    private const long Living = 100 * Mebibyte;

    private readonly CollectorPace _pace;
    private HeapCounts _heap = new() { OldBytes = 2 * Living };
    private long _now;
    private long _survivors = Mebibyte;

    public CollectorPaceTests() => _pace = new(
        Lease,
        () => _heap,
        () => _heap = _heap with { Collections = _heap.Collections + 1, UsedBytes = _heap.UsedBytes + _survivors },
        () => _heap = _heap with { FullCollections = _heap.FullCollections + 1 });

    [Fact(DisplayName = "Young objects are collected when enough have come, and at most twice in a lease")]
    public void Pace()
    {
        Assert.False(CollectsAfter(Enough - 1));
        Assert.True(CollectsAfter(1));
        Assert.False(CollectsAfter(Enough, time: (Lease / 2) - 1));
        Assert.True(CollectsAfter(0, time: 1));
    }

    [Fact(DisplayName = "While next to nothing survives, as under small writes, collections are two leases apart")]
    public void Few_survivors()
    {
        _survivors = CollectorPace.FewSurvivorBytes - 1;
        Assert.True(CollectsAfter(Enough));
        Assert.False(CollectsAfter(Enough, time: (2 * Lease) - 1));

        _survivors++;
        Assert.True(CollectsAfter(0, time: 1));
        Assert.True(CollectsAfter(Enough, time: Lease / 2));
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

    [Fact(DisplayName = "Each extension of a settled heap makes the sweeps come sooner, down to a limit; a growing heap is left alone")]
    public void Sweeps()
    {
        Assert.Null(BudgetAfter(growth: 0));
        Assert.Null(BudgetAfter(growth: 40, PromotionBudget.Period));
        Assert.Equal(15, BudgetAfter(growth: 1, PromotionBudget.Period));
        Assert.Equal(15, BudgetAfter(growth: 0));
        Assert.Equal([12, 10, 8, 7, 5, 5], Enumerable.Range(0, 6).Select(_ => BudgetAfter(growth: 1) ?? 0).ToList());
        Assert.Null(BudgetAfter(growth: 40, PromotionBudget.Period));
    }

    /// <summary>Ends a sweep, and promotes one mebibyte after the other.</summary>
    /// <returns>How many were promoted before the next sweep began; null if that is left to the runtime.</returns>
    private int? BudgetAfter(int growth, long time = Lease)
    {
        _heap = _heap with { LastFullEnded = _heap.LastFullEnded + 1, OldBytes = _heap.OldBytes + (growth * Mebibyte) };
        var before = _heap.FullCollections;
        for (var promoted = 0; promoted < 20; promoted++)
        {
            _heap = _heap with { OldUsedBytes = Living + (promoted * Mebibyte) };
            CollectsAfter(Enough, promoted == 0 ? time : Lease);
            if (_heap.FullCollections > before)
                return promoted;
        }

        return null;
    }

    private bool CollectsAfter(long bytes, long time = Lease)
    {
        var before = _heap.Collections;
        _heap = _heap with { AllocatedBytes = _heap.AllocatedBytes + bytes };
        _pace.Tick(_now += time);
        return _heap.Collections > before;
    }
}

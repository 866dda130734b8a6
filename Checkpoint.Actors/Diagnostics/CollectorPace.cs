namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Collects young objects long before their room is full, which is made for the highest load. A collection takes as long as it has
/// survivors, so small ones leave the leases intact. It also begins the sweeps that <see cref="PromotionBudget"/> asks for.
/// One thread tells it of the time, and runs both actions.
/// </summary>
/// <param name="lease">Nanoseconds.</param>
public sealed class CollectorPace(long lease, Func<HeapCounts> read, Action collectYoung, Action beginSweep)
{
    /// <summary>Allocated since the last collection: less is not worth one.</summary>
    public const long BytesMin = 1024 * 1024;

    /// <summary>While a collection adds less than this to the heap, a later one takes no longer, and each only delays the writes.</summary>
    public const long FewSurvivorBytes = 64 * 1024;

    private const int LooksPerLease = 2;
    private const int LeasesAfterFewSurvivors = 2;

    private readonly PromotionBudget _budget = new();
    private long _lookAt = long.MinValue;
    private HeapCounts _atLastCollection;
    private HeapCounts _atLastFullEnd;
    private long _fullEndInBudget;

    /// <summary>Without the compaction, the runtime would promote the survivors in place, with all the gaps between them.</summary>
    /// <param name="lease">Nanoseconds.</param>
    public static CollectorPace OfProcess(long lease) => new(
        lease,
        HeapCounts.OfProcess,
        static () => GC.Collect(1, GCCollectionMode.Forced, blocking: true, compacting: true),
        static () => GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false));

    /// <param name="now">Monotonic nanoseconds.</param>
    public void Tick(long now)
    {
        if (now < _lookAt)
            return;
        _lookAt = now + (lease / LooksPerLease);
        var heap = read();
        if (heap.LastFullEnded != _atLastFullEnd.LastFullEnded)
            _atLastFullEnd = heap;
        if (heap.Collections != _atLastCollection.Collections)
            _atLastCollection = heap;
        if (IsSweeping(heap) || heap.AllocatedBytes - _atLastCollection.AllocatedBytes < BytesMin)
            return;

        collectYoung();
        _atLastCollection = read();
        if (Math.Abs(_atLastCollection.UsedBytes - heap.UsedBytes) < FewSurvivorBytes)
            _lookAt = now + (lease * LeasesAfterFewSurvivors);
        if (!IsSweeping(_atLastCollection))
            SweepIfDue(now, _atLastCollection);
    }

    /// <summary>The runtime knows no gaps meanwhile, so each promoted object would extend the heap.</summary>
    private bool IsSweeping(HeapCounts heap) => heap.FullCollections != _atLastFullEnd.FullCollections;

    private void SweepIfDue(long now, HeapCounts heap)
    {
        if (heap.LastFullEnded != _fullEndInBudget)
            _budget.OnSwept(now, heap);
        _fullEndInBudget = heap.LastFullEnded;
        if (_budget.IsSpent(heap))
            beginSweep();
    }
}

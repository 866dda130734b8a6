namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Collects young objects long before their room is full, which is made for the highest load. A collection takes as long as it has
/// survivors, so small ones leave the leases intact. One thread tells it of the time.
/// </summary>
/// <param name="lease">Nanoseconds.</param>
/// <param name="collect">Called on the thread that tells of the time.</param>
public sealed class YoungCollections(long lease, Func<YoungCollections.Heap> read, Action collect)
{
    /// <summary>Allocated since the last collection: less is not worth one.</summary>
    public const long BytesMin = 1024 * 1024;

    private const int LooksPerLease = 2;

    private long _lookAt = long.MinValue;
    private Heap _atLastCollection;
    private Heap _atLastFullEnd;

    /// <summary>
    /// Without the compaction, the runtime would promote the survivors in place, and with them all the gaps between them.
    /// </summary>
    /// <param name="lease">Nanoseconds.</param>
    public static YoungCollections OfProcess(long lease) =>
        new(lease, Heap.OfProcess, static () => GC.Collect(1, GCCollectionMode.Forced, blocking: true, compacting: true));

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

        // The runtime knows no gaps while it sweeps in the background, so each promoted object would extend the heap.
        var isSweeping = heap.FullCollections != _atLastFullEnd.FullCollections;
        if (isSweeping || heap.AllocatedBytes - _atLastCollection.AllocatedBytes < BytesMin)
            return;
        collect();
        _atLastCollection = heap with { Collections = heap.Collections + 1 };
    }

    /// <summary>What the collector has counted since the start of the process.</summary>
    /// <param name="FullCollections">Those that have begun.</param>
    /// <param name="LastFullEnded">It changes whenever one of them ends.</param>
    public readonly record struct Heap(long AllocatedBytes, int Collections, int FullCollections, long LastFullEnded)
    {
        public static Heap OfProcess() => new(
            GC.GetTotalAllocatedBytes(),
            GC.CollectionCount(0),
            GC.CollectionCount(GC.MaxGeneration),
            Math.Max(GC.GetGCMemoryInfo(GCKind.Background).Index, GC.GetGCMemoryInfo(GCKind.FullBlocking).Index));
    }
}

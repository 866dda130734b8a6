namespace Checkpoint.Actors.Diagnostics;

/// <summary>What the collector has counted since the start of the process. The sizes are those after its last collection.</summary>
/// <param name="FullCollections">Those that have begun.</param>
/// <param name="LastFullEnded">It changes whenever one of them ends.</param>
/// <param name="OldBytes">The size of the old generation, with its gaps.</param>
/// <param name="OldUsedBytes">The same without the gaps.</param>
/// <param name="UsedBytes">The size of all generations without their gaps.</param>
public readonly record struct HeapCounts(
    long AllocatedBytes, int Collections, int FullCollections, long LastFullEnded, long OldBytes, long OldUsedBytes, long UsedBytes)
{
    public static HeapCounts OfProcess()
    {
        var heap = GC.GetGCMemoryInfo();
        var old = heap.GenerationInfo[GC.MaxGeneration];
        return new(
            GC.GetTotalAllocatedBytes(),
            GC.CollectionCount(0),
            GC.CollectionCount(GC.MaxGeneration),
            Math.Max(GC.GetGCMemoryInfo(GCKind.Background).Index, GC.GetGCMemoryInfo(GCKind.FullBlocking).Index),
            old.SizeAfterBytes,
            old.SizeAfterBytes - old.FragmentationAfterBytes,
            heap.HeapSizeBytes - heap.FragmentedBytes);
    }
}

using Checkpoint.Protocol;

namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Compacts the managed heap of a host that never rests. A background collection moves no object, so the gaps between old objects grow
/// for as long as the load lasts. <see cref="IdleMemory"/> removes them only at rest. Not thread-safe.
/// </summary>
/// <param name="detection">The detection time in nanoseconds. A compaction stops all threads, and must take much less than that.</param>
/// <param name="measure">Returns the bytes of the oldest generation that objects take, and the bytes between them.</param>
/// <param name="compact">Called on the thread that calls <see cref="Tick"/>.</param>
public sealed class HeapCompactor(long detection, Func<(long Objects, long Gaps)> measure, Action compact)
{
    /// <summary>The nanoseconds between two checks. A load that makes gaps quickly therefore cannot cause one pause after another.</summary>
    public const long Period = 15 * 60 * AisTime.NanosecondsPerSecond;

    /// <summary>Smaller gaps are not worth a pause, because a load soon makes them again.</summary>
    public const long GapBytesMin = 24 * Mebibyte;

    private const long Mebibyte = 1 << 20;

    /// <summary>A busy machine moves a mebibyte of objects in up to 7 ms, so the pause stays below a third of the detection time.</summary>
    private const long DetectionPerMebibyte = 24 * AisTime.NanosecondsPerMillisecond;

    /// <summary>Writes wait for the pause, so a long detection time does not justify a longer one.</summary>
    private const long ObjectBytesMax = 64 * Mebibyte;

    private long? _checkAt;

    /// <param name="onCompacted">Gets the length of each pause, on a thread of the pool.</param>
    public static HeapCompactor OfProcess(long detection, Action<TimeSpan> onCompacted) => new(
        detection,
        MeasureProcess,
        () => ThreadPool.UnsafeQueueUserWorkItem(_ => onCompacted(CompactProcess()), null));

    /// <param name="now">Monotonic nanoseconds.</param>
    public void Tick(long now)
    {
        _checkAt ??= now + Period;
        if (now < _checkAt)
            return;
        _checkAt = now + Period;

        var (objects, gaps) = measure();
        var movable = Math.Min(ObjectBytesMax, detection / DetectionPerMebibyte * Mebibyte);
        if (gaps >= GapBytesMin && objects <= movable)
            compact();
    }

    private static (long Objects, long Gaps) MeasureProcess()
    {
        var old = GC.GetGCMemoryInfo().GenerationInfo[GC.MaxGeneration];
        return (old.SizeAfterBytes - old.FragmentationAfterBytes, old.FragmentationAfterBytes);
    }

    private static TimeSpan CompactProcess()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: true, compacting: true);
        return GC.GetGCMemoryInfo(GCKind.FullBlocking).PauseDurations[0];
    }
}

using Checkpoint.Protocol;

namespace Checkpoint.Actors.Diagnostics;

/// <summary>
/// Says when the old generation should be swept. A background collection moves nothing, so the heap is extended for good whenever the
/// gaps run out before the next one, which under a steady load goes on by chance for hours. Once the heap has found its size, each
/// extension therefore makes the sweeps come sooner. Pure.
/// <code>
///   growing: the runtime decides --little growth in a period--> settled: the budget falls with each extension
///      ^-----------------------------much growth in a period-------'
/// </code>
/// </summary>
public sealed class PromotionBudget
{
    /// <summary>Nanoseconds.</summary>
    public const long Period = 300 * AisTime.NanosecondsPerSecond;

    /// <summary>A small heap is not swept for less.</summary>
    public const long BytesMin = 2 * 1024 * 1024;

    private const double SettledBelowGrowth = 1.05;
    private const double GrowingAboveGrowth = 1.1;

    /// <summary>Of the objects that the last sweep has left. The runtime allows a fifth.</summary>
    private const double ShareMax = 0.15;

    /// <summary>This bounds the CPU time of the sweeps to four times the usual.</summary>
    private const double ShareMin = 0.05;

    private const double ShareFactor = 0.8;

    private HeapCounts _atSweep;
    private long _periodEndsAt = long.MinValue;
    private long _bytesAtPeriodStart;
    private long _largestBytes;

    /// <summary>Null while the heap grows.</summary>
    private double? _share;

    /// <param name="now">Monotonic nanoseconds.</param>
    /// <param name="heap">After the first young collection that follows a full one.</param>
    public void OnSwept(long now, HeapCounts heap)
    {
        _atSweep = heap;
        if (heap.OldBytes > _largestBytes && _share is { } share)
            _share = Math.Max(ShareMin, share * ShareFactor);
        _largestBytes = Math.Max(_largestBytes, heap.OldBytes);
        if (now < _periodEndsAt)
            return;

        if (heap.OldBytes < _bytesAtPeriodStart * SettledBelowGrowth)
            _share ??= ShareMax;
        else if (heap.OldBytes > _bytesAtPeriodStart * GrowingAboveGrowth)
            _share = null;
        _periodEndsAt = now + Period;
        _bytesAtPeriodStart = heap.OldBytes;
        _largestBytes = heap.OldBytes;
    }

    public bool IsSpent(HeapCounts heap) =>
        _share is { } share && heap.OldUsedBytes - _atSweep.OldUsedBytes >= Math.Max(BytesMin, share * _atSweep.OldUsedBytes);
}

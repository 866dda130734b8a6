using HdrHistogram;

namespace Checkpoint.Cli.Bench;

/// <summary>
/// Latencies in nanoseconds: an HdrHistogram, accurate to 1 part in 128, and the exact maximum, which the library would round. Not
/// thread-safe: each worker has its own, and they are merged at the end.
/// </summary>
public sealed class LatencyHistogram
{
    /// <summary>
    /// 275 seconds. The library computes wrong bucket widths above this, so percentiles count a longer latency as this long.
    /// </summary>
    public const long TrackedMax = (1L << 38) - 1;

    private readonly LongHistogram _counts = new(TrackedMax, numberOfSignificantValueDigits: 2);

    public long Count => _counts.TotalCount;

    /// <summary>Exact; 0 when empty.</summary>
    public long Max { get; private set; }

    /// <exception cref="ArgumentOutOfRangeException">Negative.</exception>
    public void Record(long nanoseconds, long count = 1)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(nanoseconds);
        _counts.RecordValueWithCount(Math.Min(nanoseconds, TrackedMax), count);
        Max = Math.Max(Max, nanoseconds);
    }

    /// <summary>The largest sample, where what was recorded was rounded.</summary>
    public void SetMax(long nanoseconds) => Max = nanoseconds;

    public void Add(LatencyHistogram other)
    {
        _counts.Add(other._counts);
        Max = Math.Max(Max, other.Max);
    }

    /// <summary>The nearest-rank percentile, as the middle of its bucket. 0 when empty.</summary>
    public long Percentile(double percent)
    {
        if (Count == 0)
            return 0;

        // The library rounds the rank to the nearest sample; nearest-rank rounds it up.
        var rank = Math.Ceiling(percent / 100 * Count);
        return Math.Min(_counts.MedianEquivalentValue(_counts.GetValueAtPercentile(100 * rank / Count)), Max);
    }
}

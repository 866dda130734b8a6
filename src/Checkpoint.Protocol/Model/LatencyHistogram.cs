using System.Numerics;

namespace Checkpoint.Protocol;

/// <summary>
/// Latencies in nanoseconds, in buckets whose width grows with their value, so that the memory is the same for ten thousand samples as for ten million. Not
/// thread-safe: one for each worker, merged at the end.
/// </summary>
/// <param name="subBits">
/// A percentile is off by less than 1 part in 2^<paramref name="subBits"/>: 7 is 1 in 128, in 57 KiB at most; 5 is 1 in 32, in 15 KiB.
/// </param>
public sealed class LatencyHistogram(int subBits = 7)
{
    private readonly int _subBuckets = 1 << subBits;

    // Values below 2^subBits have a bucket each; each power of two above has 2^subBits. Null where there was no sample: most lie within a few powers.
    private readonly long[]?[] _counts = new long[64 - subBits][];
    private long _max;

    /// <summary>Samples.</summary>
    public long Count { get; private set; }

    /// <summary>Exact; 0 when empty.</summary>
    public long Max => _max;

    /// <exception cref="ArgumentOutOfRangeException">Negative.</exception>
    public void Record(long nanoseconds, long count = 1)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(nanoseconds);
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        var index = IndexOf(nanoseconds);
        (_counts[index >> subBits] ??= new long[_subBuckets])[index & (_subBuckets - 1)] += count;
        Count += count;
        _max = Math.Max(_max, nanoseconds);
    }

    /// <summary>The largest sample, where what was recorded was rounded.</summary>
    public void SetMax(long nanoseconds) => _max = nanoseconds;

    /// <param name="other">Of the same precision.</param>
    public void Add(LatencyHistogram other)
    {
        for (var power = 0; power < _counts.Length; power++)
            if (other._counts[power] is { } added)
                for (var bucket = 0; bucket < added.Length; bucket++)
                    (_counts[power] ??= new long[_subBuckets])[bucket] += added[bucket];
        Count += other.Count;
        _max = Math.Max(_max, other._max);
    }

    /// <summary>The nearest-rank percentile: so many of the samples are at or below it. 0 when empty.</summary>
    /// <param name="percent">Above 0, at most 100.</param>
    public long Percentile(double percent)
    {
        if (percent is not (> 0 and <= 100))
            throw new ArgumentOutOfRangeException(nameof(percent), percent, "above 0, at most 100");
        if (Count == 0)
            return 0;

        var rank = (long)Math.Ceiling(percent / 100 * Count);
        var seen = 0L;
        for (var power = 0; power < _counts.Length; power++)
            for (var bucket = 0; bucket < (_counts[power]?.Length ?? 0); bucket++)
            {
                seen += _counts[power]![bucket];
                if (seen >= rank)
                    return Math.Min(Middle((power << subBits) + bucket), _max);
            }

        throw new InvalidOperationException($"{seen} samples counted, {Count} recorded");
    }

    private int IndexOf(long value)
    {
        if (value < _subBuckets)
            return (int)value;
        var shift = 63 - BitOperations.LeadingZeroCount((ulong)value) - subBits;
        return (int)(((shift + 1) * _subBuckets) + (value >> shift) - _subBuckets);
    }

    private long Middle(int index)
    {
        if (index < _subBuckets)
            return index;
        var shift = (index / _subBuckets) - 1;
        var low = (long)((index % _subBuckets) + _subBuckets) << shift;
        return low + ((1L << shift) / 2);
    }
}

using System.Numerics;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Counts the gaps between one peer's heartbeats, in nanoseconds. This is not an HdrHistogram because hosts also run inside applications,
/// which would all get that package, and because loading it costs an idle host megabytes.
/// </summary>
internal sealed class GapCounts
{
    /// <summary>Gaps are rounded to 1 part in 32, which tells 290 ms from 300 ms and bounds the number of keys.</summary>
    private const int PrecisionBits = 5;

    private readonly Dictionary<long, long> _counts = [];
    private long _total;
    private long _max;

    public void Record(long gap)
    {
        var step = 1L << Math.Max(0, BitOperations.Log2((ulong)gap) - PrecisionBits);
        var rounded = (gap / step * step) + (step / 2);
        _counts[rounded] = _counts.GetValueOrDefault(rounded) + 1;
        _total++;
        _max = Math.Max(_max, gap);
    }

    public SessionProtocol.HeartbeatGaps Summary()
    {
        long[] gaps = [.. _counts.Keys];
        Array.Sort(gaps);
        return new(_total, Percentile(gaps, 50), Percentile(gaps, 99), Percentile(gaps, 99.9), _max);
    }

    /// <summary>Nearest-rank; 0 before the first gap.</summary>
    private long Percentile(long[] ascending, double percent)
    {
        var rank = (long)Math.Ceiling(percent / 100 * _total);
        foreach (var gap in ascending)
        {
            rank -= _counts[gap];
            if (rank <= 0)
                return Math.Min(gap, _max);
        }

        return 0;
    }
}

using System.Diagnostics;

namespace Checkpoint.Trials.Restarts;

/// <summary>The longest time between two acknowledged writes of one client. Thread-safe.</summary>
public sealed class GapMeter
{
    private readonly Lock _gate = new();
    private long _last = Stopwatch.GetTimestamp();
    private TimeSpan _longest;
    private long _longestEnded;
    private int _writes;

    public void Acknowledged()
    {
        lock (_gate)
        {
            EndGap(Stopwatch.GetTimestamp());
            _writes++;
        }
    }

    /// <summary>Since the last call of this; the gap that is still open counts.</summary>
    public Gap Take()
    {
        lock (_gate)
        {
            var last = _last;
            EndGap(Stopwatch.GetTimestamp());
            _last = last; // Still open.
            var gap = Gap.Of(_longest, _writes, Stopwatch.GetElapsedTime(_longestEnded));
            (_longest, _writes) = (TimeSpan.Zero, 0);
            return gap;
        }
    }

    private void EndGap(long now)
    {
        if (Stopwatch.GetElapsedTime(_last, now) is var gap && gap > _longest)
            (_longest, _longestEnded) = (gap, now);
        _last = now;
    }
}

/// <param name="Longest">Without an acknowledged write.</param>
/// <param name="Until">When that was over, as the hosts' logs tell the time.</param>
public sealed record Gap(TimeSpan Longest, int Writes, DateTimeOffset Until)
{
    public static readonly Gap None = new(TimeSpan.Zero, 0, default);

    public static Gap Of(TimeSpan longest, int writes, TimeSpan ago) => new(longest, writes, TimeProvider.System.GetUtcNow() - ago);
}

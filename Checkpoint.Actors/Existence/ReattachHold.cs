using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// A program with thousands of handles needs longer than the grace to attach them all again. While one host sees such a series, it closes no lost opener: the
/// grace counts from the last attach. Thread-safe; times are monotonic.
/// </summary>
internal sealed class ReattachHold(TimeSpan grace)
{
    /// <summary>Fewer attaches are over long before the grace.</summary>
    internal const int SeriesMin = 32;

    /// <summary>A series holds for at most so many times the grace, so that a client that reconnects all the time keeps nothing open for ever.</summary>
    internal const int GracesMax = 120;

    private readonly Lock _gate = new();
    private readonly long _grace = AisTime.FromTimeSpan(grace);
    private (long First, long Last, long Count) _series;
    private long _until = long.MinValue;

    public long Until => Volatile.Read(ref _until);

    public void OnReattach(long now)
    {
        lock (_gate)
        {
            _series = _series.Count > 0 && now - _series.Last <= _grace ? (_series.First, now, _series.Count + 1) : (now, now, 1);
            if (_series.Count >= SeriesMin)
                Volatile.Write(ref _until, Math.Min(now + _grace, _series.First + (GracesMax * _grace)));
        }
    }
}

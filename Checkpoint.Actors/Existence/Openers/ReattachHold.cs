using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// Extends the grace period while a program reattaches many handles, or many programs wait at a relay for new sessions. Either can take longer
/// than the period itself. During such a series the host closes no lost opener: the period counts from its end. Thread-safe; times are monotonic.
/// </summary>
internal sealed class ReattachHold(TimeSpan grace)
{
    /// <summary>A shorter series ends well within the grace period.</summary>
    internal const int SeriesMin = 32;

    /// <summary>The longest extension, in grace periods. A client that keeps reconnecting must not keep checkpoints open forever.</summary>
    internal const int GracesMax = 120;

    private readonly Lock _gate = new();
    private readonly long _grace = AisTime.FromTimeSpan(grace);
    private (long First, long Last, long Count) _series;
    private long _until = long.MinValue;

    public long Until => Volatile.Read(ref _until);

    public void OnReattach(long now) => Count(now, attaches: 1);

    /// <summary>A relay reports that programs wait in line. This host may have the checkpoints of only the last of them.</summary>
    public void OnQueue(long now) => Count(now, attaches: SeriesMin);

    private void Count(long now, int attaches)
    {
        lock (_gate)
        {
            _series = _series.Count > 0 && now - _series.Last <= _grace ? (_series.First, now, _series.Count + attaches) : (now, now, attaches);
            if (_series.Count >= SeriesMin)
                Volatile.Write(ref _until, Math.Min(now + _grace, _series.First + (GracesMax * _grace)));
        }
    }
}

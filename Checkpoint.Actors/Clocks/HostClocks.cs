using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// By how much this host's monotonic clock is ahead of those of the others, dead ones included: times that they wrote down are read after their death.
/// Any thread may use it.
/// </summary>
public sealed class HostClocks
{
    /// <summary>Runs of hosts; the one not heard for longest goes. Some days of rolling restarts, in a few KiB.</summary>
    internal const int KeptMax = 256;

    private readonly Lock _gate = new();
    private readonly Dictionary<HostId, (long Offset, long At)> _offsets = [];

    /// <param name="offset">Nanoseconds: our clock minus its clock.</param>
    /// <param name="now">Monotonic nanoseconds of this host.</param>
    public void Set(HostId host, long offset, long now)
    {
        lock (_gate)
        {
            _offsets[host] = (offset, now);
            if (_offsets.Count > KeptMax)
                _offsets.Remove(_offsets.MinBy(entry => entry.Value.At).Key);
        }
    }

    /// <returns>Null for a host that was never heard, or not for long.</returns>
    public long? OffsetOf(HostId host)
    {
        lock (_gate)
            return _offsets.TryGetValue(host, out var known) ? known.Offset : null;
    }
}

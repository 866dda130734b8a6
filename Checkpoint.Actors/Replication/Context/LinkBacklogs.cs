using System.Collections.ObjectModel;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>The large messages that a link has not yet delivered. Times are nanoseconds.</summary>
/// <param name="OldestAt">When the link got the oldest of them.</param>
/// <param name="Stall">How long its chunks have waited without any acknowledgement, across connections.</param>
public sealed record LinkBacklog(long OldestAt, long Stall);

/// <summary>What the links still hold, so that the machine does not fill a narrow link with copies.</summary>
internal sealed class LinkBacklogs
{
    /// <summary>Between two samples. It is below <see cref="MachineOptions.Resend"/>, so each message is seen before its resend.</summary>
    public const long Interval = 100 * AisTime.NanosecondsPerMillisecond;

    private IReadOnlyDictionary<HostId, LinkBacklog> _newest = ReadOnlyDictionary<HostId, LinkBacklog>.Empty;

    /// <summary>The answer to a message that has just been delivered is still on its way, so the previous sample counts too.</summary>
    private IReadOnlyDictionary<HostId, LinkBacklog> _previous = ReadOnlyDictionary<HostId, LinkBacklog>.Empty;

    public bool IsEmpty => _newest.Count + _previous.Count == 0;

    public void Add(IReadOnlyDictionary<HostId, LinkBacklog> sample)
    {
        _previous = _newest;
        _newest = sample;
    }

    public bool IsBusy(HostId host) => _newest.ContainsKey(host);

    public long StallOf(HostId host) => _newest.GetValueOrDefault(host)?.Stall ?? 0;

    /// <summary>Later messages do not count, so steady traffic cannot postpone a resend forever.</summary>
    public bool HoldsOlderThan(HostId host, long time) =>
        (_previous.GetValueOrDefault(host) ?? _newest.GetValueOrDefault(host))?.OldestAt < time;
}

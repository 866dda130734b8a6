using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// The hosts that have stopped cleanly. Their programs still run and wait for them, so their handles count as open until the host
/// returns, is drained, or an hour has passed. A second instance has the relays, by name and run. Thread-safe; times are monotonic.
/// </summary>
internal sealed class StoppedHosts
{
    private const long Hour = 3600 * AisTime.NanosecondsPerSecond;

    private readonly Dictionary<HostId, (long Since, long Until)> _stops = [];
    private IReadOnlyList<HostId> _view = [];

    /// <summary>The first news of a stop counts.</summary>
    public void OnStopped(HostId host, long since)
    {
        lock (_stops)
        {
            if (!HasReturned(host))
                Add(host, since, since + Hour);
        }
    }

    /// <summary>Nobody waits for the host any more. A drain is known before the stop that it causes.</summary>
    public void OnGone(HostId host, long now)
    {
        lock (_stops)
        {
            Add(host, now, long.MinValue);
            End(host, now);
        }
    }

    public void OnView(IReadOnlyList<HostId> hosts, long now)
    {
        lock (_stops)
        {
            _view = hosts;
            EndAll(HasReturned, now);
        }
    }

    /// <summary>A relay is in no view, so it has returned when another run of its name connects.</summary>
    public void OnConnected(HostId relay, long now) => EndAll(stopped => stopped.Address == relay.Address && stopped != relay, now);

    /// <summary>A relay fences its last run, so it has also returned if it has got another name, as a pod does.</summary>
    public void OnFenced(ulong key, long now) => EndAll(stopped => stopped.Uid == (long)key, now);

    /// <summary>Until when the handles of that host count; <see cref="long.MinValue"/> if it has not stopped cleanly.</summary>
    public long Until(HostId host)
    {
        lock (_stops)
            return _stops.TryGetValue(host, out var stop) ? stop.Until : long.MinValue;
    }

    /// <summary>Those whose handles still count, each with the time of its stop.</summary>
    public List<(HostId Stopped, long Since)> Awaited(long now)
    {
        lock (_stops)
            return [.. _stops.Where(stop => stop.Value.Until > now).Select(stop => (stop.Key, stop.Value.Since))];
    }

    /// <summary>As <see cref="Until"/>, for handles of which nobody knows the host.</summary>
    public long UntilAny()
    {
        lock (_stops)
            return _stops.Count == 0 ? long.MinValue : _stops.Values.Max(stop => stop.Until);
    }

    private bool HasReturned(HostId host) => _view.Any(present => present.Address == host.Address && present != host);

    private void Add(HostId host, long since, long until)
    {
        // Every entity has long been woken by then.
        foreach (var (old, _) in _stops.Where(stop => stop.Value.Since < since - (2 * Hour)).ToList())
            _stops.Remove(old);
        _stops.TryAdd(host, (since, until));
    }

    private void EndAll(Func<HostId, bool> hasReturned, long now)
    {
        lock (_stops)
        {
            foreach (var host in _stops.Keys.Where(hasReturned).ToList())
                End(host, now);
        }
    }

    private void End(HostId host, long now) => _stops[host] = _stops[host] with { Until = Math.Min(_stops[host].Until, now) };
}

using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// When the leases of evicted hosts end. A lease counts from a heartbeat that a majority has answered. If each majority of the previous
/// view contains a survivor, no lease outlasts the last heartbeat that the survivors received by more than its duration.
/// </summary>
internal sealed class EvictedLeases(MachineContext context, Heartbeats heartbeats)
{
    private readonly Dictionary<HostId, long> _endsAt = [];
    private (View View, long At)? _started;

    /// <summary>What this host reports to the first host of its view, in nanoseconds; null if it cannot tell.</summary>
    public long? Remaining => _endsAt.TryGetValue(context.Self, out var end) ? Math.Max(0, end - context.Now) : null;

    public void OnStarted(View view) => _started = (view, context.Now);

    /// <summary>Only the START of the view just before proves that the leases of still older views are over.</summary>
    public void OnAdopted(View view)
    {
        _endsAt.Clear();
        if (_started is not var (before, last))
            return;
        if (before.Number != view.Number - 1 || !before.Hosts.SequenceEqual(view.Previous))
            return;
        foreach (var host in view.Previous)
            if (!view.Contains(host) && heartbeats.Known(host) is { IsDead: false } evicted)
                last = Math.Max(last, evicted.CameAt);
        _endsAt[context.Self] = last + context.Options.LeaseWithMargin;
    }

    public void OnReport(HostId survivor, long? remaining)
    {
        if (remaining is { } time)
            _endsAt.TryAdd(survivor, Saturating.Add(context.Now, time));
    }

    /// <summary>False also if that is unknown: hosts that are now dead or evicted may have renewed a lease among themselves.</summary>
    public bool AreOver(View view)
    {
        var survivors = 0;
        foreach (var host in view.Previous)
        {
            if (!view.Contains(host))
                continue;
            if (!_endsAt.TryGetValue(host, out var end) || context.Now < end)
                return false;
            survivors++;
        }

        return survivors + ViewRules.LeaseNeeded(view.Previous.Length) > view.Previous.Length;
    }
}

using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Finds the hosts for which commits wait. It looks only at the logs and the waiting calls, so it needs to know no cause.</summary>
internal sealed class StuckCommits(MachineContext context, ViewKeeper keeper, Replicas replicas, Barriers barriers, LinkDelays delays)
{
    /// <summary>The replicas with uncommitted updates: the commit index of each, and since when it has not moved.</summary>
    private Dictionary<Replica, (long Committed, long Since)> _pending = [];

    /// <summary>The primaries of stuck replicas. Only they know for whom they wait, and their reports may not arrive.</summary>
    private readonly SortedSet<HostId> _primaries = [];

    /// <summary>What this host knows at first hand.</summary>
    public IReadOnlyList<HostId> Own { get; private set; } = [];

    /// <summary>The same with what the other hosts report.</summary>
    public IReadOnlyList<HostId> Awaited
    {
        get
        {
            var reported = (keeper.Current?.Hosts ?? []).SelectMany(host => delays.ReportOf(host)?.Awaited ?? []);
            List<HostId> known = [.. Own.Union(reported).Order()];
            return known.Count > 0 ? known : [.. _primaries];
        }
    }

    public Alarm? Alarm => Awaited is { Count: > 0 } awaited
        ? new(
            Alarm.CommitsStuck,
            $"commits are stuck: they wait for {string.Join(" and ", awaited.Select(host => host.Address))}",
            "run 'checkpoint status' there, and check its disk, its firewall and the MTU of its network",
            [])
        : null;

    /// <summary>A failover ends sooner.</summary>
    private long StuckAfter => 4 * context.Options.Health.Period;

    public void OnAdopted()
    {
        _pending.Clear();
        _primaries.Clear();
        Own = [];
    }

    public void OnPeriod()
    {
        FindPending();
        var stuckSince = context.Now - StuckAfter;
        SortedSet<HostId> awaited = [.. barriers.AwaitedSince(stuckSince)];
        awaited.UnionWith(keeper.Current!.Hosts.Where(host => context.Backlogs.StallOf(host) >= StuckAfter));
        _primaries.Clear();
        foreach (var (replica, pending) in _pending)
        {
            if (pending.Since <= stuckSince && replica.Orderer is not null)
                awaited.UnionWith(AwaitedBy(replica));
            else if (pending.Since <= stuckSince - context.Options.Health.AgeMax) // The primary's report gets time to arrive.
                _primaries.Add(replica.OrdererHost);
        }

        Own = [.. awaited];
    }

    /// <summary>Whether the next commit of a checkpoint whose primary is here needs that host, for however short a time.</summary>
    public bool WaitsFor(HostId host) => replicas.Busy.Any(replica => IsPending(replica) && AwaitedBy(replica).Contains(host));

    private static bool IsPending(Replica replica) => replica.IsFull && replica.StableTo < Math.Max(replica.Log.End, replica.StartEnd);

    private static IEnumerable<HostId> AwaitedBy(Replica replica) => replica.Orderer switch
    {
        { IsCurrent: false, Holder: { } holder } => [holder],
        { } primary => primary.Peers.Where(peer => peer.IsFull && peer.Acked <= replica.StableTo).Select(peer => peer.Host),
        _ => [],
    };

    private void FindPending()
    {
        var before = _pending;
        _pending = [];
        foreach (var replica in replicas.Active.Where(IsPending))
        {
            var hasMoved = !before.TryGetValue(replica, out var known) || known.Committed != replica.StableTo;
            _pending[replica] = hasMoved ? (replica.StableTo, context.Now) : known;
        }
    }
}

using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Turns gossip's list of unreachable members into an eviction or an alarm. An unreachable member blocks every join and leave in Akka's
/// cluster, even while replication reaches it. Gossip is what is cut, so the hosts exchange their verdicts over the links.
/// <code>
///   unreachable --for long, and no other host is--> verdict --all other hosts agree--> evicted
///                     `--for long, but it cannot be evicted--> alarm
/// </code>
/// </summary>
internal sealed class GossipVerdicts(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Func<bool> hasQuarantinedReplica)
{
    /// <summary>A verdict is repeated with every heartbeat, and expires after so many.</summary>
    private const int VerdictHeartbeats = 4;

    /// <summary>A view of two never loses a host this way: one host alone would hold the only copy.</summary>
    private const int HostsMin = 3;

    private readonly Dictionary<HostId, long> _unreachableSince = [];
    private readonly Dictionary<HostId, (HostId Unreachable, long At)> _received = [];
    private bool _hasWarned;

    /// <summary>When gossip last reached a host of the view again. Connections return one by one when a firewall is removed.</summary>
    private long? _recoveredAt;

    /// <summary>The host that all others of the view find unreachable, if the rules allow its eviction now.</summary>
    public HostId? Evictable
    {
        get
        {
            if (OwnVerdict is not { } suspect || keeper.Current is not { Hosts.Length: >= HostsMin } view)
                return null;
            if (keeper.GossipEviction is not null)
                return null; // A firewall that is rolled out gradually must not take one host after another.
            if (!view.Hosts.All(host => host == suspect || host == context.Self || Agrees(host, suspect)))
                return null;
            return hasQuarantinedReplica() ? null : suspect; // The suspect may have the only sound copy.
        }
    }

    public Alarm? Alarm => StillInView() ?? Evicted();

    /// <summary>A host that is silent on the links too is evicted by the heartbeats, and must get their whole detection time.</summary>
    private long Patience => Math.Max(context.Options.UnreachablePatience, 2 * context.Options.Detection);

    private bool IsRecovering => context.Now - _recoveredAt < Patience;

    /// <summary>Null if gossip misses several hosts of the view, because no single eviction would then make the cluster whole.</summary>
    private HostId? OwnVerdict =>
        _unreachableSince.Count > 0 && keeper.Current is { } view
        && view.Hosts.Where(_unreachableSince.ContainsKey).ToList() is [var only] && HasLasted(only, Patience) && !IsRecovering
            ? only
            : null;

    public void OnMembership(IReadOnlyCollection<HostId> unreachable)
    {
        foreach (var host in _unreachableSince.Keys.Except(unreachable).ToList())
        {
            _unreachableSince.Remove(host);
            if (keeper.Current?.Contains(host) == true)
                _recoveredAt = context.Now;
        }

        foreach (var host in unreachable)
            _unreachableSince.TryAdd(host, context.Now);
    }

    public void OnVerdict(HostId from, HostId unreachable) => _received[from] = (unreachable, context.Now);

    public void OnAdopted(View view)
    {
        _received.Clear();
        if (view.GossipEviction is { Host: var host } && view.Previous.Contains(host))
            context.Log(MachineOutput.LogLevel.Warning, $"{host.Address} is evicted, because Akka's gossip cannot reach its port {PortOf(host)}.");
    }

    /// <summary>Call this with each round of heartbeats.</summary>
    public void OnHeartbeat()
    {
        var alarm = StillInView();
        if (alarm is not null && !_hasWarned)
            context.Log(MachineOutput.LogLevel.Warning, $"{alarm.What}. Next: {alarm.Advice}");
        _hasWarned = alarm is not null;
        if (OwnVerdict is not { } suspect)
            return;
        foreach (var host in keeper.Current!.Hosts.Where(host => host != suspect && host != context.Self))
            context.Send(host, new HostMessage.GossipVerdict(keeper.Number, suspect));
    }

    private static string PortOf(HostId host) => host.Address[(host.Address.LastIndexOf(':') + 1)..];

    private bool HasLasted(HostId host, long time) => _unreachableSince.TryGetValue(host, out var since) && context.Now - since >= time;

    private bool Agrees(HostId host, HostId suspect) =>
        _received.TryGetValue(host, out var verdict) && verdict.Unreachable == suspect
        && context.Now - verdict.At <= VerdictHeartbeats * context.Options.Heartbeat;

    /// <summary>The alarm comes before the eviction, so that an operator who looks meanwhile learns the cause.</summary>
    private Alarm? StillInView()
    {
        if (_unreachableSince.Count == 0 || keeper.Current is not { } view)
            return null;
        var hosts = view.Hosts.Where(host => HasLasted(host, Patience / 2) && heartbeats.IsBothWays(host)).ToList();
        if (hosts.Count == 0)
            return null;
        var ports = string.Join(", ", hosts.Append(context.Self).Select(PortOf).Distinct());
        return new(
            Alarm.GossipBlocked,
            $"Akka's gossip cannot reach {string.Join(", ", hosts.Select(host => host.Address))}, although replication does, so no host can join or leave",
            $"let TCP port {ports} through the firewalls between all hosts, and restart no host until then",
            []);
    }

    private Alarm? Evicted() =>
        keeper.GossipEviction is { Host: var host } && !keeper.Latest!.Hosts.Any(member => member.Address == host.Address)
            ? new(
                Alarm.GossipBlocked,
                $"{host.Address} was evicted, because Akka's gossip could not reach it",
                $"let TCP port {PortOf(host)} through the firewalls between all hosts, and start that host again; if it is gone for good, drain it",
                [])
            : null;
}

using Akka.Cluster;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>What an operator sees of a host, out of what its agent, its registry and the cluster's gossip know.</summary>
internal sealed class NodeReport(SessionSetup setup, ReplicaAgentProtocol.AgentStatus status, SessionRegistry.Nodes nodes)
{
    public SessionProtocol.NodeStatus NodeStatus(ClusterEvent.CurrentClusterState cluster) => new(
        setup.Node.NodeName,
        setup.Node.Self,
        status.ViewNumber,
        status.Serving && !status.Alarms.Any(alarm => alarm.Kind == Alarm.FailoverBlocked),
        setup.Settings.Journal,
        status.JournalAway,
        cluster.Members.Select(member => Row(member, cluster)).OrderBy(row => row.NodeName, StringComparer.Ordinal).ToList(),
        nodes.Sessions,
        status.Count,
        status.BytesUsed,
        status.BytesMax);

    public SessionProtocol.Activity Activity() => new(
        Durations.Bounds.ToArray(),
        setup.Node.Counters.Calls.Read().Select(calls => new SessionProtocol.CallRow(CallTimes.WordOf(calls.Kind), calls.Code, calls.Durations.Counts)).ToList(),
        status.Incarnations.Select(held => new SessionProtocol.UpdateRow(held.Incarnation, held.Position)).ToList());

    /// <summary>The checkpoints.</summary>
    public CheckpointReport Checkpoints => new(status, NameOf);

    /// <summary>The one that the name leads to, else one that lives on unlinked.</summary>
    public ReplicaAgentProtocol.IncarnationStatus? Find(CheckpointName name) =>
        status.Incarnations.Where(held => held.Name.Equals(name)).OrderBy(held => held.Unlinked).FirstOrDefault();

    private SessionProtocol.NodeRow Row(Member member, ClusterEvent.CurrentClusterState cluster)
    {
        var host = MemberHost.Of(member.UniqueAddress);
        var isDown = member.Status is MemberStatus.Down or MemberStatus.Removed;
        var reachability = isDown ? "left-out" : cluster.Unreachable.Contains(member) ? "unreachable" : "reachable";
        return new SessionProtocol.NodeRow(
            NameOf(host),
            host,
            member.Status.ToString(),
            reachability,
            status.ViewHosts.Contains(host),
            status.Ordered.GetValueOrDefault(host));
    }

    /// <summary>By its address while it has not introduced itself.</summary>
    private string NameOf(HostId host) => nodes.Names.TryGetValue(host, out var name) ? name : host.Address;
}

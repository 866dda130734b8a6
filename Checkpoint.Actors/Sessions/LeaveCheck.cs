using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Node;

/// <summary>
/// Asks the peers of a leaving host whether they stay. A host marks itself as leaving before it asks, so if two leave at the same time, at
/// least one learns of the other.
/// </summary>
internal static class LeaveCheck
{
    /// <summary>Returns as soon as every checkpoint is known to be safe.</summary>
    /// <param name="timeout">The timeout for the agent's answer, and again for those of the peers.</param>
    /// <returns>As <see cref="LastReplicas.Of"/>.</returns>
    /// <exception cref="AskTimeoutException">The agent does not answer.</exception>
    public static async Task<string?> RunAsync(ActorSystem system, NodeServices node, TimeSpan timeout)
    {
        var status = await node.Agent.Ask<ReplicaAgentProtocol.AgentStatus>(new ReplicaAgentProtocol.GetAgentStatus(0), timeout);
        var unfit = status.ViewHosts.Where(host => host != node.Self).ToDictionary(host => host, LastReplicas.NoAnswer);
        if (LastReplicas.Of(status, node.Self, node.NodeName, unfit) is null)
            return null;

        await foreach (var answer in Task.WhenEach(unfit.Keys.Select(peer => AskAsync(system, node, peer, timeout)).ToList()))
        {
            var (peer, why) = await answer;
            if (why is not null)
                unfit[peer] = why;
            else if (unfit.Remove(peer) && LastReplicas.Of(status, node.Self, node.NodeName, unfit) is null)
                return null;
        }

        return LastReplicas.Of(status, node.Self, node.NodeName, unfit);
    }

    /// <returns>Why the peer's replicas do not count; null: it stays.</returns>
    private static async Task<(HostId Peer, string? Why)> AskAsync(ActorSystem system, NodeServices node, HostId peer, TimeSpan timeout)
    {
        var cluster = Cluster.Get(system);
        try
        {
            var registry = system.ActorSelection(MemberHost.RegistryPath(MemberHost.AddressOf(peer, cluster.SelfAddress)));
            var answer = await registry.Ask<PeerMessage.MissingReport>(new PeerMessage.Query(node.Self, node.NodeName), timeout);
            if (answer.Sender != peer)
                return (peer, $"{answer.NodeName} has restarted");

            // A host that Akka has downed does not know yet that it leaves.
            var isLeaving = answer.IsLeaving || cluster.State.Members.Any(member =>
                MemberHost.Of(member.UniqueAddress) == peer && member.Status is MemberStatus.Leaving or MemberStatus.Exiting or MemberStatus.Down);
            return (peer, isLeaving ? $"{answer.NodeName} is leaving too" : null);
        }
        catch (AskTimeoutException)
        {
            return (peer, LastReplicas.NoAnswer(peer));
        }
    }
}

using Akka.Actor;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Actors.Probes;

/// <summary>
/// The check before <c>checkpoint force</c>. A host may send no heartbeats and still run: it is reading its store, its replication port
/// is blocked, or it has other credentials.
/// </summary>
internal static class LivingHosts
{
    /// <param name="named">Hosts, or missing stores as an alarm names them.</param>
    /// <returns>One that answers a handshake; null if none does.</returns>
    public static async Task<HostId?> FindAsync(
        ActorSystem system, HostId self, ReplicaAgentProtocol.AgentStatus status, IReadOnlyList<HostId> named)
    {
        // Only addresses that this host knows are probed, and none at which a successor would answer.
        var hosts = status.ViewHosts.Concat(status.Alarms.Where(alarm => alarm.Kind != Alarm.StoreMissing).SelectMany(alarm => alarm.Hosts))
            .Intersect(named)
            .Concat(status.MissingStores.Where(store => named.Contains(store.NameForOperators)).Select(store => store.Host))
            .Where(host => !status.ViewHosts.Append(self).Any(other => other.Address == host.Address && other != host))
            .ToList();
        var outcomes = await Task.WhenAll(hosts.Select(host => HandshakeProbe.RunAsync(system, host)));
        return hosts.Where((_, index) => outcomes[index] is ProbeOutcome.Admitted or ProbeOutcome.Refused).FirstOrDefault();
    }
}

using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Actors.Probes;

/// <summary>Finds out whether a process answers at a host's address, and whether it accepts this host's credentials.</summary>
internal static class HandshakeProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    public static async Task<ProbeOutcome> RunAsync(ActorSystem system, HostId host)
    {
        var address = HostIds.AddressOf(host, Cluster.Get(system).SelfAddress);
        return (await SocketTransport.Of(system)!.ProbeAsync(address.Host!, address.Port!.Value, Timeout, CancellationToken.None)).Outcome;
    }
}

using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Transport;
using Checkpoint.Transport.Links;

namespace Checkpoint.Host.Gateway;

/// <summary>
/// The gateway's TCP port. It is open before the host joins, since clients that join over the network are told where it is; until the gateway takes them,
/// connections wait in the kernel.
/// </summary>
/// <param name="Sockets">Null: there is none.</param>
/// <param name="Address"><c>host:port</c>, as clients reach it; empty: there is none.</param>
internal sealed record GatewayEndpoint(ThreadSockets? Sockets, string Address)
{
    /// <exception cref="StartFailedException">The port is in use.</exception>
    public static async Task<GatewayEndpoint> OpenAsync(ActorSystem system, GatewayOptions options)
    {
        var host = Cluster.Get(system).SelfAddress.Host!;
        if (options.EndpointPort(NetworkRules.IsLoopback(host)) is not { } port)
            return new GatewayEndpoint(null, "");
        try
        {
            var sockets = await SocketTransport.Of(system)!.ListenAsync(port, "client");
            _ = EndWithAsync(system, sockets);
            system.Log.Info("clients on other machines are served at {0}:{1}", host, sockets.Port);
            return new GatewayEndpoint(sockets, $"{(host.Contains(':') && host[0] != '[' ? $"[{host}]" : host)}:{sockets.Port}");
        }
        catch (SocketException e)
        {
            throw new StartFailedException($"checkpoint.gateway.endpoint {port} cannot be opened: {e.Message}", e);
        }
    }

    /// <summary>Not every system comes as far as to have a gateway.</summary>
    private static async Task EndWithAsync(ActorSystem system, ThreadSockets sockets)
    {
        await system.WhenTerminated;
        sockets.Dispose();
    }
}

using System.Collections.Concurrent;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Client.Connection;

/// <summary>
/// From what a host tells to a link by its gateway: at its local socket if that is on this machine, else at its TCP endpoint. The link is one to that very
/// host: at the same path of another machine, or at an address that has a new owner, another may answer.
/// </summary>
/// <param name="transport">Has the secret and the certificates of the client; null: endpoints are not used.</param>
/// <param name="isTcpOnly">No local sockets; an endpoint is tried whatever came of it before.</param>
internal sealed class GatewayWays(ClientConnection connection, ConnectionSetup setup, SocketTransport? transport, bool isTcpOnly)
{
    /// <summary>An endpoint that did not answer in time, as behind a firewall, is left alone so long: each try would cost the client a part of its join.</summary>
    private static readonly long MutePause = 60 * AisTime.NanosecondsPerSecond;

    private readonly ConcurrentDictionary<string, long> _mute = new();

    /// <summary>Blocks.</summary>
    /// <returns>No link: why not; empty when there was nothing to try.</returns>
    public (SocketLink? Link, string Why) Connect(Admitted told)
    {
        List<string> faults = [];
        if (!isTcpOnly && told.SocketPath.Length > 0 && File.Exists(told.SocketPath))
        {
            var (link, _, why) = SocketLink.Connect(told.SocketPath, setup, connection);
            if (IsMeant(told, link, why, faults))
                return (link, "");
        }

        if (transport is not null && told.Endpoint.Length > 0)
        {
            // Of a host behind a forwarded port only that port is known to be open. It leads to the gateway too.
            var route = HostNames.ParseEndpoint(told.Welcome.Host.Address) is var (host, port) ? transport.RouteTo(host, port) : null;
            var (link, why) = Connect(transport, route is { } forwarded ? $"{forwarded.Host}:{forwarded.Port}" : told.Endpoint);
            if (IsMeant(told, link, why, faults))
                return (link, "");
        }

        return (null, string.Join("; ", faults));
    }

    private (SocketLink? Link, string Why) Connect(SocketTransport by, string endpoint)
    {
        var began = setup.Now();
        if (!isTcpOnly && _mute.TryGetValue(endpoint, out var since) && began - since < MutePause)
            return (null, $"{endpoint} did not answer a moment ago");
        _mute.TryRemove(endpoint, out _);
        var (link, _, why) = SocketLink.Connect(endpoint, "by its TCP endpoint", () => Greet(by, endpoint), setup, connection);
        if (link is not null || setup.Now() - began < setup.Times.EndpointTimeout)
            return (link, why);
        _mute[endpoint] = began;
        return (null, $"{endpoint} did not answer within {AisTime.ToTimeSpan(setup.Times.EndpointTimeout).TotalSeconds:0.#} s");
    }

    private GatewayGreeting Greet(SocketTransport by, string endpoint)
    {
        var (host, port) = HostNames.ParseEndpoint(endpoint) ?? throw new WireFormatException("no host:port");
        return by.Connect(host, port, AisTime.ToTimeSpan(setup.Times.EndpointTimeout)).Greet(setup.Hello, setup.AnswerBytesMax);
    }

    private static bool IsMeant(Admitted told, SocketLink? link, string why, List<string> faults)
    {
        if (link?.Welcome.Host == told.Welcome.Host && !link.Welcome.Session.IsRelayed)
            return true;
        link?.Leave("another host was meant");
        faults.Add(link is null ? why : $"{link.Welcome.HostName} answers {link.Way}");
        return false;
    }
}

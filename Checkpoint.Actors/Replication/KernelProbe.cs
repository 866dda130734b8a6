using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// What a kernel knows of a host: it takes connections to the remoting port while the process lives, also when that hangs or is stopped. A refusal by this
/// machine's kernel means that no process listens there, and a host listens until its actors have stopped. Another machine may refuse for other reasons.
/// </summary>
public static class KernelProbe
{
    public enum Outcome
    {
        /// <summary>A full backlog, no route, an unknown name: not knowledge.</summary>
        Unknown,

        /// <summary>Its process lives.</summary>
        Listens,

        /// <summary>Another machine refuses, or a filter on the way: the process is most likely gone.</summary>
        Refuses,

        /// <summary>The host was on this machine.</summary>
        KnownDead,
    }

    public static async Task<Outcome> AskAsync(HostId host, TimeSpan timeout, TimeProvider clock)
    {
        if (EndpointOf(host) is not { } endpoint)
            return Outcome.Unknown;

        using var late = new CancellationTokenSource(timeout, clock);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endpoint, late.Token);
            return Outcome.Listens;
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            return endpoint is IPEndPoint { Address: var address } && IsOnThisMachine(address) ? Outcome.KnownDead : Outcome.Refuses;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return Outcome.Unknown;
        }
    }

    private static EndPoint? EndpointOf(HostId host)
    {
        if (IPEndPoint.TryParse(host.Address, out var endpoint))
            return endpoint;
        var colon = host.Address.LastIndexOf(':');
        if (colon <= 0 || !ushort.TryParse(host.Address.AsSpan(colon + 1), out var port))
            return null;
        var name = host.Address[..colon];
        return name == "localhost" ? new IPEndPoint(IPAddress.Loopback, port) : new DnsEndPoint(name, port);
    }

    public static bool IsOnThisMachine(IPAddress address) =>
        IPAddress.IsLoopback(address)
        || NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(card => card.GetIPProperties().UnicastAddresses)
            .Any(own => own.Address.Equals(address));
}

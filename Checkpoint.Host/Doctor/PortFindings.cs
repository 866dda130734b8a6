using System.Net;
using System.Net.Sockets;
using Checkpoint.Host.Configuration;
using Checkpoint.Transport;

namespace Checkpoint.Host.Doctor;

/// <summary>Ports that a host would not get.</summary>
internal static class PortFindings
{
    public static async Task<IReadOnlyList<Finding>> OfAsync(HostConfiguration configuration)
    {
        var remoting = RemotingAddress.Of(configuration);
        var hostname = remoting.Hostname;
        IPAddress address;
        try
        {
            address = IPAddress.TryParse(hostname.Trim('[', ']'), out var known) ? known : (await Dns.GetHostAddressesAsync(hostname))[0];
        }
        catch (SocketException unknown)
        {
            return [new($"{SocketTransport.Section}.hostname = {hostname} has no address here: {unknown.Message}", "add it to DNS or to /etc/hosts, or set an IP address")];
        }

        (string Key, IPEndPoint? At)[] all =
        [
            ($"{SocketTransport.Section}.port", new(address, remoting.Port)),
            ("checkpoint.link.port", new(address, configuration.Node.Agent.LinkPort)),
            ("checkpoint.gateway.endpoint", new(address, configuration.Options.Gateway.EndpointPort(IPAddress.IsLoopback(address)) ?? 0)),
            ("checkpoint.http.endpoint", configuration.Options.Http.Endpoint),
            ("checkpoint.redis.endpoint", configuration.Options.Redis?.Endpoint),
        ];
        return [.. all.Where(port => port.At is { Port: > 0 }).Select(port => Look(port.Key, port.At!)).OfType<Finding>()];
    }

    private static Finding? Look(string key, IPEndPoint at)
    {
        using var socket = new Socket(at.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(at);
            socket.Listen();
            return null;
        }
        catch (SocketException fault)
        {
            return new($"{key}: {at} cannot be listened on: {fault.Message}", fault.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse => $"'ss -ltnp sport = :{at.Port}' shows which process has the port: stop it, or set another port",
                SocketError.AddressNotAvailable => "set an address of this machine ('ip address' shows them); public-hostname is what others are told",
                _ => "set a port from 1024 on",
            });
        }
    }
}

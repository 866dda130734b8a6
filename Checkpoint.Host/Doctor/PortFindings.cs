using System.Net;
using System.Net.Sockets;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Http;
using Checkpoint.Transport;

namespace Checkpoint.Host.Doctor;

/// <summary>Ports that a host would not get.</summary>
internal static class PortFindings
{
    private const string HostnameKey = $"{SocketTransport.Section}.hostname";
    private const string HttpKey = "checkpoint.http.endpoint";

    /// <param name="mayRun">The host may be running, and then has its ports. So only their addresses are tried.</param>
    public static async Task<IReadOnlyList<Finding>> OfAsync(HostConfiguration configuration, bool mayRun = false)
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
            const string Advice = "add it to DNS or to /etc/hosts, or set an IP address";
            return [new($"{HostnameKey} = {hostname} has no address here: {unknown.Message}", Advice)];
        }

        (string Key, IPEndPoint? At)[] endpoints =
            [(HttpKey, configuration.Options.Http.Endpoint), ("checkpoint.redis.endpoint", configuration.Options.Redis?.Endpoint)];
        (string Key, IPEndPoint? At)[] all =
        [
            ($"{SocketTransport.Section}.port", new(address, remoting.Port)),
            ("checkpoint.link.port", new(address, configuration.Node.Agent.LinkPort)),
            ("checkpoint.gateway.endpoint", new(address, configuration.Options.Gateway.EndpointPort(IPAddress.IsLoopback(address)) ?? 0)),
            .. endpoints,
        ];
        List<(string Key, IPEndPoint At)> ports = [.. all.Where(port => port.At is { Port: > 0 }).Select(port => (port.Key, port.At!))];
        var found = mayRun
            ? endpoints.Select(port => LookAtAddress(port.Key, port.At?.Address)).Prepend(LookAtAddress(HostnameKey, address))
            : ports.Select(port => Look(port.Key, port.At));
        return [.. found.OfType<Finding>(), .. Clashes(ports)];
    }

    /// <summary>For a relay or a mirror, which may be running.</summary>
    public static IReadOnlyList<Finding> Of(HttpOptions http) => LookAtAddress(HttpKey, http.Endpoint?.Address) is { } found ? [found] : [];

    private static IEnumerable<Finding> Clashes(List<(string Key, IPEndPoint At)> ports) =>
        from later in ports
        from earlier in ports.TakeWhile(port => port != later)
        where earlier.At.Port == later.At.Port && Overlap(earlier.At.Address, later.At.Address)
        select new Finding($"{later.Key} needs another port than {earlier.Key}: both have {later.At.Port}", "change one of them");

    private static bool Overlap(IPAddress one, IPAddress other) =>
        one.Equals(other) || (one.AddressFamily == other.AddressFamily && (IsAny(one) || IsAny(other)));

    private static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private static Finding? LookAtAddress(string key, IPAddress? address) => address is null ? null : Look(key, new(address, 0));

    private static Finding? Look(string key, IPEndPoint at)
    {
        try
        {
            using var socket = new Socket(at.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(at);
            socket.Listen();
            return null;
        }
        catch (SocketException fault)
        {
            var place = at.Port == 0 ? $"{at.Address}" : $"{at}";
            return new($"{key}: {place} cannot be listened on: {fault.Message}", fault.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse => $"'ss -ltnp sport = :{at.Port}' shows which process has the port: stop it, or set another port",
                SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported =>
                    "set an address of this machine ('ip address' shows them); public-hostname is what others are told",
                _ => "set a port from 1024 on",
            });
        }
    }
}

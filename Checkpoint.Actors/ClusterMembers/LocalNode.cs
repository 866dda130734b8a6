using System.Net;
using System.Net.Sockets;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.ClusterMembers;

/// <summary>Finds the address and the boot time of a node, in the forms that the membership service reports.</summary>
public static class LocalNode
{
    /// <summary>When this machine was booted: whole seconds, as nanoseconds since 1970 UTC.</summary>
    public static long BootTime()
    {
        var bootTime = AisTime.Now(TimeProvider.System) - AisTime.FromTimeSpan(BootClock.Instance.GetElapsedTime(0));
        return bootTime - (bootTime % AisTime.NanosecondsPerSecond);
    }

    internal static string AddressOf(HostId host) =>
        TextOf(HostNames.AddressesOf(host.Address[..host.Address.LastIndexOf(':')]).OrderBy(IPAddress.IsLoopback).FirstOrDefault());

    internal static string AddressOf(string peer) => TextOf(IPAddress.TryParse(peer, out var address) ? address : null);

    private static string TextOf(IPAddress? address) => address switch
    {
        null => "",
        { AddressFamily: AddressFamily.InterNetworkV6 } => string.Join(':', address.GetAddressBytes().Chunk(2).Select(Convert.ToHexStringLower)),
        _ => address.ToString(),
    };
}

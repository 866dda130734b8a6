using System.Net;

namespace Checkpoint.Host.Redis;

/// <summary>The address at which Sentinel tells clients to reach this host.</summary>
public static class AnnouncedAddress
{
    /// <param name="configured">The value of <c>redis.announce</c>, if it is set.</param>
    /// <param name="hostName">Akka's host name of this host.</param>
    /// <param name="isCertified">Whether clients accept the certificate for a name or an address; always true without TLS.</param>
    public static DnsEndPoint Of(DnsEndPoint? configured, IPEndPoint bound, string hostName, Func<string, bool> isCertified)
    {
        if (configured is not null)
            return configured.Port == 0 ? new(configured.Host, bound.Port) : configured;

        var isAny = bound.Address.Equals(IPAddress.Any) || bound.Address.Equals(IPAddress.IPv6Any);
        var address = isAny ? hostName : $"{bound.Address}";
        var name = IPAddress.IsLoopback(bound.Address) ? "localhost" : hostName;
        return new(isCertified(address) || !isCertified(name) ? address : name, bound.Port);
    }
}

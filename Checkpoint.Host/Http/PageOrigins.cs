using System.Net;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Http;

/// <summary>Where a browser finds a host's live page. An origin is <c>http://NAME:PORT</c>, as a browser writes it. Pure.</summary>
public static class PageOrigins
{
    /// <returns>Null when it has no endpoint, or one that only its own machine reaches while the cluster has several.</returns>
    public static string? Of(HostHello hello)
    {
        if (hello.HttpEndpoint is not { } endpoint
            || !Uri.TryCreate($"http://{hello.Sender.Address}", UriKind.Absolute, out var remoting)
            || (IPAddress.IsLoopback(endpoint.Address) && !remoting.IsLoopback))
            return null;
        var isAny = endpoint.Address.Equals(IPAddress.Any) || endpoint.Address.Equals(IPAddress.IPv6Any);
        return new Uri(isAny ? $"http://{remoting.Host}:{endpoint.Port}" : $"http://{endpoint}").GetLeftPart(UriPartial.Authority);
    }

    /// <summary>Is it the page of one of these hosts? People call the loopback address localhost, too.</summary>
    public static bool IsAmong(string origin, IEnumerable<HostHello> hosts) =>
        hosts.Select(Of).Any(page => page == origin || page == origin.Replace("//localhost:", "//127.0.0.1:", StringComparison.Ordinal));
}

using System.Net.NetworkInformation;

namespace Checkpoint.AspireHosting;

/// <summary>The ports of <c>checkpoint serve --port</c>: seven for hosts, seven for live pages and seven for Redis clients.</summary>
internal sealed record ClusterPorts(int First, int Hosts)
{
    public const int HostsMax = 7;
    public const int FirstMax = ushort.MaxValue - Count + 1;

    private const int Count = 3 * HostsMax;

    // Aspire's templates draw ports up to 23300, and those still look free here, because the dashboard starts later.
    // The range is also above the ports that serve takes by itself, and below those that Linux gives to outgoing connections.
    private const int SearchStart = 24711;
    private const int SearchEnd = 32000;

    public IEnumerable<string> HostAddresses => AddressesFrom(First);

    public IEnumerable<string> PageAddresses => AddressesFrom(First + HostsMax);

    public IEnumerable<string> RedisAddresses => AddressesFrom(First + (2 * HostsMax));

    /// <summary>Aspire reads a connection string before it starts the resource, so serve cannot choose the ports itself.</summary>
    /// <param name="others">The application's other clusters, which do not listen yet.</param>
    public static int FindFree(IEnumerable<ClusterPorts> others)
    {
        var busy = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Select(listener => listener.Port).ToHashSet();
        busy.UnionWith(others.SelectMany(other => Enumerable.Range(other.First, Count)));
        for (var first = SearchStart; first < SearchEnd; first += Count)
        {
            if (!busy.Overlaps(Enumerable.Range(first, Count)))
                return first;
        }

        throw new InvalidOperationException($"Found no {Count} free ports in a row from {SearchStart} on. Give AddCheckpoint a port.");
    }

    private IEnumerable<string> AddressesFrom(int first) => Enumerable.Range(first, Hosts).Select(port => $"127.0.0.1:{port}");
}

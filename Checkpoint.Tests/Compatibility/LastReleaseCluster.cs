using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Compatibility;

/// <summary>Three of today's hosts, started from node1.conf to node3.conf of the last release, with its includes and its users.</summary>
public sealed class LastReleaseCluster : IAsyncLifetime
{
    private FileHost[] _hosts = [];

    public string Directory { get; } = System.IO.Directory.CreateTempSubdirectory("ckpt-").FullName;

    /// <summary>Remoting of the three hosts, then HTTP of each, then Redis of each.</summary>
    internal int[] Ports { get; } = HostCluster.FreePorts(9);

    /// <summary>Of the first host.</summary>
    internal int RedisPort => Ports[6];

    internal IReadOnlyList<FileHost> Hosts => _hosts;

    public async Task InitializeAsync()
    {
        var files = Release.PathOf(Release.Last, "hocon");
        _hosts = [.. Enumerable.Range(1, 3).Select(node => new FileHost(files, node, Directory, Ports[..3], SettingsOf(node)))];
        await Task.WhenAll(_hosts.Select(host => host.ReadyAsync()));
        await _hosts[0].RunAsync("status", "--expect", "3");
        await _hosts[0].RunAsync("put", "safCkpt=page", "text", "--text", "hello");
    }

    public async Task DisposeAsync()
    {
        foreach (var host in _hosts)
            await host.DisposeAsync();
        System.IO.Directory.Delete(Directory, recursive: true);
    }

    private string[] SettingsOf(int node) =>
    [
        "checkpoint.faults.enabled=on",
        "checkpoint.store.level=",
        "checkpoint.store.fsync=[\"sync*\"]",
        $"checkpoint.http.endpoint={Ports[2 + node]}",
        .. OldRedisKeys.SettingsFor(Release.Last, Ports[5 + node]),
    ];
}

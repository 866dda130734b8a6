using Checkpoint.Client;
using Checkpoint.Launcher;

namespace Checkpoint.DesignBenchmark;

/// <summary>Three of our hosts without stores, and a client for each transport.</summary>
internal sealed class CheckpointCluster : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
    private readonly Servers _servers = new();
    private readonly List<CheckpointClient> _clients = [];

    public async Task<WritePath[]> StartAsync(CancellationToken cancel)
    {
        var file = Path.Combine(_directory, "node.conf");
        await File.WriteAllTextAsync(file, $"""
            akka.remote.checkpoint-tcp.hostname = "127.0.0.1"
            checkpoint.journal.file = "{_directory}/journal/journal.db"
            checkpoint.gateway.endpoint = 0
            checkpoint.store.level = memory
            # A busy machine must not change the membership.
            checkpoint.replication.lease = 20s
            checkpoint.replication.detection = 20s
            checkpoint.sessions.silence-max = 20s
            """, cancel);
        var first = new HostLaunch
        {
            Command = [Servers.DotNet, HostAssembly()],
            ConfigFile = file,
            ClusterDirectory = _directory,
            Members = HostLaunch.OnLoopback(3),
            Index = 0,
            SecretFile = Path.Combine(_directory, "secret"),
        };
        HostProcess[] hosts = [StartHost(first), StartHost(first with { Index = 1 }), StartHost(first with { Index = 2 })];
        foreach (var host in hosts)
        {
            var isReady = await host.WaitForReadyFileAsync(Patience, cancel);
            if (!isReady)
                throw new InvalidOperationException($"{host.Name} did not start; {host.LogTail()}");
        }

        return
        [
            await ConnectAsync("Checkpoint, by Akka.Remote", ClientTransport.Akka, first, cancel),
            await ConnectAsync("Checkpoint, by TCP", ClientTransport.Tcp, first, cancel),
            await ConnectAsync("Checkpoint, by the local socket", ClientTransport.Socket, first, cancel),
        ];
    }

    public async ValueTask DisposeAsync()
    {
        using (_servers)
            await Task.WhenAll(_clients.Select(client => client.DisposeAsync().AsTask()));
        Directory.Delete(_directory, recursive: true);
    }

    /// <summary>The host that was built with this program, in the same configuration.</summary>
    private static string HostAssembly()
    {
        var output = new DirectoryInfo(AppContext.BaseDirectory);
        return Path.GetFullPath($"{output}/../../../../../Checkpoint.Host/bin/{output.Parent!.Name}/{output.Name}/checkpointd.dll");
    }

    private HostProcess StartHost(HostLaunch launch)
    {
        var host = HostProcess.StartWithLogFile(launch);
        _servers.Add(host.Process);
        return host;
    }

    private async Task<WritePath> ConnectAsync(string row, ClientTransport transport, HostLaunch host, CancellationToken cancel)
    {
        var options = new CheckpointClientOptions
        {
            Transport = transport,
            SocketPath = host.Socket,
            ContactPoints = [host.Address],
            SecretFile = host.SecretFile,
            ConnectTimeout = Patience,
            CallTimeout = Patience,
            SilenceMax = Patience,
        };
        var client = await CheckpointClient.ConnectAsync(options, cancel);
        _clients.Add(client);
        var checkpoint = await client.OpenOrCreateAsync(new CheckpointName($"{transport}"), cancel: cancel);
        var ids = Enumerable.Range(0, Comparison.Sections).Select(section => new SectionId($"{section}")).ToArray();
        return new WritePath(
            row,
            _servers,
            (section, data) => checkpoint.SetAsync(ids[section], data, CancellationToken.None),
            section => checkpoint.ReadAsync(ids[section], cancel: cancel));
    }
}

using System.Collections.Concurrent;
using System.Text;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Logging;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Compatibility;

/// <summary>A host in this process, started as <c>checkpointd --config FILE --set ...</c> starts it.</summary>
internal sealed class FileHost : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    public static readonly string TodaysFiles = Repository.PathOf("hocon");

    private readonly HostOrders _orders = new();
    private readonly TaskCompletionSource<string> _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly LogTarget _log = new();
    private readonly LineQueue _output;
    private readonly Task<HostEnds> _life;

    /// <param name="files">The folder of node1.conf to node3.conf.</param>
    /// <param name="node">1 to 3.</param>
    /// <param name="directory">Takes the place of <c>.run</c>.</param>
    /// <param name="seeds">Ports on loopback. The one at <paramref name="node"/> is this host's.</param>
    public FileHost(string files, int node, string directory, int[] seeds, params string[] settings)
    {
        string[] placed =
        [
            $"checkpoint.data-directory={directory}/node{node}",
            $"checkpoint.journal.file={directory}/journal.db",
            $"checkpoint.secret-file={directory}/secret",
            .. TestTimes.Settings,
            Processes.HostCluster.InMemory,
            $"akka.remote.checkpoint-tcp.port={seeds[node - 1]}",
            $"akka.cluster.seed-nodes=[{string.Join(", ", seeds.Select(port => $"\"akka.tcp://checkpoint@127.0.0.1:{port}\""))}]",
        ];
        var loaded = HostConfiguration.Load(Path.Combine(files, $"node{node}.conf"), [.. placed, .. settings]);
        var configuration = EmbeddedHost.WithOwnThreads(loaded with { Node = loaded.Node with { Agent = loaded.Node.Agent with { OwnsProcess = false } } });
        Options = configuration.Options;
        _output = new LineQueue("the test's log", _log, TimeProvider.System);
        var owner = new HostOwner(
            _orders,
            () => configuration,
            options => LineLog.Open(options, _output, TimeProvider.System),
            line => _ready.TrySetResult(line),
            (why, _) => _ready.TrySetException(new TimeoutException(why)),
            _ => null);
        _life = Task.Run(new HostLife(configuration, owner, EmbeddedHost.Clock).RunAsync);
    }

    public HostOptions Options { get; }

    public string Log => string.Concat(_log.Texts);

    /// <returns>The ready line.</returns>
    public async Task<string> ReadyAsync()
    {
        if (await Task.WhenAny(_ready.Task, _life).WaitAsync(Patience) == _life)
            Assert.Fail($"the host has ended: {(await _life).Why}\n{Log}");
        return await _ready.Task;
    }

    public Task<HostEnds> EndAsync() => _life.WaitAsync(Patience);

    public Task LogsAsync(string text) => Eventually.TrueAsync($"the log says '{text}'", () => Task.FromResult(Log.Contains(text, StringComparison.Ordinal)), Patience);

    public async Task<CliRun> RunAsync(params string[] arguments)
    {
        var run = await CliRun.OfAsync([.. arguments, "--timeout", "30s", "--socket", Options.SocketPath]);
        Assert.True(run.ExitCode == 0, $"{string.Join(' ', arguments)}: {run.Error}");
        return run;
    }

    public async ValueTask DisposeAsync()
    {
        _orders.Leave("the test has ended");
        await EndAsync();
        _output.Dispose();
    }

    private sealed class LogTarget : ILineTarget
    {
        public ConcurrentQueue<string> Texts { get; } = new();

        public void Write(ReadOnlySpan<byte> lines) => Texts.Enqueue(Encoding.UTF8.GetString(lines));

        public void Dispose()
        {
            // The lines are read after the host has ended.
        }
    }
}

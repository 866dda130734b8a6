using System.Threading.Channels;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Hosting;

/// <summary>The rules have transcripts. This checks the way from a verdict through the drain, the restart and the probation.</summary>
[Trait("Runs", "Alone")]
public sealed class SlowHostSpecs : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
    private readonly int[] _ports = HostCluster.FreePorts(3);
    private readonly Channel<long> _fencingNumbers = Channel.CreateUnbounded<long>();
    private int _leaders;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "A slow embedded host leaves, its leader is replaced, and it returns after a probation in which it is live")]
    [Trait("Category", "Release")]
    public async Task Leaves_and_returns()
    {
        using var over = new CancellationTokenSource(Patience);
        await using var first = await StartAsync(0);
        await using var second = await StartAsync(1);
        await using var slow = await StartAsync(2);
        var leader = LeadAsync(slow, over.Token);
        var before = await _fencingNumbers.Reader.ReadAsync(over.Token);
        var standby = LeadAsync(first, over.Token);

        await RunAsync(slow, "fault", "stall", "200");

        Assert.True(await _fencingNumbers.Reader.ReadAsync(over.Token) > before);
        await Eventually.TrueAsync("the alarm", ShowsProbationAsync, Patience);
        Assert.Contains("on probation", slow.WhyNotReady(), StringComparison.Ordinal);
        Assert.Null(slow.WhyNotLive());

        // The reload resets the injected fault.
        slow.Reload();

        await Eventually.TrueAsync("the return", async () => await RunAsync(second, "status", "--expect", "3") is { ExitCode: 0 }, Patience);
        await over.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(leader, standby));

        async Task<bool> ShowsProbationAsync() => (await RunAsync(first, "status")).Out.Contains("is on probation", StringComparison.Ordinal);
    }

    private static Task<CliRun> RunAsync(CheckpointHost host, params string[] arguments) => CliRun.OfAsync([.. arguments, "--socket", host.SocketPath]);

    private async Task LeadAsync(CheckpointHost host, CancellationToken cancel)
    {
        await using var client = await CheckpointClient.ConnectAsync(host.ClientOptions, cancel);
        await client.RunAsActiveAsync("job", WorkAsync, cancel);
    }

    private async Task WorkAsync(long fencing, CancellationToken ended)
    {
        var leaders = Interlocked.Increment(ref _leaders);
        Assert.Equal(1, leaders);
        await _fencingNumbers.Writer.WriteAsync(fencing, ended);
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.Decrement(ref _leaders);
        ended.ThrowIfCancellationRequested();
    }

    private Task<CheckpointHost> StartAsync(int host) => CheckpointHost.StartAsync(new()
    {
        NodeName = $"app{host}",
        Port = _ports[host],
        Seeds = [$"127.0.0.1:{_ports[0]}"],
        DataDirectory = Path.Combine(_directory, $"app{host}"),
        Hocon = $"""
            {string.Join('\n', TestTimes.ShortSettings(lease: TimeSpan.FromSeconds(2), detection: TimeSpan.FromSeconds(2)))}
            checkpoint.journal.file = "{_directory}/journal.db"
            checkpoint.secret-file = "{TestSecret.File}"
            checkpoint.store.level = memory
            checkpoint.faults.enabled = on
            checkpoint.replication.probation = 5s
            """,
    });
}

using System.Net;
using System.Net.Sockets;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;

namespace Checkpoint.Tests.Compatibility;

/// <summary>Replays what scripts and monitoring did with earlier releases, against a cluster that is configured by the first release's files.</summary>
[Trait("Category", "Long")]
public sealed class ProgramSpecs(OldFileCluster.OfFirstRelease cluster) : IClassFixture<OldFileCluster.OfFirstRelease>
{
    private FileHost First => cluster.Hosts[0];

    [Theory(DisplayName = "Each command of an earlier release gives the same exit code, bytes and JSON fields")]
    [InlineData(Release.First)]
    [InlineData(Release.Second)]
    public Task Commands(string release) => new RecordedPrograms(cluster, release).AssertCommandsAsync();

    [Fact(DisplayName = "Each HTTP route of an earlier release gives the same status and JSON fields")]
    public Task Routes() => new RecordedPrograms(cluster, Release.Second).AssertRoutesAsync();

    [Fact(DisplayName = "Each metric of an earlier release has the same name, type and labels")]
    public Task Metrics() => new RecordedPrograms(cluster, Release.Second).AssertMetricsAsync();

    [Fact(DisplayName = "Hosts without secret-file make one secret, and their logs name it and the obsolete keys")]
    public async Task Secret_and_warnings()
    {
        var secret = Path.Combine(cluster.Directory, "journal.db.secret");

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead, File.GetUnixFileMode(secret));
        await First.LogsAsync($"checkpoint.secret-file is not set, so the secret is in {secret}");
        await First.LogsAsync("akka.cluster.sharding.* is ignored");
    }

    [Fact(DisplayName = "A client or host of the first release that connects is refused with the reason, and the cluster goes on")]
    public async Task Old_peer_connects()
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, cluster.Ports[0]);
        await socket.SendAsync(ReplayedHost.Frame("association"));

        await First.LogsAsync("gives no proof of the secret. It is a .NET client without SecretFile, or a client or host of a release without secrets");
        await First.RunAsync("put", "safCkpt=page", "text", "--text", "hello");
    }

    [Fact(DisplayName = "bench needs no secret beside a host, as in the first release")]
    public async Task Bench_without_secret()
    {
        using var stop = new CancellationTokenSource();
        var bench = CliRun.OfAsync(["bench", "--quick", "--timeout", "30s", "--socket", First.Options.SocketPath], "", stop.Token);

        await Eventually.TrueAsync("bench has made a checkpoint, or has ended", async () => bench.IsCompleted || (await First.RunAsync("list")).Out.Contains("bench-"), FileHost.Patience);
        await stop.CancelAsync();

        Assert.True((await bench).ExitCode == Checkpoint.Cli.ExitCode.Interrupted, (await bench).Error);
    }
}

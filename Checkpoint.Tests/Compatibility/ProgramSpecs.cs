using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Checkpoint.Host.Metrics;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Host.Metrics;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Compatibility;

/// <summary>Replays what scripts and monitoring did with earlier releases, against a cluster that is configured by the first release's files.</summary>
[Collection(ClusterCollection.Name)]
public sealed partial class ProgramSpecs(OldFileCluster cluster) : IClassFixture<OldFileCluster>
{
    private FileHost First => cluster.Hosts[0];

    private string Page => $"127.0.0.1:{cluster.Ports[3]}";

    [Theory(DisplayName = "Each command of an earlier release gives the same exit code, bytes and JSON fields")]
    [InlineData(Release.First)]
    [InlineData(Release.Second)]
    public async Task Commands(string release)
    {
        var directory = Directory.CreateDirectory(Path.Combine(cluster.Directory, release)).FullName;
        var program = HostUnderTest.Program(Path.Combine(directory, "checkpointd"));
        await File.WriteAllBytesAsync(Path.Combine(directory, "input"), [0x7d, 0, 1, 0xfe]);
        await File.WriteAllBytesAsync(Path.Combine(directory, "large"), new byte[5000]);

        List<string> faults = [];
        foreach (var recorded in RecordedStep.Read(release, "commands.txt"))
        {
            var step = recorded with { Line = recorded.Line.Replace("{dir}", directory).Replace("{host}", program) };
            var run = await RunAsync(step);

            // Round trips and clock offsets are null until the hosts have measured them.
            var began = TimeProvider.System.GetTimestamp();
            while (step.Words[0] is "status" or "top" && Missing().Length > 0 && TimeProvider.System.GetElapsedTime(began) < TimeSpan.FromSeconds(10))
                run = await RunAsync(step);
            faults.AddRange(Missing().Select(fact => $"{recorded.Line}: no longer '{fact}' (exit {run.ExitCode}) {run.Error}"));

            string[] Missing() => step.Missing(run.ExitCode, run.Bytes, run.Error);
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [Fact(DisplayName = "Each HTTP route of an earlier release gives the same status and JSON fields")]
    public async Task Routes()
    {
        var uid = Uid().Match(await First.ReadyAsync()).Groups[1].Value;
        var secret = Convert.FromHexString((await File.ReadAllTextAsync(First.Options.SecretFile)).Trim());
        var proof = Convert.ToHexString(HMACSHA256.HashData(secret, Encoding.ASCII.GetBytes($"P {Page} {uid}")));
        var checkpoint = JsonSerializer.Deserialize<JsonElement>((await First.RunAsync("show", "safCkpt=page", "--json")).Out).GetProperty("incarnation").GetString();
        using var http = new HttpClient();

        // A host asks the others for the addresses of their pages when its own is first requested.
        await Eventually.TrueAsync("/cluster names a page", async () =>
            (await http.GetStringAsync(new Uri($"http://{Page}/cluster"))).Split("\"page\":\"http").Length > 1);

        foreach (var step in RecordedStep.Read(Release.Second, "http.txt"))
        {
            using var answer = await http.GetAsync(new Uri($"http://{Page}{step.Words[1].Replace("{proof}", proof).Replace("{checkpoint}", checkpoint)}"));
            var missing = step.Missing((int)answer.StatusCode, await answer.Content.ReadAsByteArrayAsync(), "");
            Assert.True(missing.Length == 0, $"{step.Line}: no longer {string.Join(", ", missing)}");
        }
    }

    [Fact(DisplayName = "Each metric of an earlier release has the same name, type and labels")]
    public async Task Metrics()
    {
        using var http = new HttpClient();
        var live = await http.GetStringAsync(new Uri($"http://{Page}/metrics"));
        var withMissingHost = PrometheusText.Of(HostMetrics.All, HostMetricsTests.Reading());

        Release.AssertKept(Release.Second, "metrics.txt", (live + withMissingHost).Split('\n').Select(line => line.StartsWith('#') ? line : Values().Replace(line, "")));
    }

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

    [GeneratedRegex(@" uid=(\S+)")]
    private static partial Regex Uid();

    /// <summary>The value of a sample and of its labels, except the fixed names of a failover's phases.</summary>
    [GeneratedRegex(@"(?<!phase)=""[^""]*""| \S+$")]
    private static partial Regex Values();

    private async Task<CliRun> RunAsync(RecordedStep step)
    {
        if (step.Words[0] == "run") // It takes over the signals and children of its process.
        {
            await using var shell = CliProcess.StartIn($"CHECKPOINT_SOCKET='{First.Options.SocketPath}' \"$@\" {step.Line}");
            var (exitCode, output, error) = await shell.EndAsync();
            return new CliRun(exitCode, Encoding.UTF8.GetBytes(output), error);
        }

        using var late = new CancellationTokenSource(FileHost.Patience);
        var run = CliRun.OfAsync(step.Words, "from input", late.Token, new() { ["CHECKPOINT_SOCKET"] = First.Options.SocketPath });
        while (step.Words is ["watch", var name, "--count", ..] && !run.IsCompleted)
            await First.RunAsync("put", name, "one", "--text", "again");
        return await run;
    }
}

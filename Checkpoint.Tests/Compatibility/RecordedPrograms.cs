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

/// <summary>Replays what scripts and monitoring did with the last release. Its commands end with the drain of a host.</summary>
internal sealed partial class RecordedPrograms(LastReleaseCluster cluster)
{
    private FileHost First => cluster.Hosts[0];

    private string Page => $"127.0.0.1:{cluster.Ports[3]}";

    private string Redis => $"127.0.0.1:{cluster.RedisPort}";

    public async Task AssertCommandsAsync()
    {
        var directory = Directory.CreateDirectory(Path.Combine(cluster.Directory, "files")).FullName;
        var program = HostUnderTest.Program(Path.Combine(directory, "checkpointd"));
        await File.WriteAllBytesAsync(Path.Combine(directory, "input"), [0x7d, 0, 1, 0xfe]);
        await File.WriteAllBytesAsync(Path.Combine(directory, "large"), new byte[5000]);

        List<string> faults = [];
        foreach (var recorded in RecordedStep.Read(Release.Last, "commands.txt"))
        {
            var line = recorded.Line.Replace("{dir}", directory).Replace("{host}", program).Replace("{redis}", Redis);
            var step = recorded with { Line = line };
            var run = await RunAsync(step);

            // Round trips and clock offsets are null until the hosts have measured them, and stale reads find a new section late.
            var began = TimeProvider.System.GetTimestamp();
            while ((step.Words[0] is "status" or "top" || step.Words.Contains("--stale")) && Missing().Length > 0
                && TimeProvider.System.GetElapsedTime(began) < TimeSpan.FromSeconds(10))
                run = await RunAsync(step);
            faults.AddRange(Missing().Select(fact => $"{recorded.Line}: no longer '{fact}' (exit {run.ExitCode}) {run.Error}"));

            string[] Missing() => step.Missing(run.ExitCode, run.Bytes, run.Error);
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    public async Task AssertRoutesAsync()
    {
        var uid = Uid().Match(await First.ReadyAsync()).Groups[1].Value;
        var secret = Convert.FromHexString((await File.ReadAllTextAsync(First.Options.SecretFile)).Trim());
        var proof = Convert.ToHexString(HMACSHA256.HashData(secret, Encoding.ASCII.GetBytes($"P {Page} {uid}")));
        var shown = await First.RunAsync("show", "safCkpt=page", "--json");
        var checkpoint = JsonSerializer.Deserialize<JsonElement>(shown.Out).GetProperty("incarnation").GetString();
        using var http = new HttpClient();

        // A host asks the others for the addresses of their pages when its own is first requested.
        await Eventually.TrueAsync("/cluster names a page", async () =>
            (await http.GetStringAsync(new Uri($"http://{Page}/cluster"))).Split("\"page\":\"http").Length > 1);

        foreach (var step in RecordedStep.Read(Release.Last, "http.txt"))
        {
            var route = step.Words[1].Replace("{proof}", proof).Replace("{checkpoint}", checkpoint);
            using var answer = await http.GetAsync(new Uri($"http://{Page}{route}"));
            var missing = step.Missing((int)answer.StatusCode, await answer.Content.ReadAsByteArrayAsync(), "");
            Assert.True(missing.Length == 0, $"{step.Line}: no longer {string.Join(", ", missing)}");
        }
    }

    public Task WaitForMetricAsync(string name) =>
        Eventually.TrueAsync($"/metrics has {name}", async () => (await ReadMetricsAsync()).Contains(name, StringComparison.Ordinal));

    public async Task AssertMetricsAsync()
    {
        var live = await ReadMetricsAsync();
        var withMissingHost = PrometheusText.Of(HostMetrics.All, HostMetricsTests.Reading());

        var lines = (live + withMissingHost).Split('\n');
        Release.AssertKept(Release.Last, "metrics.txt", lines.Select(line => line.StartsWith('#') ? line : Values().Replace(line, "")));
    }

    private async Task<string> ReadMetricsAsync()
    {
        using var http = new HttpClient();
        return await http.GetStringAsync(new Uri($"http://{Page}/metrics"));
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

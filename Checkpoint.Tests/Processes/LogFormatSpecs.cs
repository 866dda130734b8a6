using System.Diagnostics;
using System.Text.Json.Nodes;
using Checkpoint.Host.Lifecycle;

namespace Checkpoint.Tests.Processes;

/// <summary>All lines of a host's life have one format. A file stands in for journald's stream: it has a device and an inode as well.</summary>
[Trait("Category", "Long")]
public sealed class LogFormatSpecs
{
    private const string Plain = @"^\d{4}-\S+Z [A-Z]{4}";

    [Fact(DisplayName = "With json every line of output and file is JSON, the ready line too, also under systemd")]
    public async Task Json()
    {
        var (output, file) = await LifeAsync(journal: "output", "checkpoint.log.format=json");

        Assert.Single(output.Concat(file), line => ((string)JsonNode.Parse(line)!["Message"]!).StartsWith("ready node=", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "An output that JOURNAL_STREAM names has priorities, and the file keeps its times")]
    [Trait("Category", "Release")]
    public async Task Journal()
    {
        var (output, file) = await LifeAsync(journal: "output");

        Assert.All(output, line => Assert.Matches("^(<6>INFO|<4>WARN|<3>ERROR|<6>ready) ", line));
        Assert.All(file, line => Assert.Matches(Plain, line));
    }

    [Fact(DisplayName = "A JOURNAL_STREAM that is only inherited changes nothing")]
    [Trait("Category", "Release")]
    public async Task Inherited()
    {
        var (output, _) = await LifeAsync(journal: "another");

        Assert.All(output, line => Assert.Matches($"{Plain}|^ready ", line));
    }

    [Fact(DisplayName = "An unknown format is refused, and journald has that as an error")]
    public async Task Refused()
    {
        await using var cluster = HostCluster.Of(1);
        var errors = await JournalAsync(cluster, "errors");

        Assert.Equal(ExitCode.BadConfiguration, await cluster.StartRedirected(0, $"2>{errors}", "checkpoint.log.format=xml").ExitCodeAsync());

        Assert.Equal(
            ["<3>checkpointd: 1 error(s) in the configuration:", "<3>  checkpoint.log.format = xml, must be auto or plain or systemd or json"], await File.ReadAllLinesAsync(errors));
    }

    private static async Task<(string[] Output, string[] File)> LifeAsync(string journal, params string[] settings)
    {
        await using var cluster = HostCluster.Of(1);
        var (output, file) = (Path.Combine(cluster.Directory, "output"), Path.Combine(cluster.Directory, "file"));
        await JournalAsync(cluster, journal);
        var host = cluster.StartRedirected(0, $">{output}", [$"checkpoint.log.file={file}", .. settings]);
        await cluster.ReadyFileAsync(0);
        host.Term();
        Assert.Equal(ExitCode.Left, await host.ExitCodeAsync());

        var lines = (Output: await File.ReadAllLinesAsync(output), File: await File.ReadAllLinesAsync(file));
        Assert.Contains(lines.Output, line => line.Contains("ready node=", StringComparison.Ordinal));
        Assert.NotEmpty(lines.File);
        return lines;
    }

    private static async Task<string> JournalAsync(HostCluster cluster, string name)
    {
        var path = Path.Combine(cluster.Directory, name);
        await File.WriteAllTextAsync(path, "");
        var stat = await Process.RunAndCaptureTextAsync("stat", ["--printf=%d:%i", path]);
        cluster.Variables["JOURNAL_STREAM"] = stat.StandardOutput;
        return path;
    }
}

using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Journal;
using Checkpoint.Tests.Processes;
using Microsoft.Data.Sqlite;
using CliExit = Checkpoint.Cli.ExitCode;

namespace Checkpoint.Tests.Operations;

/// <summary>Status and advice stay true for the less obvious causes.</summary>
public sealed class AdviceSpecs
{
    [Fact(DisplayName = "force exits with 6, not as refused, when it was applied and the host still waits")]
    [Trait("Category", "Long")]
    public async Task Force_applied()
    {
        await using var host = FakeGateway.Answering(command =>
            command is SessionProtocol.GetNodeStatus ? Cli.Samples.Status with { Serving = false } : Cli.Samples.Answer(command));

        var run = await CliRun.OfAsync("force", "node2", "--yes", "--timeout", "5s", "--socket", host.Path);

        Assert.Equal(CliExit.NotServing, run.ExitCode);
        Assert.Contains("force was applied", run.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "force refuses hosts whose heartbeats are lost while they answer a handshake")]
    [Trait("Category", "Long")]
    public async Task Force_living()
    {
        await using var cluster = HostCluster.Of(3);
        cluster.Settings.Add("checkpoint.faults.enabled=on");
        await cluster.StartAllAsync();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(host => cluster.CommandAsync(host, "fault", "drop", "1")));

        var error = "";
        await Eventually.TrueAsync("the end of the heartbeats", async () =>
            !(error = (await cluster.CommandAsync(0, "force", "node2", "node3", "--yes")).Error).Contains("heartbeat", StringComparison.Ordinal));

        Assert.Contains("answers a handshake", error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Behind a silent admission webhook a failover finishes, and status says that it is slow")]
    [Trait("Category", "Release")]
    public async Task Webhook()
    {
        using var server = new FakeApiServer();
        await using var cluster = HostCluster.Of(2);
        cluster.Settings.AddRange(server.Settings);
        var hosts = await cluster.StartAllAsync();
        server.PatchDelay = TimeSpan.FromSeconds(10);

        await cluster.ShowsAsync(0, "admission webhook");
        hosts[1].Kill();

        await cluster.ShowsAsync(0, "serving, 1 of 2 hosts");
        await cluster.StatusAsync(0, CliExit.Ok);
        await cluster.SaveAsync(0, "after");
    }

    [Fact(DisplayName = "A create that reached only the journal is not reported as a loss")]
    [Trait("Category", "Release")]
    public async Task Unfinished_create()
    {
        await using HostCluster cluster = HostCluster.Of(2), other = HostCluster.Of(1);
        var hosts = await Task.WhenAll(cluster.RunAsync(0), other.RunAsync(0));
        await using var creator = await other.ConnectAsync(0);
        await creator.OpenOrCreateAsync("unfinished");
        await using (var journal = new SqliteConnection($"Data Source={cluster.Directory}/journal.db;Pooling=false"))
        {
            await journal.OpenAsync();
            await using var copy = journal.CreateCommand();
            copy.CommandText = """
                ATTACH @other AS other;
                INSERT OR IGNORE INTO journal SELECT * FROM other.journal WHERE identifier = 7320 AND NOT deleted
                """;
            copy.Parameters.AddWithValue("@other", $"{other.Directory}/journal.db");
            Assert.NotEqual(0, await copy.ExecuteNonQueryAsync());
        }

        var joined = await cluster.RunAsync(1);
        Assert.DoesNotContain("lost ", await cluster.StatusAsync(1, CliExit.Ok), StringComparison.Ordinal);
        await joined.StopAsync();
        await cluster.CommandAsync(0, "show", "unfinished");
        Assert.Contains("was never created", await hosts[0].LogsAsync("unfinished view"), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A substitution sees what --set says")]
    public void Substitution()
    {
        using var files = new Inputs.Scratch();
        var file = files.Write("node.conf", $$"""
            include "{{Tidy.Repository.PathOf("hocon/node1.conf")}}"
            checkpoint.data-directory = "/tmp/"${checkpoint.node-name}
            """);

        var read = Checkpoint.Host.Configuration.HostConfiguration.Load(file, ["checkpoint.node-name=other"], process: null);

        Assert.Equal("/tmp/other", read.Options.DataDirectory);
    }

    [Theory(DisplayName = "The manifest meets the restricted standard and reserves its memory; the unit allows a store on any disk")]
    [InlineData("packaging/container/kubernetes.yaml", "seccompProfile: { type: RuntimeDefault }")]
    [InlineData("packaging/container/kubernetes.yaml", @"requests: .*memory: (\w+) }\s+limits: { memory: \1 }")]
    [InlineData("packaging/checkpointd.service", "\nProtectSystem=full\n")]
    public void Packaging(string file, string pattern) => Assert.Matches(pattern, Tidy.Repository.Read(file));
}

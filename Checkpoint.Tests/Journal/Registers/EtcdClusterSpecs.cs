using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Stores;
using Checkpoint.Tests.Tidy;
using CliExit = Checkpoint.Cli.ExitCode;

namespace Checkpoint.Tests.Journal;

/// <summary>Real hosts on a real etcd.</summary>
[Trait("Category", "Long")]
public sealed class EtcdClusterSpecs : IAsyncLifetime
{
    private readonly TestEtcd _etcd = new();

    public Task InitializeAsync() => _etcd.InitializeAsync();

    public Task DisposeAsync() => _etcd.DisposeAsync();

    [Fact(DisplayName = "A host dies with etcd's leader; then etcd loses its quorum, and is restored from an old snapshot: calls go on, and operators are told")]
    public async Task Failures()
    {
        await using var cluster = HostCluster.Of(3);
        cluster.Settings.AddRange(_etcd.Settings);
        var hosts = await cluster.StartAllAsync();
        await cluster.SaveAsync(0, "before", "gone");
        await _etcd.Members.SaveAsync(default);
        var leader = await _etcd.Members.LeaderAsync(default);

        _etcd.Members.Kill(leader);
        hosts[0].Kill();
        await cluster.SaveAsync(1, "after");
        await cluster.ShowsAsync(1, "alarm a member of etcd is missing: 127.0.0.1:");
        Assert.Contains("a member of etcd is missing", await DoctorAsync(cluster, 1), StringComparison.Ordinal);
        var guard = await CliRun.OfAsync("status", "--expect", "2", "--ignore", "missing", "--socket", cluster.SocketPath(1));
        Assert.Contains("stopping a machine could do harm (journal-degraded)", guard.Error, StringComparison.Ordinal);

        _etcd.Members.Kill((leader + 1) % 3);
        await cluster.ShowsAsync(1, "alarm etcd has no quorum");
        await cluster.ShowsAsync(1, "journal etcd, unavailable: failovers and joins wait; all calls continue");
        var findings = (await DoctorAsync(cluster, 1)).Split('\n');
        Assert.Single(findings, line => line.StartsWith("etcd has no quorum", StringComparison.Ordinal) || line.Contains("the journal"));
        await cluster.SaveAsync(2, "without");
        Assert.Equal(CliExit.Ok, (await cluster.CommandAsync(1, "unlink", "safCkpt=gone")).ExitCode);

        await _etcd.Members.RestoreAsync(default);
        await Eventually.TrueAsync("the repair", () => Task.FromResult(hosts.Any(host => host.Log.Any(line => line.Contains("has the view of the hosts again", StringComparison.Ordinal)))));
        hosts[1].Kill();
        await cluster.AssertSavedAsync(2, "before", "after", "without");
        Assert.Contains("checkpoints 3,", await cluster.StatusAsync(2, CliExit.Ok), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "From PostgreSQL to etcd as docs/DURABILITY.md says: the content comes along and fencing numbers rise; then a restart restores the journal")]
    [Trait("Category", "Release")]
    public async Task From_postgresql()
    {
        var server = new PostgreSqlServer();
        await using var cluster = HostCluster.Of(1);
        var export = Path.Combine(cluster.Directory, "content.export");
        cluster.Settings.AddRange(["checkpoint.store.level=background", "checkpoint.store.memory=[\"volatile\"]"]);
        long fencing;
        try
        {
            await server.InitializeAsync();
            var old = cluster.Start(0, "checkpoint.journal.kind=postgresql", "checkpoint.journal.file=", $"checkpoint.journal.connection-string={server.ConnectionString}");
            await old.ReadyAsync();
            await cluster.SaveAsync(0, "saved", "volatile", "gone");
            fencing = await cluster.FencingAsync(0);
            Assert.Equal(CliExit.Ok, (await cluster.CommandAsync(0, "export", export)).ExitCode);
            old.Term();
            await old.ExitCodeAsync();
        }
        finally
        {
            await server.DisposeAsync();
        }

        Directory.Move(StoreSpecs.StoreOf(cluster, 0), StoreSpecs.StoreOf(cluster, 0) + ".postgresql");
        cluster.Settings.AddRange(_etcd.Settings);
        var host = cluster.Start(0);
        await host.ReadyAsync();
        Assert.Equal(CliExit.Ok, (await cluster.CommandAsync(0, "import", export)).ExitCode);
        await cluster.AssertSavedAsync(0, "saved", "volatile");
        Assert.True(await cluster.FencingAsync(0) > fencing);

        Assert.Equal(CliExit.Ok, (await cluster.CommandAsync(0, "unlink", "safCkpt=gone")).ExitCode);
        fencing = await cluster.FencingAsync(0);
        host.Term();
        await host.ExitCodeAsync();
        var program = HostUnderTest.Program(Path.Combine(cluster.Directory, "checkpointd"));
        Assert.Contains(": 1 checkpoint", (await CliRun.OfAsync(["export", export + "2", "--store", StoreSpecs.StoreOf(cluster, 0), "--host-program", program])).Out, StringComparison.Ordinal);
        host = cluster.Start(0);
        await host.LineAsync("the report", line => line.Contains("Lost 1 checkpoint", StringComparison.Ordinal) && line.Contains("volatile", StringComparison.Ordinal));
        await host.LineAsync("the sweep", line => line.Contains("safCkpt=volatile view", StringComparison.Ordinal) && line.Contains("was lost", StringComparison.Ordinal));
        await cluster.AssertSavedAsync(0, "saved");
        Assert.Contains("NOT_EXIST", (await cluster.CommandAsync(0, "get", "safCkpt=gone", "name")).Error, StringComparison.Ordinal);
        Assert.True(await cluster.FencingAsync(0) > fencing);
    }

    private static async Task<string> DoctorAsync(HostCluster cluster, int host)
    {
        var file = Path.Combine(cluster.Directory, "doctor.conf");
        File.WriteAllLines(file, [$"include \"{Repository.PathOf("hocon/node1.conf")}\"", .. cluster.LinesOf(host)]);
        return (await cluster.CommandAsync(host, "doctor", file, "--host-program", HostUnderTest.Program(Path.Combine(cluster.Directory, "checkpointd")))).Out;
    }
}

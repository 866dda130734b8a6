using Checkpoint.Host.Journal;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using CliExit = Checkpoint.Cli.ExitCode;

namespace Checkpoint.Tests.Journal;

/// <summary>Real hosts on a real PostgreSQL primary with a streaming standby, which takes over without the newest rows.</summary>
[Trait("Category", "Long")]
public sealed class PostgreSqlFailoverSpecs : IAsyncLifetime
{
    private const string NewestView = "SELECT max(sequence_number) FROM journal WHERE persistence_id = 'checkpoint-views'";

    private static readonly string[] Before = [.. Enumerable.Range(0, 8).Select(number => $"before-{number}")];
    private static readonly string[] Unreplicated = [.. Enumerable.Range(0, 8).Select(number => $"unreplicated-{number}")];

    private readonly PostgreSqlServer _primary = new();
    private readonly PostgreSqlServer _standby = new();
    private readonly HostCluster _cluster = HostCluster.Of(3);

    /// <summary>The standby comes first: several servers must mean the primary.</summary>
    private string ConnectionString => $"Host={_standby.Host},{_primary.Host};Username=ckpt;Database=postgres;Command Timeout=3";

    public async Task InitializeAsync()
    {
        await _primary.InitializeAsync();
        await _standby.FollowAsync(_primary);
        _cluster.Settings.AddRange(
            ["checkpoint.journal.kind=postgresql", "checkpoint.journal.file=", $"checkpoint.journal.connection-string={ConnectionString}"]);
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _standby.DisposeAsync();
        await _primary.DisposeAsync();
    }

    [Fact(DisplayName = "An asynchronous standby loses the newest view and checkpoints, then a host dies: the survivors serve all content")]
    [Trait("Category", "Release")]
    public async Task Asynchronous()
    {
        HostUnderTest[] hosts = [_cluster.Start(0), _cluster.Start(1)];
        await Task.WhenAll(hosts.Select(host => host.ReadyAsync()));
        await _cluster.SaveAsync(0, Before);
        await StopStandbyAsync();
        await _cluster.Start(2).ReadyAsync();
        await _cluster.SaveAsync(0, Unreplicated);
        await _cluster.AssertSavedAsync(2, Before);
        var (view, fencing) = ((long)(await _primary.SqlAsync(NewestView))!, await _cluster.FencingAsync(0));

        await FailOverAsync(losing: view);
        hosts[0].Kill();

        await hosts[1].LineAsync("next view", line => line.Contains($"adopted view {view + 1} ", StringComparison.Ordinal));
        Assert.Contains(_cluster.Started.SelectMany(host => host.Log), line => line.Contains("is behind the hosts", StringComparison.Ordinal));
        await _cluster.StatusAsync(1, CliExit.Ok);
        await _cluster.AssertSavedAsync(1, [.. Before, .. Unreplicated]);
        Assert.True(await _cluster.FencingAsync(2) > fencing);

        await _cluster.Start(0).ReadyAsync(); // The names move once more.
        await _cluster.AssertSavedAsync(0, [.. Before, .. Unreplicated]);
    }

    [Fact(DisplayName = "A view that a synchronous standby has not confirmed is not adopted; after the failover the survivors serve all content")]
    public async Task Synchronous()
    {
        await _primary.SqlAsync("ALTER SYSTEM SET synchronous_standby_names = '*'");
        await _primary.SqlAsync("SELECT pg_reload_conf()");

        // The oldest host proposes the views, and so has confirmed the newest when the standby stops. It must survive: the others may confirm up to a second later.
        await _cluster.Start(0).ReadyAsync();
        await Task.WhenAll(_cluster.Start(1).ReadyAsync(), _cluster.Start(2).ReadyAsync());
        var hosts = _cluster.Started;
        await _cluster.SaveAsync(0, Before);
        var view = (long)(await _primary.SqlAsync(NewestView))!;
        await StopStandbyAsync();

        hosts[2].Kill();

        // The time-out of its commit makes the row visible on the primary.
        await Eventually.TrueAsync("the primary shows the next view", async () => (long)(await _primary.SqlAsync(NewestView))! > view);
        foreach (var host in hosts.Take(2))
        {
            var line = await host.LineAsync("verdict", line => line.Contains($"adopted view {view + 1} ", StringComparison.Ordinal)
                || line.Contains($"view {view + 1} is not confirmed", StringComparison.Ordinal));
            Assert.Contains("is not confirmed", line, StringComparison.Ordinal);
        }

        await FailOverAsync(losing: view + 1);
        await hosts[0].LineAsync("next view", line => line.Contains($"adopted view {view + 1} ", StringComparison.Ordinal));
        await _cluster.AssertSavedAsync(0, Before);
        hosts[0].Kill();
        await hosts[1].LineAsync("next view", line => line.Contains($"adopted view {view + 2} ", StringComparison.Ordinal));
        await _cluster.AssertSavedAsync(1, Before);
    }

    [Fact(DisplayName = "A host whose view the journal has replaced stops serving and says why; one command gives it the journal back, with its content")]
    [Trait("Category", "Release")]
    public async Task Replaced()
    {
        var a = _cluster.Start(0);
        await a.ReadyAsync();
        await _cluster.SaveAsync(0, Before);
        a.Pause();
        await _primary.SqlAsync("DELETE FROM journal");
        var b = _cluster.Start(1, $"akka.cluster.seed-nodes=[\"akka.tcp://checkpoint@{_cluster.AddressOf(1)}\"]");
        await b.ReadyAsync();
        await _cluster.SaveAsync(1, Before[0]);
        var fencing = await _cluster.FencingAsync(1);
        b.Pause(); // Its port stays open, so only an operator can say that it is gone.
        a.Resume();

        Assert.Contains($"checkpoint force {b.Address} --yes", await _cluster.StatusAsync(0, CliExit.NotServing), StringComparison.Ordinal);
        var forced = await _cluster.CommandAsync(0, "force", b.Address, "--yes");

        Assert.True(forced.ExitCode == CliExit.Ok, forced.Error);
        await _cluster.AssertSavedAsync(0, Before);
        Assert.True(await _cluster.FencingAsync(0) > fencing);
    }

    [Fact(DisplayName = "A host that starts while no server is the primary waits for one")]
    public async Task Switchover()
    {
        await _primary.StopAsync();
        Assert.Null(await PostgreSqlDoor.RefusalAsync(
            $"Host={_standby.Host},{_standby.Host};Username=ckpt;Database=postgres;Target Session Attributes=primary", TimeProvider.System));

        var host = _cluster.Start(0);
        await host.LineAsync("word of the journal", line => line.Contains("the journal is not available yet", StringComparison.Ordinal));
        await _standby.PromoteAsync();

        await host.ReadyAsync();
    }

    private async Task StopStandbyAsync()
    {
        var position = await _primary.SqlAsync("SELECT pg_current_wal_lsn()::text");
        await Eventually.TrueAsync(
            "the standby has caught up", async () => await _standby.SqlAsync($"SELECT pg_last_wal_replay_lsn() >= '{position}'") is true);
        await _standby.StopAsync();
    }

    private async Task FailOverAsync(long losing)
    {
        await _primary.StopAsync("immediate");
        await _standby.StartAsync();
        Assert.Equal(losing - 1, await _standby.SqlAsync(NewestView));
        await _standby.SqlAsync("ALTER SYSTEM RESET synchronous_standby_names");
        await _standby.SqlAsync("SELECT pg_reload_conf()");
        await _standby.PromoteAsync();
    }
}

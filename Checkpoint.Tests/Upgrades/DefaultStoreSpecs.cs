using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Compatibility;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Stores;
using static Checkpoint.Tests.NeedsFactAttribute;
using HostExit = Checkpoint.Host.Lifecycle.ExitCode;

namespace Checkpoint.Tests.Upgrades;

/// <summary>Real hosts whose configuration names no level.</summary>
[Trait("Category", "Long")]
public sealed class DefaultStoreSpecs : IAsyncLifetime
{
    private readonly HostCluster _cluster = HostCluster.Of(2);

    public DefaultStoreSpecs() => _cluster.Level = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact(DisplayName = "A new host with a file of hocon keeps its content over a stop, and serves it again after kill -9")]
    public async Task New_cluster()
    {
        var host = await _cluster.RunAsync(0);
        await _cluster.SaveAsync(0, "kept");
        await host.StopAsync();
        host = await _cluster.RunAsync(0);
        host.Kill();
        await host.ExitCodeAsync();

        await _cluster.RunAsync(0);

        await _cluster.AssertSavedAsync(0, "kept");
    }

    [NeedsFact(History, DisplayName = "Hosts of 0.10 are upgraded in turn, go back, and after the upgrade a stop loses nothing")]
    public async Task Upgrade()
    {
        await StartOldAsync(0);
        await _cluster.SaveAsync(0, "old");
        var second = await _cluster.RunAsync(1);
        await _cluster.SaveAsync(1, "mixed");
        await RunAsync(0, "status", "--expect", "2");
        await _cluster.Started[0].StopAsync();
        var first = await StartOldAsync(0);
        await first.StopAsync();
        first = await _cluster.RunAsync(0);

        await RunAsync(0, "upgrade");
        Assert.Equal(HostExit.Left, await first.StopAsync());
        Assert.Equal(HostExit.BadConfiguration, await _cluster.Start(0, HostCluster.InMemory).ExitCodeAsync());
        Assert.Equal(HostExit.Left, await second.StopAsync());

        await _cluster.StartAllAsync();
        await _cluster.AssertSavedAsync(0, "old", "mixed");
    }

    private async Task<HostUnderTest> StartOldAsync(int index)
    {
        _cluster.Program = (await LastBuild.GetAsync()).Host;
        var host = await _cluster.RunAsync(index);
        _cluster.Program = null;
        return host;
    }

    private async Task RunAsync(int host, params string[] command)
    {
        var run = await CliRun.OfAsync([.. command, "--timeout", "30s", "--socket", _cluster.SocketPath(host)]);
        Assert.True(run.ExitCode == 0, run.ToString());
    }
}

using Checkpoint.Tests.Journal;
using Checkpoint.Tests.Processes;
using CliExit = Checkpoint.Cli.ExitCode;
using HostExit = Checkpoint.Host.Lifecycle.ExitCode;

namespace Checkpoint.Tests.Operations;

/// <summary>Status and advice with a real etcd.</summary>
[Trait("Category", "Long")]
public sealed class EtcdAdviceSpecs : IAsyncLifetime
{
    private readonly TestEtcd _etcd = new() { Options = ["--quota-backend-bytes=1000000"] };
    private readonly HostCluster _cluster = HostCluster.Of(3);

    public async Task InitializeAsync()
    {
        await _etcd.InitializeAsync();
        _cluster.Settings.AddRange([.. _etcd.Settings, "checkpoint.store.level=background"]);
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [Fact(DisplayName = "The unlink of an fsync checkpoint survives a kill, even if the configuration no longer has that level")]
    [Trait("Category", "Release")]
    public async Task Own_level()
    {
        var host = await _cluster.RunAsync(0, "checkpoint.store.fsync=[\"gone\"]");
        await _cluster.SaveAsync(0, "gone");
        await host.StopAsync();
        host = await _cluster.RunAsync(0);
        await using (var client = await _cluster.ConnectAsync(0))
        {
            await client.OpenAsync("safCkpt=gone");
            await client.UnlinkAsync("safCkpt=gone");
            host.Kill();
        }

        await host.ExitCodeAsync();
        await _cluster.RunAsync(0);
        Assert.Contains("NOT_EXIST", (await _cluster.CommandAsync(0, "get", "safCkpt=gone", "name")).Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A host that finds another cluster under its prefix exits with 2, and cannot force one that is silent")]
    [Trait("Category", "Release")]
    public async Task Foreign_prefix()
    {
        var production = await _cluster.RunAsync(0, "checkpoint.node-name=prod");
        await using var test = HostCluster.Of(1);
        test.Settings.AddRange([.. _cluster.Settings, $"checkpoint.secret-file={test.Directory}/secret"]);

        var refused = test.Start(0);
        Assert.Equal(HostExit.BadConfiguration, await refused.ExitCodeAsync());
        Assert.Contains("checkpoint.journal.etcd.prefix = ", refused.Tail(), StringComparison.Ordinal);

        production.Pause();
        test.Start(0);
        await test.ShowsAsync(0, "has never been in this cluster");
        Assert.DoesNotContain("force", (await test.CommandAsync(0, "status")).Out, StringComparison.Ordinal);
        Assert.Equal(CliExit.Refused, (await test.CommandAsync(0, "force", "prod", "--yes")).ExitCode);
        production.Resume();
        await _cluster.SaveAsync(0, "after");
    }

    [Fact(DisplayName = "While the quota is full no drain starts, and after a forced one status says that writes wait")]
    public async Task Quota()
    {
        await _cluster.StartAllAsync();
        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            for (var key = 0; key < 100; key++)
                await _etcd.Members.ControlAsync(["put", $"filler{key}", new string('x', 100_000)], default);
        });
        await _cluster.ShowsAsync(0, "alarm disarm");

        var drain = await _cluster.CommandAsync(0, "drain", "node3");
        Assert.Equal(CliExit.Usage, drain.ExitCode);
        Assert.DoesNotContain("destroy", drain.Error, StringComparison.Ordinal);
        Assert.Equal(CliExit.HostsMissing, (await _cluster.CommandAsync(0, "status", "--expect", "3")).ExitCode);

        await _cluster.CommandAsync(0, "drain", "node3", "--yes");
        var status = await _cluster.StatusAsync(0, CliExit.NotServing);
        Assert.Contains("writes wait", status, StringComparison.Ordinal);
        Assert.DoesNotContain("calls continue", status, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A user with rights on the prefix only is healthy if it may write there, and is not told to force anything")]
    [InlineData("readwrite", null)]
    [InlineData("read", "journal-unwritable")]
    public async Task Rights(string rights, string? kind)
    {
        var options = Checkpoint.Host.Configuration.HostConfiguration.Load(
            Tidy.Repository.PathOf("hocon/node1.conf"), _etcd.Settings, process: null).Options.Journal;
        string[] commands =
        [
            "user add root:secret", "user grant-role root root", "user add 127.0.0.1:secret", "role add hosts",
            $"role grant-permission hosts --prefix {rights} {options.Etcd!.Prefix}", "user grant-role 127.0.0.1 hosts", "auth enable",
        ];
        foreach (var command in commands)
            await _etcd.Members.ControlAsync(command.Split(' '), default);
        using var registers = Checkpoint.Host.Journal.SystemRegisters.Connect(options);

        var alarm = await registers.CheckAsync();

        Assert.Equal(kind, alarm?.Kind);
        Assert.DoesNotContain("force", alarm?.Advice ?? "", StringComparison.Ordinal);
    }
}

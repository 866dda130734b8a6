using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using CliExit = Checkpoint.Cli.ExitCode;
using HostExit = Checkpoint.Host.Lifecycle.ExitCode;

namespace Checkpoint.Tests.Operations;

/// <summary>A host that is short of disk space, memory or descriptors says so.</summary>
[Trait("Category", "Long")]
public sealed class ShortageSpecs
{
    [SmallDiskFact(DisplayName = "A stop that cannot save acknowledged writes exits with 6")]
    public async Task Stop_on_a_full_disk()
    {
        await using var cluster = HostCluster.Of(1);
        using var disk = new SmallDisk(Path.Combine(cluster.Directory, "disk"), pages: 1024);
        var host = await cluster.RunAsync(0, "checkpoint.store.level=background", $"checkpoint.store.directory={disk.Path}/store");
        await using var client = await cluster.ConnectAsync(0);
        var checkpoint = await client.OpenOrCreateAsync("large", new CheckpointAttributes { MaxSectionSize = 8 << 20 });
        await checkpoint.SetAsync("section", new byte[8 << 20]);

        Assert.Equal(6, await host.StopAsync());
        Assert.Matches("ERROR .*the store lacks the last updates: database or disk is full", host.Tail());
    }

    [SmallDiskFact(DisplayName = "When the disk of the journal is full, status has an alarm, calls name the cause, and no drain starts")]
    public async Task Journal_disk()
    {
        await using var cluster = HostCluster.Of(2);
        using var disk = new SmallDisk(Path.Combine(cluster.Directory, "disk"), pages: 4096);
        cluster.Settings.Add($"checkpoint.journal.file={disk.Path}/journal.db");
        await cluster.StartAllAsync();
        await cluster.SaveAsync(0, "kept");
        disk.Fill();

        await cluster.ShowsAsync(0, "alarm the journal cannot be written");
        await cluster.ShowsAsync(1, "alarm the journal cannot be written");
        for (var call = 0; call < 2; call++)
            Assert.Matches("disk is full|TIMEOUT", (await cluster.CommandAsync(0, "unlink", "safCkpt=kept", "--timeout", "2s")).Error);
        Assert.Equal(CliExit.Usage, (await cluster.CommandAsync(0, "drain", "node2")).ExitCode);

        disk.Free();
        await Eventually.TrueAsync("the signal", async () => (await cluster.CommandAsync(0, "status", "--expect", "2")).ExitCode == 0);
        await cluster.AssertSavedAsync(0, "kept");
    }

    [Fact(DisplayName = "A host that is too small for the content does not join, and names both sizes")]
    public async Task Small_host()
    {
        await using var cluster = HostCluster.Of(2);
        await cluster.RunAsync(0);
        await using var client = await cluster.ConnectAsync(0);
        var checkpoint = await client.OpenOrCreateAsync("large", new CheckpointAttributes { MaxSectionSize = 1 << 20 });
        for (var number = 0; number < 60; number++)
            await checkpoint.SetAsync($"{number}", new byte[1 << 20]);
        cluster.Launcher = ["prlimit", "--data=2147483648"];

        var small = cluster.Start(1, "checkpoint.sessions.in-flight-node-max=900MiB");

        Assert.Matches(@"the cluster holds \d+ MiB, and this host has room for \d+ MiB", await small.LogsAsync("ready"));
        Assert.Equal(HostExit.BadConfiguration, await small.ExitCodeAsync());
        Assert.StartsWith("view 1, serving", await cluster.StatusAsync(0, CliExit.Ok), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A seed is watched again after a moment without a free descriptor")]
    public async Task Seed_watch()
    {
        await using var cluster = HostCluster.Of(2);
        var host = await cluster.RunAsync(0);
        RunningLimits.Set(host, "--nofile=3:");
        await host.LineAsync("the failed probe", line => line.Contains("the seed akka", StringComparison.Ordinal));
        RunningLimits.Set(host, "--nofile=1024:");

        using var seed = new System.Net.Sockets.TcpListener(System.Net.IPEndPoint.Parse(cluster.AddressOf(1)));
        seed.Start();
        using var probe = await seed.AcceptSocketAsync().WaitAsync(TestCluster.Patience);

        Assert.False(host.HasEnded);
    }
}

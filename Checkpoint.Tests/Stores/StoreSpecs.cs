using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using CliExit = Checkpoint.Cli.ExitCode;
using HostExit = Checkpoint.Host.Lifecycle.ExitCode;

namespace Checkpoint.Tests.Stores;

/// <summary>Real hosts with stores.</summary>
[Trait("Category", "Long")]
public sealed class StoreSpecs
{
    [Fact(DisplayName = "The store of format 1 is restored and exported whole; D4: a host refuses it beside an empty journal")]
    public async Task Format_1()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Settings.Add("checkpoint.store.level=background");
        if (Environment.GetEnvironmentVariable("WRITE_STORE_FIXTURE") == "1")
            await StoreFixture.WriteAsync(cluster);
        StoreFixture.Unpack("content.db", StoreOf(cluster, 0));
        var refused = cluster.Start(0);
        Assert.Equal(HostExit.BadConfiguration, await refused.ExitCodeAsync());
        Assert.Contains("and the journal is empty", refused.Tail(), StringComparison.Ordinal);

        var export = Path.Combine(cluster.Directory, "content.export");
        var program = HostUnderTest.Program(Path.Combine(cluster.Directory, "checkpointd"));
        var exported = await CliRun.OfAsync(["export", export, "--store", StoreOf(cluster, 0), "--host-program", program]);
        Assert.Contains($"2 checkpoints with {StoreFixture.Sections.Count + 1} sections", exported.Out, StringComparison.Ordinal);

        StoreFixture.Unpack("journal.db", cluster.Directory);
        await cluster.Start(0).ReadyAsync();
        await StoreFixture.AssertWholeAsync(cluster);
        Assert.Contains("another process has it open", (await CliRun.OfAsync(["export", "-", "--store", StoreOf(cluster, 0), "--host-program", program])).Error, StringComparison.Ordinal);
        Assert.Equal(CliExit.Ok, (await cluster.CommandAsync(0, "unlink", StoreFixture.Name)).ExitCode);
        Assert.Equal(CliExit.Ok, (await cluster.CommandAsync(0, "import", export, "--replace")).ExitCode);
        await StoreFixture.AssertWholeAsync(cluster);
    }

    [SmallDiskFact(DisplayName = "On a full disk a host serves from memory, says so, lets nothing saved grow, and catches up when an unlink has made room")]
    public async Task Full_disk()
    {
        await using var cluster = HostCluster.Of(1);
        using var disk = new SmallDisk(Path.Combine(cluster.Directory, "disk"), pages: 8192);
        cluster.Settings.AddRange(["checkpoint.store.level=background", $"checkpoint.store.directory={disk.Path}/store"]);
        var host = cluster.Start(0);
        await host.ReadyAsync();
        await cluster.SaveAsync(0, "small");
        await using (var client = await cluster.ConnectAsync(0))
        {
            var large = await client.OpenOrCreateAsync("safCkpt=large", new CheckpointAttributes { MaxSectionSize = 32 << 20 });
            await large.SetAsync("section", new byte[24 << 20]);
            await host.LineAsync("the failure", line => line.Contains("The store cannot be written: database or disk is full", StringComparison.Ordinal));
            Assert.Equal(24 << 20, (await large.ReadAsync("section")).Length);
            Assert.Equal(AisStatus.NoResources, (await Assert.ThrowsAsync<CheckpointException>(async () => await large.SetAsync("more", new byte[1]))).Status);
            Assert.Contains("s behind: database or disk is full", await cluster.StatusAsync(0, CliExit.Ok), StringComparison.Ordinal);
            await large.CloseAsync();
            await client.UnlinkAsync("safCkpt=large");
        }

        await host.LineAsync("the recovery", line => line.Contains("The store is writable again", StringComparison.Ordinal));
        host.Term();
        await host.ExitCodeAsync();
        await cluster.Start(0).ReadyAsync();
        await cluster.AssertSavedAsync(0, "small");
    }

    internal static string StoreOf(HostCluster cluster, int host) => Path.Combine(cluster.DataDirectory(host), "store");

    /// <summary>They are paused first, so that no host survives another.</summary>
    private static async Task KillAsync(IReadOnlyList<HostUnderTest> hosts)
    {
        foreach (var host in hosts)
            host.Pause();
        foreach (var host in hosts)
            host.Kill();
        await Task.WhenAll(hosts.Select(host => host.ExitCodeAsync()));
    }

    /// <summary>The host answers TRY_AGAIN just before the caller's deadline. On a busy machine the caller's TIMEOUT comes first.</summary>
    [Trait("Runs", "Alone")]
    [Trait("Category", "Long")]
    public sealed class Alone
    {
        [Fact(DisplayName = "After a kill of all hosts a restore waits for a wiped store until it is given up, and keeps what is saved, with retention 0 too")]
        public async Task Wiped()
        {
            await using var cluster = HostCluster.Of(2);
            cluster.Settings.AddRange(["checkpoint.store.fsync=[\"kept*\"]", "checkpoint.entity.reattach-grace=0s"]);
            var hosts = await cluster.StartAllAsync();
            await cluster.SaveAsync(0, "kept", "lost");
            await using var client = await cluster.ConnectAsync(0);
            var open = await client.OpenOrCreateAsync("safCkpt=kept-open", new CheckpointAttributes { Retention = TimeSpan.Zero });
            await open.SetAsync("section", "open"u8.ToArray());
            await KillAsync(hosts);
            Directory.Delete(StoreOf(cluster, 1), recursive: true);

            hosts = [cluster.Start(1), cluster.Start(0)];
            await hosts[1].LineAsync("the wait for the store", line => line.Contains("the restore waits for the store of node2 (", StringComparison.Ordinal) && !line.Contains("node1 (", StringComparison.Ordinal));
            Assert.Contains("checkpoint force node2 --yes", await cluster.StatusAsync(0, CliExit.NotServing), StringComparison.Ordinal);
            Assert.Matches("TRY_AGAIN: .*store of node2", (await cluster.CommandAsync(0, "get", "safCkpt=kept", "name", "--timeout", "5s")).Error);
            Assert.Contains("lost for good", (await cluster.CommandAsync(0, "force", "node2")).Error, StringComparison.Ordinal);
            Assert.Equal(CliExit.Ok, (await cluster.CommandAsync(0, "force", "node2", "--yes", "--timeout", "60s")).ExitCode);
            await Task.WhenAll(hosts.Select(host => host.ReadyAsync()));

            await cluster.AssertSavedAsync(1, "kept");
            for (var read = 0; read < 2; read++) // The first one's close must not end it.
                Assert.Equal("open", (await cluster.CommandAsync(1, "get", "safCkpt=kept-open", "section")).Out);
            Assert.Contains("NOT_EXIST", (await cluster.CommandAsync(1, "get", "safCkpt=lost", "name")).Error, StringComparison.Ordinal);
            Assert.Matches("level +fsync", (await cluster.CommandAsync(1, "show", "safCkpt=kept")).Out);
        }
    }
}

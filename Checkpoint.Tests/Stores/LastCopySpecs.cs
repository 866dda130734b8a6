using Checkpoint.Tests.Processes;
using CliExit = Checkpoint.Cli.ExitCode;

namespace Checkpoint.Tests.Stores;

/// <summary>D9: what operators do to the files of a real host's store.</summary>
[Trait("Category", "Long")]
public sealed class LastCopySpecs
{
    [Theory(DisplayName = "A host exports a backup of its store that is moved back, before it erases what was unlinked since")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Backup_is_moved_back(bool isOfLastRun)
    {
        await using var cluster = WithStore();
        var store = StoreSpecs.StoreOf(cluster, 0);
        var host = await StartAsync(cluster);
        await cluster.SaveAsync(0, "orders");
        if (!isOfLastRun)
            await StopAsync(host);
        else
            host.Pause();
        Copy(store, $"{store}.backup");
        if (!isOfLastRun)
            host = await StartAsync(cluster);
        else
            host.Resume();
        Assert.Equal(CliExit.Ok, (await cluster.CommandAsync(0, "unlink", "safCkpt=orders")).ExitCode);
        await StopAsync(host);
        Assert.Empty(Exports(store));

        Directory.Delete(store, recursive: true);
        Directory.Move($"{store}.backup", store);
        host = await StartAsync(cluster);

        var export = Assert.Single(Exports(store));
        Assert.Contains(host.Log, line => line.Contains(export, StringComparison.Ordinal));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(export));
        var imported = await cluster.CommandAsync(0, "import", export, "--replace");
        Assert.True(imported.ExitCode == CliExit.Ok, imported.Error);
        await cluster.AssertSavedAsync(0, "orders");
        await KillAsync(host);
        await StartAsync(cluster);
        Assert.Single(Exports(store));
    }

    [Fact(DisplayName = "Restarts and kills under unlinks leave no export, and bring no checkpoint back")]
    public async Task Ordinary_restarts()
    {
        await using var cluster = WithStore();
        var rounds = int.Parse(Environment.GetEnvironmentVariable("CHECKPOINT_RESTARTS") ?? "2", provider: null);
        for (var round = 0; round < rounds; round++)
        {
            var host = await StartAsync(cluster);
            await cluster.SaveAsync(0, $"kept-{round}", $"unlinked-{round}");
            Assert.Equal(CliExit.Ok, (await cluster.CommandAsync(0, "unlink", $"safCkpt=unlinked-{round}")).ExitCode);
            await (round % 2 == 0 ? KillAsync(host) : StopAsync(host));
        }

        await StartAsync(cluster);

        Assert.Empty(Exports(StoreSpecs.StoreOf(cluster, 0)));
        await cluster.AssertSavedAsync(0, [.. Enumerable.Range(0, rounds).Select(round => $"kept-{round}")]);
        Assert.DoesNotContain("unlinked", (await cluster.CommandAsync(0, "list")).Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "An idle host writes its store again when the file is removed, so a crash loses nothing")]
    public async Task File_is_removed()
    {
        await using var cluster = WithStore();
        var store = StoreSpecs.StoreOf(cluster, 0);

        // The note of a passivated entity would be a write, whose commit finds the loss.
        cluster.Settings.Add("checkpoint.entity.passivate-after=10m");
        var host = await StartAsync(cluster);
        await cluster.SaveAsync(0, "orders");
        await WaitUntilIdleAsync(store);

        File.Delete(Path.Combine(store, "content.db"));
        await host.LineAsync("the new store", line => line.Contains("The store is writable again", StringComparison.Ordinal));
        await KillAsync(host);

        await StartAsync(cluster);
        await cluster.AssertSavedAsync(0, "orders");
    }

    private static HostCluster WithStore()
    {
        var cluster = HostCluster.Of(1);
        cluster.Settings.Add("checkpoint.store.level=background");
        return cluster;
    }

    private static string[] Exports(string store) => Directory.GetFiles(store, "*.export");

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from))
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
    }

    /// <summary>No event says that nothing more is written, so this waits for several of the store's intervals without a commit.</summary>
    private static async Task WaitUntilIdleAsync(string store)
    {
        var lastCommit = Path.Combine(store, "last-commit");
        while (TimeProvider.System.GetUtcNow() - File.GetLastWriteTimeUtc(lastCommit) is var idle && idle.TotalSeconds < 2)
            await Task.Delay(TimeSpan.FromSeconds(2) - idle, TimeProvider.System);
    }

    private static async Task<HostUnderTest> StartAsync(HostCluster cluster)
    {
        var host = cluster.Start(0);
        await host.ReadyAsync();
        return host;
    }

    private static async Task StopAsync(HostUnderTest host)
    {
        host.Term();
        Assert.Equal(0, await host.ExitCodeAsync());
    }

    private static async Task KillAsync(HostUnderTest host)
    {
        host.Kill();
        await host.ExitCodeAsync();
    }
}

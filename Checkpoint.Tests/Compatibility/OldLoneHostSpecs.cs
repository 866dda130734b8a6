using Checkpoint.Hosting;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Compatibility;

/// <summary>Today's host restores what a single host of the tenth release has left.</summary>
[Collection(nameof(DeadHosts))]
[Trait("Category", "Long")]
public sealed class OldLoneHostSpecs : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "D8: the writes that only the redo log of a killed host has are all there")]
    public async Task Redo_log()
    {
        using var journal = await LoadAsync(Release.TenthWithRedoLog);

        await using var host = Start();
        await host.ReadyAsync();

        var content = new OldContent(Release.TenthWithRedoLog, "sqlite", host.Options.SocketPath);
        await content.AssertWholeAsync();
        Assert.Equal(["redis", "safCkpt=logged", "safCkpt=stored"], (await content.NamesAsync()).Order(StringComparer.Ordinal));
        Assert.DoesNotContain(" ERROR ", host.Log, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "M6: a site still refuses writes to the names that a promotion has moved, until the mirror is forgotten")]
    public async Task Moves()
    {
        using var journal = await LoadAsync(Release.TenthAfterMove);

        await using var host = Start();
        await host.ReadyAsync();

        await new OldContent(Release.TenthAfterMove, "sqlite", host.Options.SocketPath).AssertWholeAsync();
        foreach (var name in (string[])["north-orders", "north-new"])
        {
            var refused = await CliRun.OfAsync("put", name, "9", "late", "--timeout", "30s", "--socket", host.Options.SocketPath);
            Assert.Contains("moved to another site: the mirror mirror was promoted", refused.Error, StringComparison.Ordinal);
        }

        await host.RunAsync("put", "south-orders", "9", "taken");
        await host.RunAsync("mirror", "forget", "mirror");
        await host.RunAsync("put", "north-orders", "9", "taken");
    }

    [Fact(DisplayName = "The directory of a killed embedded host gives every saved checkpoint, also at another port")]
    public async Task Embedded_host()
    {
        await Release.UnpackAsync(Release.Tenth, "embedded.tar.gz.base64", _directory);

        await using var host = await CheckpointHost.StartAsync(
            new() { DataDirectory = _directory, NodeName = "shop", Hocon = TestTimes.Hocon, Port = HostCluster.FreePorts(1)[0] });

        await new OldContent(Release.Tenth, "embedded", host.SocketPath).AssertWholeAsync();
    }

    private async Task<OldJournal> LoadAsync(string release)
    {
        await Release.UnpackAsync(release, "sqlite-stores.tar.gz.base64", _directory);
        return await OldJournal.LoadAsync(release, _directory);
    }

    private FileHost Start() => new(FileHost.TodaysFiles, 1, _directory, HostCluster.FreePorts(1), OldContent.StoreSetting);
}

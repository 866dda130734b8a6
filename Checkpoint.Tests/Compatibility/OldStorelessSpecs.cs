using Checkpoint.Host.Store;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Compatibility;

/// <summary>Hosts with an unset level start on a stopped cluster of protocol 10, where that meant to keep content only in memory.</summary>
[Collection(nameof(DeadHosts))]
[Trait("Category", "Long")]
public sealed class OldStorelessSpecs : IDisposable
{
    private const string Unset = "checkpoint.store.level=";

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
    private readonly int[] _ports = HostCluster.FreePorts(2);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "A store that the cluster has ignored is neither restored nor erased, whichever host raises the protocol")]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public async Task Ignored_store(int first, int second)
    {
        using var journal = await LoadAsync(Release.TenthWithoutStores);

        await using var early = Start(first);
        await early.ReadyAsync();
        await using var late = Start(second);
        await late.ReadyAsync();

        var content = new OldContent(Release.TenthWithoutStores, "sqlite", late.Options.SocketPath);
        Assert.Equal(11, await content.ProtocolAsync());
        Assert.Empty(await content.NamesAsync());
        Assert.All([early, late], host => Assert.Superset(SavedNames(), NamesAside(host)));
        await content.JsonAsync("put", "cache", "s", "new");
        Assert.Equal("background", (await content.JsonAsync("show", "cache")).GetProperty("level").GetString());
        Assert.All([early, late], host => Assert.DoesNotContain(" ERROR ", host.Log, StringComparison.Ordinal));
    }

    [Theory(DisplayName = "The stores that the cluster has used open whole, also if the level or only a pattern had turned them on")]
    [InlineData("checkpoint.store.fsync=[]")]
    [InlineData("checkpoint.store.fsync=[\"sync*\"]")]
    public async Task Used_stores(string patterns)
    {
        using var journal = await LoadAsync(Release.Ninth);

        await using var one = Start(1, patterns);
        await using var other = Start(2, patterns);
        await Task.WhenAll(one.ReadyAsync(), other.ReadyAsync());

        var content = new OldContent(Release.Ninth, "sqlite", one.Options.SocketPath);
        await content.AssertWholeAsync();
        Assert.Equal(11, await content.ProtocolAsync());
    }

    private static HashSet<string> SavedNames() =>
    [
        .. Release.Documents(Release.Ninth, "sqlite-shown.jsonl")
            .Where(shown => !shown.GetProperty("level").ValueEquals("memory"))
            .Select(shown => shown.GetProperty("safCkpt").GetString()!),
    ];

    private static HashSet<string> NamesAside(FileHost host)
    {
        var aside = Assert.Single(Directory.GetDirectories(host.Options.StoreDirectory, "unused-*"));
        using var store = StoreDirectory.Read(aside, new(), isReadOnly: true);
        HashSet<string> names = [.. store.Contents!.Checkpoints.Select(checkpoint => $"{checkpoint.State.Name}")];
        store.Contents.Release();
        return names;
    }

    private async Task<OldJournal> LoadAsync(string release)
    {
        await Release.UnpackAsync(release, "sqlite-stores.tar.gz.base64", _directory);
        return await OldJournal.LoadAsync(release, _directory);
    }

    private FileHost Start(int node, params string[] settings) => new(FileHost.TodaysFiles, node, _directory, _ports, [Unset, .. settings]);
}

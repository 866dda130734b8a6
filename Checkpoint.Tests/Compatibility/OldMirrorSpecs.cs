using System.Text.Json;
using Checkpoint.Host.Mirror;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// The folders of mirrors of earlier releases. Each followed the hosts of <see cref="OldStoreSpecs"/>, and has kept an export of the two
/// checkpoints that they deleted while it was stopped.
/// </summary>
[Trait("Category", "Long")]
public sealed class OldMirrorSpecs : IAsyncLifetime
{
    private readonly HostCluster _site = HostCluster.Of(1);

    private string DataDirectory => Path.GetDirectoryName(_site.MirrorSocket)!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _site.DisposeAsync().AsTask();

    [Theory(DisplayName = "A mirror without hosts starts on an earlier folder, and gives its round, its content and its kept export")]
    [InlineData(Release.Eighth)]
    [InlineData(Release.Ninth)]
    [InlineData(Release.Tenth)]
    public async Task Folder(string release)
    {
        await StartMirrorAsync(release);
        var export = Path.Combine(_site.Directory, "copy.export");

        var status = JsonOf(await CliRun.OfAsync("mirror", "status", "--json", "--data", _site.MirrorSocket));
        var exported = await CliRun.OfAsync("export", export, "--socket", _site.MirrorSocket, "--timeout", "60s");

        var round = await File.ReadAllTextAsync(Path.Combine(DataDirectory, "mirror", "round"));
        Assert.Equal($"True 6 {round.Split(' ')[1]}", OldExportTests.Values(status, ["hasCopy", "checkpoints", "roundTime"]));
        var kept = Assert.Single(status.GetProperty("keptFiles").EnumerateArray()).GetString()!;
        Assert.Contains($"is written, but the cluster has lost or restored content, which the mirror keeps in {kept}", exported.Error);
        Assert.Equal(1, exported.ExitCode);
        await _site.Start(0).ReadyAsync();
        await AtHostAsync("import", export);
        await AtHostAsync("import", kept);
        Assert.Equal("gone", (await AtHostAsync("get", "safCkpt=unlinked", "s")).Out);
        await AssertSameSectionsAsync(release, "redis", "redis-cache", "sync-redis", "safCkpt=sync", OldRaisedLimits.Name);
        await OldRaisedLimits.AssertKeptAsync(_site.SocketPath(0));
    }

    [Fact(DisplayName = "A promoted mirror of the tenth release stays promoted, and knows what it has moved")]
    public async Task Promoted()
    {
        await StartMirrorAsync(Release.TenthAfterMove);

        var status = JsonOf(await CliRun.OfAsync("mirror", "status", "--json", "--data", _site.MirrorSocket));

        string[] fields = ["state", "hasCopy", "checkpoints", "roundTime"];
        var recorded = Assert.Single(Release.Documents(Release.TenthAfterMove, "mirror-status.jsonl"));
        Assert.Equal(OldExportTests.Values(recorded, fields), OldExportTests.Values(status, fields));
        Assert.Equal("north-*", Assert.Single(MoveFile.Read(Path.Combine(DataDirectory, "mirror"))!.Names!).Text);
    }

    private static JsonElement JsonOf(CliRun run) => JsonSerializer.Deserialize<JsonElement>(run.Out);

    private async Task StartMirrorAsync(string release)
    {
        await Release.UnpackAsync(release, "mirror.tar.gz.base64", DataDirectory);
        _site.StartMirror("checkpoint.node-name=mirror");
        await Eventually.TrueAsync("the mirror has its socket", () => Task.FromResult(File.Exists(_site.MirrorSocket)), FileHost.Patience);
    }

    private async Task AssertSameSectionsAsync(string release, params string[] names)
    {
        var dumps = Release.Documents(release, "sqlite-dumped.jsonl").ToDictionary(dump => dump.GetProperty("safCkpt").GetString()!);
        foreach (var name in names)
            Assert.Equal(OldExportTests.Sections(dumps[name]), OldExportTests.Sections(JsonOf(await AtHostAsync("dump", name, "--json"))));
    }

    private async Task<CliRun> AtHostAsync(params string[] arguments)
    {
        var run = await CliRun.OfAsync([.. arguments, "--socket", _site.SocketPath(0), "--timeout", "60s"]);
        Assert.True(run.ExitCode == 0, run.Error);
        return run;
    }
}

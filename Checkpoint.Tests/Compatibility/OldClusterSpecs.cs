using System.Security.Cryptography;
using System.Text.Json;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Stores;
using Microsoft.Data.Sqlite;
using static Checkpoint.Tests.NeedsFactAttribute;
using CliExit = Checkpoint.Cli.ExitCode;
using HostExit = Checkpoint.Host.Lifecycle.ExitCode;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// Two processes take the stores and the journal of an earlier release from a protocol below 11 to today's. Hosts of 0.10 run
/// them at protocol 10, so they stand for a cluster that has not had its <c>checkpoint upgrade</c>.
/// </summary>
[Collection(nameof(DeadHosts))]
[Trait("Category", "Long")]
public sealed class OldClusterSpecs : IAsyncLifetime
{
    private const int Killed = 128 + 9;
    private const string Advice = "node1 runs a cluster of host protocol 10, and this release needs 11. If all other hosts run 0.10, "
        + "run 'checkpoint upgrade --force' there. Otherwise stop all hosts, and install this release on each.";

    private readonly HostCluster _cluster = HostCluster.Of(2);
    private OldJournal? _journal;

    private OldJournal Journal => _journal!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _journal?.Dispose();
        return _cluster.DisposeAsync().AsTask();
    }

    [NeedsFact(History, DisplayName = "A running cluster of protocol 10 refuses a host, which changes nothing, until it is raised")]
    public async Task Refusal()
    {
        var content = await LoadAsync(Release.Ninth);
        _cluster.Program = (await LastBuild.GetAsync()).Host;
        var old = await _cluster.StartAllAsync();
        await AssertCommandsAtProtocol10Async(content);
        old[1].Term();
        await old[1].ExitCodeAsync();
        await Eventually.TrueAsync("a view without node2", async () => (await Journal.ViewsAsync())[^1].Hosts.Length == 1);
        _cluster.Program = null;

        await AssertRefusedAsync();

        Assert.Contains(Advice, await DoctorAsync(1), StringComparison.Ordinal);
        await RaiseAndJoinAsync(content);
        await (content with { Socket = _cluster.SocketPath(1) }).AssertWholeAsync();
    }

    [NeedsFact(History, DisplayName = "A running cluster of protocol 10 without stores does the same, and no store is created or moved")]
    public async Task Refusal_without_stores()
    {
        var content = await LoadAsync(Release.TenthWithoutStores);
        _cluster.Settings.Clear();
        _cluster.Level = [];
        _cluster.Program = (await LastBuild.GetAsync()).Host;
        await _cluster.Start(0).ReadyAsync();
        _cluster.Program = null;

        await AssertRefusedAsync();
        await AssertRefusedAsync("checkpoint.store.directory=absent");

        Assert.False(Directory.Exists(Path.Combine(_cluster.DataDirectory(1), "absent")));
        await RaiseAndJoinAsync(content);
        Assert.Empty(await (content with { Socket = _cluster.SocketPath(1) }).NamesAsync());
        Assert.Single(Directory.GetDirectories(StoreSpecs.StoreOf(_cluster, 1), "unused-*"));
    }

    [NeedsFact(History, DisplayName = "A host that finds a running cluster of protocol 10 only after its check is refused all the same")]
    public async Task Lost_race()
    {
        await LoadAsync(Release.Sixth);
        _cluster.Program = (await LastBuild.GetAsync()).Host;
        var old = _cluster.Start(0);
        await old.LineAsync("its first view", line => line.Contains("adopted view", StringComparison.Ordinal));
        old.Pause();
        var views = await ViewNumbersAsync();
        _cluster.Program = null;
        var host = _cluster.Start(1);
        await host.LineAsync("that it has read its store", line => line.Contains("from the store in", StringComparison.Ordinal));

        old.Resume();

        Assert.Equal(HostExit.BadConfiguration, await host.ExitCodeAsync());
        Assert.Contains(host.Log, line => line.Contains("restarting inside this process: other hosts run", StringComparison.Ordinal));
        Assert.Contains(Advice, host.Tail(), StringComparison.Ordinal);
        Assert.Equal(views, await ViewNumbersAsync());
        Assert.Equal(1, FormatOfStore(1));
    }

    [NeedsFact(History, DisplayName = "The content outlasts the raise by a start and the way back to 0.10, and fencing numbers rise")]
    public async Task Way_back()
    {
        var content = await LoadAsync(Release.Sixth);
        var last = await LastBuild.GetAsync();
        List<(int Protocol, long Fencing)> runs = [];

        foreach (var program in (string?[])[null, last.Host, null])
        {
            _cluster.Program = program;
            var hosts = await _cluster.StartAllAsync();
            await content.AssertWholeAsync();
            await AssertCountsAsync(content, runs.Count);
            runs.Add((await content.ProtocolAsync(), await FencingAsync(content)));
            await KillAsync(hosts);
        }

        Assert.Equal([11, 11, 11], runs.Select(run => run.Protocol));
        Assert.Equal(runs.Select(run => run.Fencing).Distinct().Order(), runs.Select(run => run.Fencing));
        Assert.Single((await Journal.ViewsAsync()).Select(view => view.Cluster).Distinct());
    }

    [NeedsFact("strace", DisplayName = "Kills after the first view, and before, within and after a store's first commit, lose nothing")]
    public async Task Kills()
    {
        var content = await LoadAsync(Release.Sixth);
        var before = await Journal.ViewsAsync();

        var beforeCommit = await KillAtWriteAsync("content.db-wal", number: 1);
        var raised = await Journal.ViewsAsync();

        // Each page takes two writes, and SQLite writes one page before the commit.
        var withinCommit = await KillAtWriteAsync("content.db-wal", number: 4);
        var afterCommit = await KillAtWriteAsync("last-commit", number: 1);
        _cluster.Launcher = [];
        var hosts = await _cluster.StartAllAsync();

        Assert.Equal((7, 11), (before[^1].Protocol, raised[before.Count].Protocol));
        Assert.Equal((1, 1, 5), (beforeCommit, withinCommit, afterCommit));
        await content.AssertWholeAsync();
        Assert.DoesNotContain(hosts.SelectMany(host => host.Log), line => line.Contains(" ERROR ", StringComparison.Ordinal));
    }

    private static async Task KillAsync(IReadOnlyList<HostUnderTest> hosts)
    {
        foreach (var host in hosts.Where(host => !host.HasEnded))
            host.Kill();
        await Task.WhenAll(hosts.Select(host => host.ExitCodeAsync()));
    }

    private static async Task<long> FencingAsync(OldContent content)
    {
        await using var client = await content.ConnectAsync();
        return await client.RunAsActiveAsync("job", (fencing, _) => Task.FromResult(fencing));
    }

    /// <summary>Each run adds a section with the level fsync, and must find those of the runs before it.</summary>
    private static async Task AssertCountsAsync(OldContent content, int earlierRuns)
    {
        await content.JsonAsync("put", "sync-runs", $"{earlierRuns}", "--text", "written", "--retention", "forever");

        var shown = await content.JsonAsync("show", "sync-runs");
        Assert.Equal($"fsync {earlierRuns + 1}", OldExportTests.Values(shown, ["level", "NumSections"]));
    }

    private async Task AssertRefusedAsync(params string[] settings)
    {
        var (rows, files) = (await RowsAsync(), HashesOfStore(1));

        var refused = _cluster.Start(1, settings);

        Assert.Equal(HostExit.BadConfiguration, await refused.ExitCodeAsync());
        Assert.Contains(Advice, refused.Tail(), StringComparison.Ordinal);
        Assert.Equal(rows, await RowsAsync());
        Assert.Equal(files, HashesOfStore(1));
    }

    private async Task RaiseAndJoinAsync(OldContent content)
    {
        var raise = await content.JsonAsync("upgrade", "--force");
        await _cluster.Start(1).ReadyAsync();

        Assert.Equal("10 11", OldExportTests.Values(raise, ["previous", "protocol"]));
    }

    /// <summary>The running node1 goes on writing its own startup row and the events of its checkpoints, so those are left out.</summary>
    private async Task<List<string>> RowsAsync() =>
    [
        .. (await Journal.RowsAsync())
            .Where(row => !row.Id.EndsWith(_cluster.AddressOf(0), StringComparison.Ordinal))
            .Where(row => !row.Id.StartsWith("checkpoint-n", StringComparison.Ordinal))
            .Select(row => $"{row.Id} {row.Sequence} {row.IsDeleted} {Convert.ToHexString(row.Message)}"),
    ];

    private async Task AssertCommandsAtProtocol10Async(OldContent content)
    {
        var file = Path.Combine(_cluster.Directory, "backup.export");

        var exported = await content.JsonAsync("export", file, "safCkpt=sync");
        var import = await _cluster.CommandAsync(0, "import", file, "--as", "copy");

        Assert.Equal(10, await content.ProtocolAsync());
        Assert.NotEqual(0, exported.GetProperty("checkpoints")[0].GetProperty("sections").GetInt32());
        Assert.Equal(CliExit.Refused, import.ExitCode);
        Assert.Contains("checkpoint upgrade", import.Error, StringComparison.Ordinal);
        Assert.DoesNotContain((await content.JsonAsync("list")).EnumerateArray(), row => row.GetProperty("name").ValueEquals("copy"));
    }

    private async Task<OldContent> LoadAsync(string release)
    {
        _journal = await OldJournal.LoadAsync(release, _cluster.Directory);
        await Release.UnpackAsync(release, "sqlite-stores.tar.gz.base64", _cluster.Directory);
        _cluster.Settings.AddRange([OldContent.StoreSetting, "checkpoint.store.fsync=[\"sync-runs\"]"]);
        return new OldContent(release, "sqlite", _cluster.SocketPath(0));
    }

    /// <summary>Starts both hosts, of which strace kills the first that begins that write to a file of its store.</summary>
    /// <returns>The format that this store has afterwards.</returns>
    private async Task<int> KillAtWriteAsync(string file, int number)
    {
        List<HostUnderTest> hosts = [];
        foreach (var index in (int[])[0, 1])
        {
            var path = Path.Combine(StoreSpecs.StoreOf(_cluster, index), file);
            var injection = $"--inject=pwrite64:signal=KILL:when={number}";
            _cluster.Launcher = ["strace", "-D", "-f", "-o", "/dev/null", "--trace=pwrite64", injection, "-P", path];
            hosts.Add(_cluster.Start(index));
        }

        Assert.Equal(Killed, await await Task.WhenAny(hosts.Select(host => host.ExitCodeAsync())));
        var first = hosts.FindIndex(host => host.HasEnded);
        await KillAsync(hosts);
        return FormatOfStore(first);
    }

    /// <summary>It reads a copy, because SQLite would clean up what the kill has left.</summary>
    private int FormatOfStore(int index)
    {
        var copy = Directory.CreateDirectory(Path.Combine(_cluster.Directory, Path.GetRandomFileName())).FullName;
        foreach (var file in Directory.GetFiles(StoreSpecs.StoreOf(_cluster, index), "content.db*"))
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        using var store = new SqliteConnection($"Data Source={copy}/content.db;Pooling=false");
        store.Open();
        using var header = new SqliteCommand("SELECT value FROM content WHERE key = 0", store);
        return new WireReader((byte[])header.ExecuteScalar()!).U16();
    }

    private List<string> HashesOfStore(int index) =>
    [
        .. Directory.GetFiles(StoreSpecs.StoreOf(_cluster, index), "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(file => $"{file} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"),
    ];

    private async Task<List<long>> ViewNumbersAsync() => [.. (await Journal.ViewsAsync()).Select(view => view.Number)];

    private async Task<string> DoctorAsync(int index)
    {
        var file = Path.Combine(_cluster.Directory, "node.conf");
        await File.WriteAllLinesAsync(file, [$"include \"{FileHost.TodaysFiles}/node1.conf\"", .. _cluster.LinesOf(index)]);
        var program = HostUnderTest.Program(Path.Combine(_cluster.Directory, "checkpointd"));

        var run = await CliRun.OfAsync("doctor", file, "--json", "--host-program", program, "--socket", _cluster.SocketPath(index));

        Assert.Equal(CliExit.Refused, run.ExitCode);
        var findings = JsonSerializer.Deserialize<JsonElement>(run.Out).GetProperty("findings");
        return string.Join('\n', findings.EnumerateArray().Select(one => $"{one.GetProperty("what")}. {one.GetProperty("next")}"));
    }
}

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
/// Two processes take the stores and the journal of an earlier release from a protocol below 10 to today's. Hosts of 0.9 keep the
/// protocol that they find, so they stand for a cluster that has never been raised.
/// </summary>
[Collection(nameof(DeadHosts))]
[Trait("Category", "Long")]
public sealed class OldClusterSpecs : IAsyncLifetime
{
    private const int Killed = 128 + 9;

    private readonly HostCluster _cluster = HostCluster.Of(2);
    private OldJournal? _journal;

    private OldJournal Journal => _journal!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync()
    {
        _journal?.Dispose();
        return _cluster.DisposeAsync().AsTask();
    }

    [NeedsFact(History, DisplayName = "A running cluster of protocol 9 refuses a host, which changes nothing, until it is raised")]
    public Task Refusal() => AssertRefusalAsync(Release.Eighth, protocol: 9);

    [NeedsFact(History, DisplayName = "A running cluster of protocol 4 does the same")]
    [Trait("Category", "Release")]
    public Task Refusal_at_protocol_4() => AssertRefusalAsync(Release.Third, protocol: 4);

    [NeedsFact(History, DisplayName = "A host that finds a running cluster of protocol 7 only after its check is refused all the same")]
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
        Assert.Contains("node1 runs a cluster of host protocol 7", host.Tail(), StringComparison.Ordinal);
        Assert.Equal(views, await ViewNumbersAsync());
        Assert.Equal(1, FormatOfStore(1));
    }

    [NeedsFact(History, DisplayName = "The content outlasts the raise by a start and the way back to 0.9, and fencing numbers rise")]
    public async Task Way_back()
    {
        var content = await LoadAsync(Release.Sixth);
        var last = await LastBuild.GetAsync();
        List<(int Protocol, long Fencing)> runs = [];

        foreach (var program in (string?[])[last.Host, null, last.Host])
        {
            _cluster.Program = program;
            var hosts = await _cluster.StartAllAsync();
            await content.AssertWholeAsync();
            await AssertCountsAsync(content, runs.Count);
            runs.Add((await content.ProtocolAsync(), await FencingAsync(content)));
            await KillAsync(hosts);
        }

        Assert.Equal([7, 10, 10], runs.Select(run => run.Protocol));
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

        Assert.Equal((7, 10), (before[^1].Protocol, raised[before.Count].Protocol));
        Assert.Equal((1, 1, 4), (beforeCommit, withinCommit, afterCommit));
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

    private async Task AssertRefusalAsync(string release, int protocol)
    {
        var content = await LoadAsync(release);
        _cluster.Program = (await LastBuild.GetAsync()).Host;
        var old = await _cluster.StartAllAsync();
        await AssertCommandsBelowProtocol10Async(content, protocol);
        old[1].Term();
        await old[1].ExitCodeAsync();
        await Eventually.TrueAsync("a view without node2", async () => (await Journal.ViewsAsync())[^1].Hosts.Length == 1);
        var (views, files) = (await ViewNumbersAsync(), HashesOfStore(1));
        var advice = $"node1 runs a cluster of host protocol {protocol}, and this release needs 10. If all other hosts run 0.9, "
            + "run 'checkpoint upgrade --force' there. Otherwise stop all hosts, and install this release on each.";
        _cluster.Program = null;

        var refused = _cluster.Start(1);

        Assert.Equal(HostExit.BadConfiguration, await refused.ExitCodeAsync());
        Assert.Contains(advice, refused.Tail(), StringComparison.Ordinal);
        Assert.Contains(advice, await DoctorAsync(1), StringComparison.Ordinal);
        Assert.Equal(views, await ViewNumbersAsync());
        Assert.Equal(files, HashesOfStore(1));

        var raise = await content.JsonAsync("upgrade", "--force");
        await _cluster.Start(1).ReadyAsync();

        Assert.Equal($"{protocol} 10", OldExportTests.Values(raise, ["previous", "protocol"]));
        await (content with { Socket = _cluster.SocketPath(1) }).AssertWholeAsync();
    }

    private async Task AssertCommandsBelowProtocol10Async(OldContent content, int protocol)
    {
        var file = Path.Combine(_cluster.Directory, "backup.export");

        var exported = await content.JsonAsync("export", file, "safCkpt=sync");
        var import = await _cluster.CommandAsync(0, "import", file, "--as", "copy");

        Assert.Equal(protocol, await content.ProtocolAsync());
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
        .. Directory.GetFiles(StoreSpecs.StoreOf(_cluster, index)).Order(StringComparer.Ordinal)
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

using System.Text.Json.Nodes;
using Checkpoint.Actors.Mirror;
using Checkpoint.Cli;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Redis;
using static Checkpoint.Tests.Mirrors.TwoSites;

namespace Checkpoint.Tests.Mirrors;

[Trait("Category", "Long")]
public sealed class MirrorSpecs : IAsyncLifetime
{
    private readonly TwoSites _sites = new();

    private RedisCluster First => _sites.First;

    private RedisCluster Second => _sites.Second;

    public Task InitializeAsync() => _sites.StartAsync();

    public Task DisposeAsync() => _sites.DisposeAsync().AsTask();

    [Fact(DisplayName = "A planned promotion and the way back lose nothing, and fencing numbers rise")]
    public async Task There_and_back()
    {
        await LeadAsync(Second); // So the target's numbers begin below those of the first site.
        List<long> leaders = [await LeadAsync(First)];
        List<long> locks = [await CountAsync(First, expected: 1)];
        await First.RunAsync("put", "finished", "job", "done");
        await using (var program = await ConnectAsync(First.Hosts.SocketPath(0)))
        {
            var orders = await program.OpenOrCreateAsync("orders");
            Assert.Contains("programs have 1 of the mirrored checkpoints open", (await PromoteAsync(First, Second)).Error);
            Assert.Contains("mirrored cluster itself", (await PromoteAsync(First, First)).Error);
            await orders.SetAsync("last", "write"u8.ToArray());
        }

        Assert.Contains("nothing is lost", (await PromoteAsync(First, Second)).Out);
        Assert.Equal("write", await Second.RunAsync("get", "orders", "last"));
        var importers = await AskAsync<MirrorProtocol.KnownImporters>(First.Hosts.MirrorSocket, new MirrorProtocol.GetImporters());
        Assert.True((await WritesAsync("orders")).IsOnlyBy(importers.Sessions));
        await Second.RunAsync("unlink", "finished");
        leaders.Add(await LeadAsync(Second));
        locks.Add(await CountAsync(Second, expected: 2));
        Assert.Contains("promoted already", (await PromoteAsync(First, Second, "--replace")).Error);
        await UntilAsync("the alarm", async () => (await First.RunAsync("status")).Contains("alarm mirror mirror1: promoted, so another"));
        await Second.RunAsync("put", "late", "one", "new site");

        _sites.Mirror.Kill();
        Second.Hosts.StartMirror();
        await CaughtUpAsync(Second);
        Assert.Contains("add --replace", (await PromoteAsync(Second, First)).Error);
        Assert.Contains("nothing is lost", (await PromoteAsync(Second, First, "--replace")).Out);
        leaders.Add(await LeadAsync(First));
        locks.Add(await CountAsync(First, expected: 3));
        Assert.DoesNotContain("finished", await First.RunAsync("list"));
        await First.RunAsync("put", "finished", "job", "new");
        await First.RunAsync("put", "unused", "job", "new");
        Assert.Contains("alarm mirror mirror1: promoted, so it no longer follows", await First.RunAsync("status"));
        await First.RunAsync("drain", "mirror1");

        Assert.DoesNotContain("mirror mirror1:", await First.RunAsync("status"));
        Assert.All([leaders, locks], numbers => Assert.Equal(numbers.Distinct().Order(), numbers));
    }

    [Fact(DisplayName = "M7: the way back neither replaces nor deletes what the old site has created before it knew of a forced promotion")]
    public async Task Back_after_a_cut()
    {
        await First.RunAsync("put", "orders", "one", "saved");
        await _sites.LoseFirstSiteAsync();
        _sites.Mirror.Kill();
        await First.StartAsync(0, Store);
        await First.RunAsync("put", "late", "one", "old site");
        await First.RunAsync("put", "only", "one", "old site");
        await First.RunAsync("put", "empty", "one", "old site");
        await First.RunAsync("delete", "empty", "one");
        await Second.RunAsync("put", "empty", "one", "new site");
        await Second.RunAsync("put", "late", "one", "new site");
        First.Hosts.StartMirror();
        Second.Hosts.StartMirror();
        await UntilAsync("the alarm", async () => (await First.RunAsync("status")).Contains("alarm mirror mirror1: promoted, so another"));
        await CaughtUpAsync(Second);

        Assert.Contains("content of its own in late,", (await PromoteAsync(Second, First, "--replace")).Error);
        await First.RunAsync("unlink", "late");
        Assert.Contains("nothing is lost", (await PromoteAsync(Second, First, "--replace")).Out);

        Assert.Equal("old site", await First.RunAsync("get", "only", "one"));
    }

    [Fact(DisplayName = "M6: a promotion brings no name to a site that has moved it to a third cluster")]
    public async Task Third_site()
    {
        await First.RunAsync("put", "orders", "one", "stale");
        Second.Hosts.StartMirror();
        await CaughtUpAsync(Second);
        await using var mirror = await LinkAsync(Second.Hosts.MirrorSocket);
        await mirror.AskAsync<MirrorProtocol.MirrorStatus>(new MirrorProtocol.RecordMove(new(Guid.NewGuid(), null)), default);
        await CaughtUpAsync(First);

        Assert.Contains("has moved orders to another cluster", (await PromoteAsync(First, Second)).Error);
        await First.RunAsync("put", "orders", "one", "still here");
    }

    [Fact(DisplayName = "A mirror starts and answers without its cluster, and a repeated promotion replaces only its own writes")]
    public async Task Disaster()
    {
        await First.RunAsync("put", "orders", "one", "saved");
        await CaughtUpAsync(First);
        _sites.FirstHost.Kill();
        _sites.Mirror.Kill();
        First.Hosts.StartMirror();
        var drill = Path.Combine(First.Hosts.Directory, "drill.export");

        Assert.Equal("saved", (await AtMirrorAsync(First, "get", "orders", "one", "--stale")).Out);
        var export = await AtMirrorAsync(First, "export", drill);
        Assert.Contains("1 checkpoints with 1 sections", export.Out);
        Assert.Contains("this export lacks the writes after", export.Error);
        Assert.Contains("newer than the mirror's copy", (await AtMirrorAsync(First, "export", drill, "--replace")).Error);
        Assert.Contains("is a mirror", (await AtMirrorAsync(First, "unlink", "orders")).Error);
        Assert.Matches("not connected.*\n  next: .*checkpoint mirror promote --force", (await AtMirrorAsync(First, "doctor")).Out);
        Assert.Contains("add --force", (await PromoteAsync(First, Second)).Error);
        Assert.Contains("add --yes", (await PromoteAsync(First, Second, "--force")).Error);

        await Second.RunAsync("put", "orders", "one", "half");
        var begin = new MirrorProtocol.BeginPromotion(new(Guid.Empty, null), [(await WritesAsync("orders")).SoleWriter]);
        await AskAsync<MirrorProtocol.MirrorStatus>(First.Hosts.MirrorSocket, begin);
        Assert.Contains("any writes after", (await PromoteAsync(First, Second, "--force", "--yes")).Out);
        Assert.Equal("saved", await Second.RunAsync("get", "orders", "one"));
    }

    [Fact(DisplayName = "M3: a deletion during the mirror's absence is not exported, and exports of any age stay, also at their bound")]
    public async Task Kept_exports()
    {
        await First.RunAsync("put", "finished", "job", "done");
        await CaughtUpAsync(First);
        _sites.Mirror.Kill();
        await First.RunAsync("unlink", "finished");
        var folder = Path.Combine(Path.GetDirectoryName(First.Hosts.MirrorSocket)!, "mirror");
        var old = Path.Combine(folder, "kept-20200101-000000-000.export");
        await File.WriteAllTextAsync(old, "the last copy");
        File.SetLastWriteTimeUtc(old, TimeProvider.System.GetUtcNow().UtcDateTime.AddDays(-400));

        First.Hosts.StartMirror("checkpoint.mirror.kept-max=2MiB");
        await CaughtUpAsync(First);

        Assert.Equal([old], Directory.GetFiles(folder, "kept-*"));
        File.Copy(old, Path.Combine(folder, "kept-20200102-000000-000.export"));
        await UntilAsync("the alarm", async () => (await First.RunAsync("status")).Contains("its exports have reached their bound"));
        await CaughtUpAsync(First);
        Assert.Equal(2, Directory.GetFiles(folder, "kept-*").Length);
    }

    [Fact(DisplayName = "M3: after a cluster has lost its store, and then its journal too, the mirror still has the content")]
    public async Task Lost_content()
    {
        await First.RunAsync("put", "orders", "one", "before");
        await CaughtUpAsync(First);
        var backup = Path.Combine(First.Hosts.Directory, "backup.export");
        Assert.Equal(ExitCode.Ok, (await AtMirrorAsync(First, "export", backup)).ExitCode);
        _sites.FirstHost.Kill();
        Directory.Delete(Path.Combine(First.Hosts.DataDirectory(0), "store"), recursive: true);
        var starting = First.StartAsync(0, Store);
        await UntilAsync("force", async () => (await CliRun.OfAsync("force", "node1", "--yes", "--socket", First.Hosts.SocketPath(0))).ExitCode == 0);
        var empty = await starting;
        await First.RunAsync("put", "later", "one", "after");
        await CaughtUpAsync(First);

        var kept = JsonNode.Parse((await AtMirrorAsync(First, "status", "--json")).Out)!["keptFiles"]!.AsArray();
        await Second.RunAsync("import", (string)Assert.Single(kept)!);
        Assert.Equal("before", await Second.RunAsync("get", "orders", "one"));
        Assert.Equal(ExitCode.NotServing, (await AtMirrorAsync(First, "status")).ExitCode);
        await UntilAsync("the alarm", async () => (await First.RunAsync("status")).Contains("alarm mirror mirror1: it keeps an export"));
        Assert.Contains((string)kept[0]!, await First.RunAsync("status"));
        await AssertExportsShowLossAsync(backup, (string)kept[0]!);
        File.Move((string)kept[0]!, Path.Combine(First.Hosts.Directory, "safe.export"));
        Assert.Equal(ExitCode.Ok, (await AtMirrorAsync(First, "export", $"{backup}.3")).ExitCode);
        Assert.Equal(ExitCode.Ok, (await AtMirrorAsync(First, "status")).ExitCode);

        empty.Kill();
        await First.StartAsync(0, Store, "checkpoint.store.directory=new", $"checkpoint.journal.file={First.Hosts.Directory}/new.db");
        await UntilAsync("the alarm", async () => (await First.RunAsync("status")).Contains("alarm mirror mirror1: it keeps the copy of another"));
        Assert.Equal(ExitCode.NotServing, (await AtMirrorAsync(First, "status")).ExitCode);
        Assert.Equal("after", (await AtMirrorAsync(First, "get", "later", "one", "--stale")).Out);
    }

    [Fact(DisplayName = "A host refuses a second mirror, an older one, a small one and a malformed one, and goes on sending")]
    public async Task Refusals()
    {
        var join = new MirrorProtocol.JoinMirror("other", Guid.NewGuid(), Guid.Empty, HostProtocol.Version, 1, "127.0.0.1", new ulong[PartKey.Buckets]);
        await CountAsync(Second, expected: 1);

        Assert.Contains("sends to the mirror mirror1", await RefusalAsync(First, join));
        Assert.Contains("upgrade the mirror", await RefusalAsync(First, join with { Protocol = 8 }));
        Assert.Contains("a host name", await RefusalAsync(First, join with { ReachedAs = "\"${x}" }));
        Assert.Contains("memory-max", await RefusalAsync(Second, join));
        await CaughtUpAsync(First);
    }

    private static async Task<T> AskAsync<T>(string socket, MirrorProtocol.MirrorCommand command)
        where T : MirrorProtocol.MirrorResult
    {
        await using var client = await ConnectAsync(socket);
        return await client.Calls.CallAsync<T>(command, default);
    }

    /// <summary>A timer reads the mirror through its socket, or from a copy of its folder.</summary>
    private async Task AssertExportsShowLossAsync(string backup, string kept)
    {
        var copy = Directory.CreateDirectory(Path.Combine(First.Hosts.Directory, "copy")).FullName;
        _sites.Mirror.Kill();
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(kept)!))
            File.Copy(file, Path.Combine(copy, Path.GetFileName(file)));
        First.Hosts.StartMirror();
        await CaughtUpAsync(First);
        var program = HostUnderTest.Program(Path.Combine(First.Hosts.Directory, "checkpointd"));

        CliRun[] runs =
        [
            await AtMirrorAsync(First, "export", $"{backup}.1"),
            await CliRun.OfAsync("export", $"{backup}.2", "--store", copy, "--host-program", program),
        ];

        Assert.All(runs, run => Assert.Equal(ExitCode.Refused, run.ExitCode));
        Assert.All(runs, run => Assert.Contains(Path.GetFileName(kept), run.Error));
        Assert.True(File.Exists($"{backup}.1") && File.Exists($"{backup}.2"));
        Assert.Contains("has what the new export lacks: orders", (await AtMirrorAsync(First, "export", backup, "--replace")).Error);
    }

    private async Task<WriteHistory> WritesAsync(string name) =>
        (await AskAsync<MirrorProtocol.CheckpointWrites>(Second.Hosts.SocketPath(0), new MirrorProtocol.GetWrites(name))).History;

    private static async Task<string> RefusalAsync(RedisCluster cluster, MirrorProtocol.JoinMirror join)
    {
        await using var client = await ConnectAsync(cluster.Hosts.SocketPath(0));
        return (await client.Calls.TryCallAsync(join, default)).Reason!;
    }

    private static async Task<long> LeadAsync(RedisCluster cluster)
    {
        await using var client = await ConnectAsync(cluster.Hosts.SocketPath(0));
        var fencing = new TaskCompletionSource<long>();
        await client.RunAsActiveAsync("job", (number, _) => Task.FromResult(fencing.TrySetResult(number)), default);
        return await fencing.Task;
    }

    /// <returns>The fencing number of a new lock.</returns>
    private static async Task<long> CountAsync(RedisCluster cluster, int expected)
    {
        using var client = await cluster.ConnectAsync();
        await client.SayAsync("DEL lock; SET lock me NX");
        Assert.Equal(expected, (await client.CallAsync("INCR", "count")).Number);
        return (await client.CallAsync("CHECKPOINT.FENCE", "lock")).Number;
    }
}

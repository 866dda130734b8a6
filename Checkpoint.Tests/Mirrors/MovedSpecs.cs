using Checkpoint.Cli;
using Checkpoint.Cli.Mirrors;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Redis;
using Checkpoint.Tests.Tidy;
using static Checkpoint.Tests.Mirrors.TwoSites;

namespace Checkpoint.Tests.Mirrors;

/// <summary>After a promotion, only one site takes writes.</summary>
[Trait("Category", "Long")]
public sealed class MovedSpecs : IAsyncLifetime
{
    private const string Cause = "moved to another site: the mirror mirror1 was promoted";

    private readonly TwoSites _sites = new();

    private RedisCluster First => _sites.First;

    private RedisCluster Second => _sites.Second;

    private string MirrorFolder => Path.Combine(Path.GetDirectoryName(First.Hosts.MirrorSocket)!, "mirror");

    public Task InitializeAsync() => _sites.StartAsync();

    public Task DisposeAsync() => _sites.DisposeAsync().AsTask();

    [Fact(DisplayName = "M6: the old site refuses each kind of client, also after a restart with an earlier mirror, until it forgets that")]
    public async Task Planned()
    {
        await First.RunAsync("put", "seats", "1", "free");
        await First.RunAsync("put", "spare", "1", "free");
        await RunCounterAsync(stopsItself: true);
        using (var redis = await First.ConnectAsync())
            await redis.SayAsync("SET seat free");

        Assert.Contains("nothing is lost", (await PromoteAsync(First, Second)).Out);

        await Second.RunAsync("put", "seats", "1", "sold");
        await AssertRefusedAsync();
        var counter = await RunCounterAsync(stopsItself: false);
        Assert.Equal((int)AisStatus.Access, counter.ExitCode);
        Assert.Contains(Cause, counter.Error);
        var file = Path.Combine(First.Hosts.Directory, "old.export");
        await First.RunAsync("export", file);
        var import = await CliRun.OfAsync("import", file, "--replace", "--socket", First.Hosts.SocketPath(0), "--timeout", "60s");
        Assert.Equal("free", await First.RunAsync("get", "seats", "1"));
        Assert.Equal(ExitCode.Of(AisStatus.Access), import.ExitCode);
        Assert.Matches("moved to another site: .*seats.*; nothing was changed", import.Error);
        await First.RunAsync("unlink", "spare");

        _sites.Mirror.Kill();
        _sites.FirstHost.Kill();
        Array.ForEach(Directory.GetFiles(MirrorFolder, "promot*"), File.Delete);
        await First.StartAsync(0, Store);
        await AssertRefusedAsync();
        var earlier = First.Hosts.StartMirror();
        await UntilAsync("its report", async () => (await First.RunAsync("status")).Contains("mirror1: its promotion has moved"));
        await AssertRefusedAsync();

        earlier.Kill();
        Assert.Contains("take writes to its moved checkpoints again", await First.RunAsync("mirror", "forget", "mirror1"));
        await First.RunAsync("put", "seats", "1", "sold");
        Assert.DoesNotContain("mirror mirror1:", await First.RunAsync("status"));
    }

    [Fact(DisplayName = "M6: an old site that returns after a forced promotion refuses writes to the named checkpoints once it knows")]
    public async Task Forced()
    {
        await First.RunAsync("put", "seats", "1", "free");
        await First.RunAsync("put", "staying", "1", "free");
        await using var program = await ConnectAsync(First.Hosts.SocketPath(0));
        var brief = await program.OpenOrCreateAsync("brief", new() { Retention = TimeSpan.Zero });
        await brief.SetAsync("1", "held"u8.ToArray());
        await CaughtUpAsync(First);
        _sites.FirstHost.Kill();
        var promotion = await PromoteAsync(First, Second, "seats*", "brief", "--force", "--yes", "--retention", "0s");
        Assert.True(promotion.ExitCode == ExitCode.Ok, promotion.Error);
        _sites.Mirror.Kill();
        await First.StartAsync(0, Store);

        First.Hosts.StartMirror();
        await UntilAsync("the alarm", async () => (await First.RunAsync("status")).Contains("alarm mirror mirror1: promoted"));

        Assert.Contains(Cause, (await PutAsync()).Error);
        await First.RunAsync("put", "staying", "1", "sold");
        await First.RunAsync("put", "new", "1", "not selected");
        Assert.Contains(Cause, (await PutAsync("seats-new")).Error);
        var file = Path.Combine(First.Hosts.Directory, "old.export");
        await First.RunAsync("export", file);
        await First.RunAsync("import", file, "staying", "--replace");
        Assert.Equal("held", await Second.RunAsync("get", "brief", "1"));
    }

    [Fact(DisplayName = "A planned promotion that is interrupted before it stops the mirror lets the first site take writes again")]
    public async Task Abandoned()
    {
        await First.RunAsync("put", "seats", "1", "free");
        await using var mirror = await LinkAsync(First.Hosts.MirrorSocket);
        var source = new PromotionSource(mirror, new(Guid.NewGuid(), null), TimeProvider.System, _ => { });

        await source.StopWritesAsync(await mirror.AskAsync<MirrorProtocol.MirrorStatus>(new MirrorProtocol.GetMirrors(), default), default);
        Assert.Contains(Cause, (await PutAsync()).Error);
        await source.AbandonAsync();

        Assert.Equal(ExitCode.Ok, (await PutAsync()).ExitCode);
    }

    private Task<CliRun> PutAsync(string name = "seats") =>
        CliRun.OfAsync("put", name, "1", "sold", "--socket", First.Hosts.SocketPath(0), "--timeout", "60s");

    private async Task AssertRefusedAsync()
    {
        var put = await PutAsync();
        Assert.Contains(Cause, put.Error);
        Assert.Equal(ExitCode.Of(AisStatus.Access), put.ExitCode);
        Assert.Equal("free", await First.RunAsync("get", "seats", "1"));

        await using var program = await ConnectAsync(First.Hosts.SocketPath(0));
        var seats = await program.OpenAsync("seats");
        var refusal = await Assert.ThrowsAsync<CheckpointException>(async () => await seats.DeleteSectionAsync("1"));
        Assert.Equal(AisStatus.Access, refusal.Status);
        Assert.Contains(Cause, refusal.Message);

        using var redis = await First.ConnectAsync();
        var replies = await redis.PipelineAsync(["SET", "seat", "sold"], ["GET", "seat"], ["SELECT", "1"], ["SET", "new", "1"]);
        Assert.Contains($"READONLY {Cause}", $"{replies[0]}");
        Assert.Equal("free", replies[1].Text);
        Assert.Contains($"READONLY {Cause}", $"{replies[3]}");
        Assert.Contains(Cause, (await PutAsync("unused")).Error);
        Assert.DoesNotContain("unused", await First.RunAsync("list"));
    }

    /// <summary>The program writes until a call fails, and exits with its code.</summary>
    private async Task<NativeRun> RunCounterAsync(bool stopsItself)
    {
        var program = Path.Combine(First.Hosts.Directory, "counter");
        if (!File.Exists(program))
            await NativeBuild.CompileAsync(program, Repository.PathOf("tools/Checkpoint.Trials/Mirrors/counter.c"), "-lSaCkpt");
        var script = stopsItself ? "env --default-signal=PIPE \"$0\" | head -n 1" : "exec \"$0\"";
        return await NativeRun.OfAsync(
            "/bin/sh", ["-c", script, program], First.Hosts.SocketPath(0), HostUnderTest.Patience, ("CHECKPOINT_DEBUG", "1"));
    }
}

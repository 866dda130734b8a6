using Checkpoint.Cli;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Redis;
using static Checkpoint.Tests.Mirrors.TwoSites;

namespace Checkpoint.Tests.Mirrors;

/// <summary>A promotion checks before it stops the mirror, and its result is true.</summary>
[Trait("Category", "Long")]
public sealed class PromotionSpecs : IAsyncLifetime
{
    private readonly TwoSites _sites = new();

    private RedisCluster First => _sites.First;

    private RedisCluster Second => _sites.Second;

    public Task InitializeAsync() => _sites.StartAsync();

    public Task DisposeAsync() => _sites.DisposeAsync().AsTask();

    [Fact(DisplayName = "A planned promotion fails if a program has written at the first site after the last round")]
    public async Task Late_write()
    {
        await First.RunAsync("put", "orders", "one", "early");
        using var error = new LineHook("importing", () => First.RunAsync("put", "orders", "two", "late"));

        var run = await CliRun.OfAsync(Promotion(First, Second), "", default, error: error);

        Assert.Contains("any writes after", run.Out);
        Assert.Contains("programs have used the first site during the promotion", run.Error);
        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.Equal("early", await Second.RunAsync("get", "orders", "one"));
    }

    [Fact(DisplayName = "Keys that expire during a planned promotion are no loss, and checkpoints with the level memory are named")]
    public async Task Left_behind()
    {
        _sites.FirstHost.Kill();
        await First.StartAsync(0, Store, "checkpoint.store.memory=[\"volatile\"]");
        await First.RunAsync("put", "volatile", "one", "unsaved");
        using (var client = await First.ConnectAsync())
            await client.PipelineAsync([.. Enumerable.Range(1, 600).Select(key => new[] { "SET", $"{key}", "v", "PX", $"{50 * key}" })]);

        var run = await PromoteAsync(First, Second);

        Assert.Contains("no mirrored write is lost", run.Out);
        Assert.Contains("1 checkpoints have the level memory, and stay at the first site", run.Error);
        Assert.Equal(ExitCode.Ok, run.ExitCode);
    }

    [Fact(DisplayName = "A promotion that cannot keep its backup leaves the mirror following, and an interrupted one keeps its earlier backup")]
    public async Task Backup()
    {
        await First.RunAsync("put", "orders", "one", "first");
        await Second.RunAsync("put", "orders", "one", "second");
        await CaughtUpAsync(First);
        var backup = Path.Combine(Second.Hosts.Directory, "old.export");
        await File.WriteAllTextAsync(backup, "earlier");

        Assert.Contains("exists", (await ReplaceAsync(backup)).Error);
        Assert.Contains("cannot be written", (await ReplaceAsync($"{backup}/below")).Error);
        Assert.Contains("following", (await AtMirrorAsync(First, "status", "--json")).Out);

        await using var mirror = await CheckpointClient.ConnectAsync(
            new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = First.Hosts.MirrorSocket });
        await mirror.Calls.CallAsync<MirrorProtocol.MirrorStatus>(new MirrorProtocol.RecordPromotion(IsDone: false), default);
        Assert.Contains($"what was there before is in {backup}.2", (await ReplaceAsync(backup)).Error);
        Assert.Equal("earlier", await File.ReadAllTextAsync(backup));
        Assert.Equal("first", await Second.RunAsync("get", "orders", "one"));

        Task<CliRun> ReplaceAsync(string file) => CliRun.OfAsync([.. Promotion(First, Second), "--replace", "--backup", file]);
    }

    [Fact(DisplayName = "A target is refused beforehand if the copy's bytes would fit, but not what its hosts count for them")]
    public async Task Small_target()
    {
        await using var small = new RedisCluster(1);
        await small.StartAsync(0, "checkpoint.replication.memory-max=32MiB");
        using (var client = await First.ConnectAsync())
            await client.PipelineAsync([.. Enumerable.Range(0, 25_000).Select(key => new[] { "SET", $"{key}", new('v', 1000) })]);
        await CaughtUpAsync(First);

        var run = await PromoteAsync(First, small);

        Assert.Contains("the target has room for", run.Error);
        Assert.Contains("following", (await AtMirrorAsync(First, "status", "--json")).Out);
    }

    /// <summary>Holds the command up at the line that has the text, until the action has ended.</summary>
    private sealed class LineHook(string text, Func<Task> action) : StringWriter
    {
        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            if (value?.Contains(text, StringComparison.Ordinal) == true)
                Task.Run(action).GetAwaiter().GetResult();
        }
    }
}

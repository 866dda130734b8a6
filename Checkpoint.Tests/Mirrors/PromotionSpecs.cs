using Checkpoint.Cli;
using Checkpoint.Cli.Mirrors;
using Checkpoint.Client;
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

    [Fact(DisplayName = "M6: after the last round of a planned promotion, the first site takes no write to a new checkpoint")]
    public async Task Late_write()
    {
        await First.RunAsync("put", "orders", "one", "early");
        CliRun? late = null;
        string[] put = ["put", "invoices", "two", "late", "--socket", First.Hosts.SocketPath(0), "--timeout", "60s"];
        using var error = new LineHook("importing", async () => late = await CliRun.OfAsync(put));

        var run = await CliRun.OfAsync(Promotion(First, Second), "", default, error: error);

        Assert.Contains("moved to another site", late!.Error);
        Assert.Contains("nothing is lost", run.Out);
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
        await First.RunAsync("put", "volatile", "one", "not moved");
    }

    [Fact(DisplayName = "A promotion that cannot keep its backup leaves the mirror following, and an interrupted one keeps its earlier backup")]
    public async Task Backup()
    {
        await Second.RunAsync("put", "orders", "one", "second");
        await First.RunAsync("put", "orders", "one", "first");
        await CaughtUpAsync(First);
        var backup = Path.Combine(Second.Hosts.Directory, "old.export");
        await File.WriteAllTextAsync(backup, "earlier");

        Assert.Contains("exists", (await ReplaceAsync(backup)).Error);
        Assert.Contains("cannot be written", (await ReplaceAsync($"{backup}/below")).Error);
        Assert.Contains("following", (await AtMirrorAsync(First, "status", "--json")).Out);

        File.Delete(backup);
        await InterruptAsync("--replace", "--backup", backup);
        var earlier = await File.ReadAllBytesAsync(backup);
        Assert.Contains($"what was there before is in {backup}.2", (await ReplaceAsync(backup)).Error);
        Assert.Equal(earlier, await File.ReadAllBytesAsync(backup));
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

    [Fact(DisplayName = "A second promotion beside a running one changes nothing")]
    public async Task Twice_at_once()
    {
        await First.RunAsync("put", "orders", "one", "saved");
        CliRun? second = null;
        using var error = new LineHook("importing", async () => second = await PromoteAsync(First, Second));

        var first = await CliRun.OfAsync(Promotion(First, Second), "", default, error: error);

        Assert.Contains("another command is promoting", second!.Error);
        Assert.Equal((ExitCode.Ok, ExitCode.Refused), (first.ExitCode, second.ExitCode));
        Assert.Equal("saved", await Second.RunAsync("get", "orders", "one"));
    }

    [Fact(DisplayName = "A repeated planned promotion refuses after a later write at the first site, and its advice loses nothing")]
    public async Task Repeated_after_a_write()
    {
        await First.RunAsync("put", "orders", "one", "early");
        await InterruptAsync();
        await using (var link = await LinkAsync(First.Hosts.SocketPath(0)))
            await SiteMoves.ReleaseAsync(link, (await SiteMoves.ReadAsync(link, default)).Records[0].Peer, [new("invoices")], default);
        await First.RunAsync("put", "invoices", "two", "late");

        var run = await PromoteAsync(First, Second);

        Assert.Contains("programs have written at the first site since", run.Error);
        Assert.Equal(ExitCode.Refused, run.ExitCode);
        var file = Path.Combine(First.Hosts.Directory, "all.export");
        await First.RunAsync("export", file);
        await Second.RunAsync("import", file, "--replace");
        Assert.Equal("late", await Second.RunAsync("get", "invoices", "two"));
    }

    [Fact(DisplayName = "M7: a queue that the target has emptied is replaced only on request, and not by a repeat after further writes")]
    public async Task Emptied_queue()
    {
        using (var client = await First.ConnectAsync())
            await client.SayAsync("RPUSH jobs done");
        await First.RunAsync("put", "tasks", "one", "done");
        await WorkOffAsync();
        await CaughtUpAsync(First);

        Assert.Contains("content of its own in tasks", (await PromoteAsync(First, Second)).Error);
        Assert.Contains("add --replace", (await PromoteAsync(First, Second, "*")).Error);
        string[] options = ["*", "--replace", "--backup", Path.Combine(Second.Hosts.Directory, "old.export")];
        await InterruptAsync(options);
        await WorkOffAsync();
        var repeated = await CliRun.OfAsync([.. Promotion(First, Second), .. options]);

        Assert.Contains("programs may have written tasks at the target since the interrupted attempt", repeated.Error);
        Assert.Equal(ExitCode.Refused, repeated.ExitCode);
        Assert.Equal(ExitCode.Ok, (await PromoteAsync(First, Second, "zero")).ExitCode);

        async Task WorkOffAsync()
        {
            await using var worker = await ConnectAsync(Second.Hosts.SocketPath(0));
            await using var tasks = await worker.OpenOrCreateAsync("tasks");
            await tasks.SetAsync("one", "taken"u8.ToArray());
            await tasks.DeleteSectionAsync("one");
        }
    }

    [Fact(DisplayName = "A target with too low a checkpoints-max is refused while the mirror still follows")]
    public async Task Few_checkpoints()
    {
        _sites.SecondHost.Kill();
        await Second.StartAsync(0, Store, "checkpoint.replication.checkpoints-max=4");
        foreach (var number in Enumerable.Range(0, 6))
            await First.RunAsync("put", $"c{number}", "one", "saved");
        await CaughtUpAsync(First);

        var run = await PromoteAsync(First, Second);

        Assert.Contains("raise checkpoint.replication.checkpoints-max", run.Error);
        Assert.Contains("following", (await AtMirrorAsync(First, "status", "--json")).Out);
    }

    [Fact(DisplayName = "A planned promotion refuses a target whose clock is hours ahead, because sections would expire there")]
    public async Task Clock_ahead()
    {
        _sites.SecondHost.Kill();
        await Second.StartAsync(0, Store, "checkpoint.faults.enabled=on");
        await Second.RunAsync("fault", "clock-offset", "28800000");

        Assert.Contains("ahead of the first site's", (await PromoteAsync(First, Second)).Error);
        Assert.Contains("following", (await AtMirrorAsync(First, "status", "--json")).Out);
    }

    [Fact(DisplayName = "A stale copy never replaces the target's own checkpoint, unless it is named")]
    public async Task Two_ways()
    {
        await First.RunAsync("put", "theirs", "one", "stale");
        await Second.RunAsync("put", "theirs", "one", "current");
        await First.RunAsync("put", "ours", "one", "saved");
        await CaughtUpAsync(First);
        _sites.FirstHost.Kill();

        var all = await PromoteAsync(First, Second, "--force", "--yes", "--replace");
        var named = await PromoteAsync(First, Second, "ours", "--force", "--yes");

        Assert.Contains("content of its own in theirs", all.Error);
        Assert.Equal((ExitCode.Refused, ExitCode.Ok), (all.ExitCode, named.ExitCode));
        Assert.Equal("current", await Second.RunAsync("get", "theirs", "one"));
        Assert.Equal("saved", await Second.RunAsync("get", "ours", "one"));
    }

    [Fact(DisplayName = "A planned promotion of some names leaves the others in use, and closes an idle Redis database with a retention")]
    public async Task Some_names()
    {
        using (var client = await First.ConnectAsync())
            Assert.Contains("OK", await client.SayAsync("SET key saved"));
        await First.RunAsync("retention", "zero", "1h");
        await CaughtUpAsync(First);
        await using var program = await ConnectAsync(First.Hosts.SocketPath(0));
        var staying = await program.OpenOrCreateAsync("staying");
        using var error = new LineHook("importing", async () => await staying.SetAsync("late", "write"u8.ToArray()));

        var run = await CliRun.OfAsync([.. Promotion(First, Second), "zero"], "", default, error: error);

        Assert.True(run.ExitCode == ExitCode.Ok, run.Error);
        Assert.DoesNotContain("staying", await Second.RunAsync("list"));
        using var moved = await Second.ConnectAsync();
        Assert.Contains("saved", await moved.SayAsync("GET key"));
    }

    [Theory(DisplayName = "A full cluster is promoted into an empty one with the same settings")]
    [InlineData(100)]
    [InlineData(10_000)]
    [Trait("Category", "Release")]
    public async Task Full_cluster(int valueBytes)
    {
        const string Small = "checkpoint.replication.memory-max=32MiB";
        _sites.FirstHost.Kill();
        _sites.SecondHost.Kill();
        await Task.WhenAll(First.StartAsync(0, Store, Small), Second.StartAsync(0, Store, Small));
        var keys = await FillAsync(valueBytes);
        await CaughtUpAsync(First);

        var run = await PromoteAsync(First, Second);

        Assert.True(run.ExitCode == ExitCode.Ok, run.Error);
        using var client = await Second.ConnectAsync();
        Assert.Equal(keys, (await client.CallAsync("DBSIZE")).Number);
    }

    /// <returns>The number of keys when the first site takes no further one.</returns>
    private async Task<long> FillAsync(int valueBytes)
    {
        using var client = await First.ConnectAsync();
        var value = new string('v', valueBytes);
        var next = 0;
        foreach (var batch in (int[])[500, 20, 1])
        {
            for (var isFull = false; !isFull; next += batch)
            {
                var replies = await client.PipelineAsync(
                    [.. Enumerable.Range(next, batch).Select(key => new[] { "SET", $"{key}", value })]);
                isFull = replies.Any(reply => $"{reply}".Contains("OOM", StringComparison.Ordinal));
            }
        }

        return (await client.CallAsync("DBSIZE")).Number;
    }

    /// <summary>Ends a planned promotion after it has stopped the mirror.</summary>
    private async Task InterruptAsync(params string[] options)
    {
        using var interruption = new CancellationTokenSource();
        using var error = new LineHook("importing", interruption.CancelAsync);
        await CliRun.OfAsync([.. Promotion(First, Second), .. options], "", interruption.Token, error: error);
        Assert.Contains("promoting", (await AtMirrorAsync(First, "status", "--json")).Out);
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

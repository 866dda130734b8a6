using Checkpoint.Tests.Cluster;

namespace Checkpoint.Tests.Redis;

/// <summary>Commands on all keys see or delete each write of another client whole.</summary>
public sealed class RedisWholeDatabaseTests() : ConnectedRedisTests(2)
{
    private const string DeleteListed = "for _, key in ipairs(redis.call('keys', '*')) do redis.call('del', key) end";

    private const string DeleteScanned = """
        local cursor = '0'
        repeat
          local page = redis.call('scan', cursor)
          cursor = page[1]
          for _, key in ipairs(page[2]) do redis.call('del', key) end
        until cursor == '0'
        """;

    [Theory(DisplayName = "An MSET that overtakes the commit of a flush is deleted whole")]
    [InlineData("FLUSHDB")]
    [InlineData("FLUSHALL")]
    [InlineData(DeleteListed)]
    [InlineData(DeleteScanned)]
    public async Task Flush(string command)
    {
        using var writer = await Cluster.ConnectAsync(1);
        await FillAsync(3000);
        var hash = (await Client.CallAsync("SCRIPT", "LOAD", command.Contains(' ') ? command : "return")).Text;
        var release = await Cluster.HoldCommitAsync(Client, command.Contains(' ') ? $"EVALSHA {hash} 0" : command);

        await writer.CallAsync(["MSET", .. Enumerable.Range(0, 100).SelectMany(number => new[] { $"new{number}", "1" })]);
        release.SetResult();

        Assert.NotEqual('-', (await Client.ReadAsync()).Kind);
        Assert.Equal(":0", await Client.SayAsync("DBSIZE"));
    }

    [Fact(DisplayName = "A transaction that stores what KEYS has found runs again if one of those keys is deleted before its commit")]
    public async Task Listed_key_deleted()
    {
        using var writer = await Cluster.ConnectAsync(1);
        await Client.SayAsync("SET a 1; MULTI; KEYS a*; SET b 1");
        var release = await Cluster.HoldCommitAsync(Client, "EXEC");

        await writer.SayAsync("DEL a");
        release.SetResult();

        Assert.Equal("*[*[], +OK]", await Client.ReadAsync(1));
    }

    [Theory(DisplayName = "KEYS sees one state, although keys are added before each of its calls to the host")]
    [InlineData("KEYS *")]
    [InlineData("MULTI; KEYS *; EXEC")]
    [InlineData("EVAL return(redis.call('keys','*')) 0")]
    public async Task Keys(string commands)
    {
        const int Group = 100;
        await FillAsync(3000);
        var added = 0;
        Host.OnAsk = () =>
        {
            for (var count = 0; count < Group && added < 20 * Group; count++)
                Cluster.Content["zero"].Put($"new{added++}", "1"u8.ToArray());
        };

        var names = (await Client.SayAsync(commands)).Split("$new").Skip(1).Select(name => int.Parse(name.Split(',', ']')[0])).ToList();

        Assert.NotEmpty(names);
        Assert.Equal(Enumerable.Range(0, names.Count), names.Order());
        Assert.Equal(0, names.Count % Group);
    }

    [Fact(DisplayName = "KEYS and the reads beside it in a transaction see the same state")]
    public async Task Keys_and_reads()
    {
        await Client.SayAsync("SET a 1");
        var added = 0;
        Host.OnClockRead = () => Cluster.Content["zero"].Put($"n{Interlocked.Increment(ref added)}", "1"u8.ToArray());
        var names = string.Join(' ', Enumerable.Range(1, 200).Select(number => $"n{number}"));

        var replies = await Client.PipelineAsync(["MULTI"], ["KEYS", "n*"], $"EXISTS {names}".Split(' '), ["EXEC"]);

        Assert.Equal(replies[^1].Items![0].Items!.Count, replies[^1].Items![1].Number);
    }

    [Fact(DisplayName = "KEYS in a pipeline sees the writes before it, and not those behind it")]
    public async Task Pipelined() =>
        Assert.Equal("+OK; *[$a]; :1; +OK; *[$b]; :1", await Client.SayAsync("SET a 1; KEYS *; DEL a; SET b 1; KEYS *; DEL b"));

    [Fact(DisplayName = "KEYS leaves out a key whose time has come, although the primary has not deleted it yet")]
    public async Task Overdue()
    {
        await Client.SayAsync("SET gone 1 PX 100; SET kept 1");
        await Cluster.AdvanceAsync(TimeSpan.FromMilliseconds(200));

        Assert.Equal("*[$kept]", await Client.SayAsync("KEYS *"));
    }

    [Fact(DisplayName = "A host that cannot read its replica refuses KEYS")]
    public async Task Quarantined()
    {
        await Client.SayAsync("SET a 1");
        Host.IsQuarantined = true;

        Assert.StartsWith("-TRYAGAIN", await Client.SayAsync("KEYS *"));
    }

    [Fact(DisplayName = "A flush of more keys than a transaction may name is one commit, and leaves none")]
    [Trait("Category", "Long")]
    public async Task Large_flush()
    {
        await FillAsync(270_000);
        var commits = Host.Commits.Count;

        Assert.Equal("+OK; :0", await Client.SayAsync("FLUSHDB; DBSIZE"));
        Assert.Equal(commits + 1, Host.Commits.Count);
    }

    [Fact(DisplayName = "A flush deletes the writes before it in the queue, and not those behind it")]
    public async Task Queued_flush()
    {
        using var earlier = await Cluster.ConnectAsync();
        using var flusher = await Cluster.ConnectAsync();
        using var later = await Cluster.ConnectAsync();
        var release = await Cluster.HoldCommitAsync(Client, "SET a 1");
        await Cluster.SendUnansweredAsync(earlier, "INCR a");
        await Cluster.SendUnansweredAsync(flusher, "FLUSHDB");
        await Eventually.TrueAsync(
            "the flush", () => Task.FromResult(Host.Notices.Any(notice => notice.Contains("FLUSHDB", StringComparison.Ordinal))));
        await Cluster.SendUnansweredAsync(later, "INCR a");

        release.SetResult();

        Assert.Equal("+PONG; +OK", await flusher.ReadAsync(2));
        Assert.Matches(@"; :(1 \$1|3 \$\(nil\))$", $"{await later.ReadAsync(2)} {await later.SayAsync("GET a")}");
    }

    private async Task FillAsync(int count)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(10_000))
            Assert.Equal("OK", (await Client.CallAsync(["MSET", .. numbers.SelectMany(number => new[] { $"old{number}", "1" })])).Text);
    }
}

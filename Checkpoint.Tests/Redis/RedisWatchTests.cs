using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;

namespace Checkpoint.Tests.Redis;

/// <summary>Bookkeeping is no write for WATCH.</summary>
public sealed class RedisWatchTests() : ConnectedRedisTests(2)
{
    private const string Stream = "XADD s 1 f v; XADD s 2 f v; XGROUP CREATE s g 0; XREADGROUP GROUP g c COUNT 1 STREAMS s >";
    private const string Transaction = "MULTI; PING; EXEC";
    private const string Success = "*[+PONG]";

    [Theory(DisplayName = "A consumer at another host aborts a transaction only if it writes the watched stream")]
    [InlineData("XREADGROUP GROUP g c STREAMS s >", false)]
    [InlineData("XREADGROUP GROUP g new STREAMS s 0", false)]
    [InlineData("XACK s g 1; XGROUP SETID s g 0; XGROUP DESTROY s g", false)]
    [InlineData("XAUTOCLAIM s g d 0 0; XCLAIM s g e 0 1", false)]
    [InlineData("XACK s g 1; XADD s 3 f v", true)]
    [InlineData("XDEL s 2; XACK s g 1", true)]
    [InlineData("MULTI; XACK s g 1; XTRIM s MAXLEN 1; EXEC", true)]
    [InlineData("EXPIRE s 100; PERSIST s; XACK s g 1", true)]
    [InlineData("DEL s; XGROUP CREATE s g 0 MKSTREAM; XGROUP CREATECONSUMER s g c", true)]
    public async Task Consumer(string commands, bool aborts)
    {
        using var consumer = await Cluster.ConnectAsync(1);
        await Client.SayAsync($"{Stream}; WATCH s");

        foreach (var command in commands.Split("; "))
            await consumer.SayAsync(command);

        Assert.Equal(!aborts, (await Client.SayAsync(Transaction)).EndsWith(Success, StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A compaction aborts no transaction")]
    public async Task Compaction()
    {
        await Client.PipelineAsync([.. Enumerable.Repeat<string[]>(["RPUSH", "q", new('j', 1000)], 4000)]);

        await Client.PipelineAsync(["LTRIM", "q", "-500", "-1"], ["WATCH", "q"]);
        await Eventually.TrueAsync("the key shrinks", async () => (await Client.CallAsync("MEMORY", "USAGE", "q")).Number < 700_000);

        Assert.EndsWith(Success, await Client.SayAsync(Transaction));
    }

    [Fact(DisplayName = "Bookkeeping causes no keyspace notification")]
    public async Task Notification()
    {
        await Client.SayAsync(Stream);
        using var subscriber = await Cluster.ConnectAsync(1);
        await subscriber.SayAsync("SUBSCRIBE __keyevent@0__:set");

        await Client.SayAsync("XACK s g 1");
        await Client.SayAsync("SET last 1");

        Assert.Equal("last", (await subscriber.ReadAsync()).Items![2].Text);
    }

    [Fact(DisplayName = "A host remembers the bookkeeping of the keys in use, and forgets that of the others")]
    public void Limit()
    {
        var ranges = new BookkeepingRanges();
        ranges.Add("idle", 0, 1);

        for (var sequence = 1; sequence <= 50_000; sequence++)
        {
            ranges.Add("busy", sequence - 1, sequence);
            ranges.Add($"other {sequence}", 0, sequence);
        }

        Assert.True(ranges.Covers("busy", 0, 50_000));
        Assert.False(ranges.Covers("idle", 0, 1));
    }
}

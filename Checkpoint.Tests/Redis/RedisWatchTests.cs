using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;

namespace Checkpoint.Tests.Redis;

/// <summary>WATCH notices each write, also of a key that is gone again. Bookkeeping is no write.</summary>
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

    [Theory(DisplayName = "A transaction that watches an absent key aborts if that key was written, and only then")]
    [InlineData(0, "SET k 1; DEL k", true)]
    [InlineData(1, "SET k 1; DEL k", true)]
    [InlineData(1, "RPUSH k 1; LPOP k", true)]
    [InlineData(1, "SET k 1; FLUSHDB", true)]
    [InlineData(1, "SET k 1; RENAME k other", true)]
    [InlineData(1, "SET other 1; RENAME other k; UNLINK k", true)]
    [InlineData(1, "MULTI; SET k 1; DEL k; EXEC", true)]
    [InlineData(1, "EVAL redis.call('sadd','k',1)redis.call('spop','k') 0", true)]
    [InlineData(1, "SET other 1; DEL other k; SET other 1; FLUSHDB", false)]
    [InlineData(1, "SUNIONSTORE k none; ZUNIONSTORE k 1 none; LTRIM k 0 0", false)]
    public async Task Absent(int host, string commands, bool aborts)
    {
        using var writer = await Cluster.ConnectAsync(host);
        await Client.SayAsync("SET k 0; PING; DEL k; WATCH k");

        foreach (var command in commands.Split("; "))
            await writer.SayAsync(command);

        Assert.Equal(!aborts, (await Client.SayAsync(Transaction)).EndsWith(Success, StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A watched key that is created and expires aborts the transaction")]
    public async Task Expired()
    {
        await Client.SayAsync("WATCH k");
        Cluster.Content["zero"].Put("k", "1"u8.ToArray(), expirationTime: 1);
        Cluster.Content["zero"].DeleteExpired();

        Assert.EndsWith("*(nil)", await Client.SayAsync(Transaction));
    }

    [Fact(DisplayName = "A watched key that comes and goes while the commit is on its way aborts the transaction")]
    public async Task During_commit()
    {
        using var writer = await Cluster.ConnectAsync(1);
        await Client.SayAsync("SET balance 100; WATCH lock; MULTI; SET balance 90");
        var release = await Cluster.HoldCommitAsync(Client, "EXEC");

        await writer.SayAsync("SET lock 1; INCRBY balance 50; PING; DEL lock");
        release.SetResult();

        Assert.Equal("*(nil)", await Client.ReadAsync(1));
        Assert.Equal("$150", await Client.SayAsync("GET balance"));
    }

    [Theory(DisplayName = "However many other keys are deleted since the WATCH, only a write of the watched key aborts")]
    [InlineData("PING", false)]
    [InlineData("SET k 1; PING; DEL k", true)]
    public async Task Busy(string commands, bool aborts)
    {
        using var writer = await Cluster.ConnectAsync(1);
        await Client.SayAsync("WATCH k");

        await writer.SayAsync(commands);
        await writer.CallAsync("EVAL", "for n = 1, 70000 do redis.call('set', n, 1) redis.call('del', n) end", "0");

        Assert.Equal(!aborts, (await Client.SayAsync(Transaction)).EndsWith(Success, StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A host that has forgotten both the watch and the deletions assumes that the key was deleted")]
    public void Forgotten()
    {
        var deletions = new RecentDeletions();
        deletions.Watch(0);
        deletions.Add(0, sequence: 7, isRedisKey: true);

        for (var other = 1UL; other <= 70_000; other++)
        {
            deletions.Watch(other);
            deletions.Add(other, sequence: 8, isRedisKey: true);
            Assert.InRange(deletions.LastOf(0), 7, 8);
        }

        Assert.Equal(8, deletions.LastOf(0));
    }

    [Theory(DisplayName = "EXEC gives an error, and no nil that invites a retry, if keys of another database are watched")]
    [InlineData("WATCH k; SELECT 1")]
    [InlineData("WATCH k; SELECT 1; WATCH k; SELECT 0")]
    public async Task Other_database(string commands) =>
        Assert.EndsWith("another database are watched; $(nil)", await Client.SayAsync($"{commands}; MULTI; SET a 1; EXEC; GET a"));

    [Theory(DisplayName = "A transaction that watches very many absent keys aborts only if one of them was written")]
    [InlineData("other", false)]
    [InlineData("k0", true)]
    [Trait("Category", "Long")]
    public async Task Many(string written, bool aborts)
    {
        using var writer = await Cluster.ConnectAsync(1);
        await Client.CallAsync(["WATCH", .. Enumerable.Range(0, 60_000).Select(number => $"k{number}")]);

        await writer.SayAsync($"SET {written} 1; PING; DEL {written}");
        await writer.CallAsync("EVAL", "for n = 1, 30000 do redis.call('set', n, 1) redis.call('del', n) end", "0");

        Assert.Equal(!aborts, (await Client.SayAsync(Transaction)).EndsWith(Success, StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A host that cannot read its replica aborts a transaction that watches an absent key")]
    public async Task Quarantined()
    {
        await Client.SayAsync("WATCH k");
        Host.IsQuarantined = true;

        Assert.EndsWith("*(nil)", await Client.SayAsync(Transaction));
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

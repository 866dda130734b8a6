using System.Text.Json;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using Checkpoint.Redis;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Redis;

/// <summary>What the comparison with a real Redis cannot show of collections: their cost, other writers, older protocols and limits.</summary>
public sealed class RedisCollectionTests() : ConnectedRedisTests(size: 2)
{
    private const int Large = 20_000;

    [Fact(DisplayName = "The comparison with Redis makes every command that an ordinary Redis has too, except those that log in and out")]
    public void Compared() => Assert.Equal(
        ["auth", "checkpoint.fence", "quit", "sentinel"],
        KeyCommand.All.Keys.Concat(ClientCommand.All.Keys).Except(RandomCommands.Names).Select(name => name.Split('|')[0]).Distinct().Order());

    [Theory(DisplayName = "Sets are combined rightly on both sides of the count at which a flat set is hashed")]
    [InlineData(128, "user0000")]
    [InlineData(129, "user0000")]
    [InlineData(200, "user0000")]
    [InlineData(200, "0")]
    public async Task Combined(int count, string format)
    {
        var members = string.Join(' ', Enumerable.Range(1, count).Select(number => number.ToString(format)));
        await Client.SayAsync($"SADD a {members}; SADD b {members}");

        foreach (var command in new[] { "SINTERSTORE c a b", "SINTERSTORE c a a", "ZINTERSTORE c 2 a b", "SDIFFSTORE c a absent" })
            Assert.Equal($":{count}", await Client.SayAsync(command));
        Assert.Equal("*[]", await Client.SayAsync("SDIFF a a"));
    }

    [Theory(DisplayName = "HKEYS and HVALS have one order, whatever is read or committed between them")]
    [InlineData(129, 1)]
    [InlineData(100, 50)]
    public async Task Order_of_fields(int count, int length)
    {
        var fields = string.Join(' ', Enumerable.Range(0, count).Select(number => $"{number}".PadLeft(length, '0')).Select(name => $"{name} {name}"));

        var keys = (await Client.PipelineAsync(["MULTI"], $"HSET h {fields}".Split(' '), ["HKEYS", "h"], ["EXEC"]))[^1].Items![1];
        var values = (await Client.PipelineAsync(["MULTI"], ["HGET", "h", "0"], ["HVALS", "h"], ["EXEC"]))[^1].Items![1];

        Assert.Equal($"{keys}", $"{values}");
    }

    [Fact(DisplayName = "Transactions over several collections with long entries end after a few lookups")]
    public async Task Several_paged_collections()
    {
        var lookups = 0;
        Cluster.Hosts[0].OnLookup = () => Assert.InRange(Interlocked.Increment(ref lookups), 1, 20);

        foreach (var line in File.ReadLines(Repository.PathOf("Checkpoint.Tests/Redis/testdata/paged-transactions.jsonl")))
        {
            // <2048*p> stands for 2,048 times the letter p.
            var command = line.Replace("<2048*p>", new('p', 2048)).Replace("<33000*p>", new('p', 33_000));
            lookups = 0;
            Assert.NotEqual('-', (await Client.CallAsync(JsonSerializer.Deserialize<string[]>(command)!)).Kind);
        }
    }

    [Fact(DisplayName = "A bug in one command fails only that command, which is not applied, and the log has the details")]
    public async Task Bug_in_a_command()
    {
        await FillAsync("SADD", Large);
        Cluster.Hosts[0].OnPeek = () => throw new InvalidOperationException("planted");

        Assert.Matches("^:1; -ERR [^:]*nothing was applied; :2$", await Client.SayAsync("INCR n; SADD key new; INCR n"));
        Assert.Matches("^-ERR .*; \\$2$", await Client.SayAsync("SISMEMBER key 7; GET n"));
        Assert.Contains("SetCommands", await Cluster.Hosts[0].WarningWithAsync("planted"));
    }

    [Theory(DisplayName = "Replies that are random, or newer than Debian's Redis")]
    [InlineData("RANDOMKEY; SET a 1; RANDOMKEY", "$(nil); +OK; $a")]
    [InlineData("SADD s m; SRANDMEMBER s -3; SRANDMEMBER s; SPOP s; EXISTS s", ":1; *[$m, $m, $m]; $m; $m; :0")]
    [InlineData("HSET h f v; HRANDFIELD h; HRANDFIELD h -2 WITHVALUES", ":1; $f; *[$f, $v, $f, $v]")]
    [InlineData("ZADD z 0.1 m; ZRANK z m WITHSCORE; ZRANDMEMBER z 2 WITHSCORES", ":1; *[:0, $0.1]; *[$m, $0.1]")]
    [InlineData("SET a 1; SELECT 1; SET b 1; FLUSHALL; DBSIZE; SELECT 0; DBSIZE", "+OK; +OK; +OK; +OK; :0; +OK; :0")]
    [InlineData("SET a 1; MULTI; SET b 1; DEL a; KEYS *; EXEC", "+OK; +OK; +QUEUED; +QUEUED; +QUEUED; *[+OK, :1, *[$b]]")]
    [InlineData("ZADD z 1 a 2 b 3 c 4 d; ZRANGE z [b [c BYLEX; ZLEXCOUNT z (a +", ":4; *[$b, $c]; :3")]
    [InlineData("EVAL return{pcall(redis.sha1hex)} 0", "*[$(nil), $ERR wrong number of arguments]")]
    public async Task Replies(string commands, string replies) => Assert.Equal(replies, await Client.SayAsync(commands));

    [Theory(DisplayName = "RANDOMKEY finds the last key after its own transaction has deleted all others")]
    [InlineData("a")]
    [InlineData("b")]
    [InlineData("c")]
    public async Task Random_key_after_deletions(string last)
    {
        var keys = Enumerable.Range(0, 5000).Select(number => $"k{number}").ToList();
        await Client.CallAsync(["MSET", last, "1", .. keys.SelectMany(key => new[] { key, "1" })]);

        var replies = await Client.PipelineAsync(["MULTI"], ["DEL", .. keys], ["RANDOMKEY"], ["RANDOMKEY"], ["EXEC"]);

        Assert.Equal($"*[:5000, ${last}, ${last}]", $"{replies[^1]}");
    }

    [Fact(DisplayName = "The error of a script names the command that is unknown")]
    public async Task Unknown_in_script() => Assert.Contains("geoadd", await Client.SayAsync("EVAL redis.call('geoadd') 0"));

    [Theory(DisplayName = "A command on one element of a large collection reads and replicates only a few pages")]
    [InlineData("HSET", "HSET key 7 new", ":0")]
    [InlineData("SADD", "SADD key new", ":1")]
    [InlineData("SADD", "SISMEMBER key 7", ":1")]
    [InlineData("ZADD", "ZADD key 99999 7", ":0")]
    [InlineData("ZADD", "ZRANK key 12345", ":12345")]
    [InlineData("RPUSH", "LPUSH key new", ":40001")]
    [InlineData("RPUSH", "LINDEX key 20000", "$10000")]
    [Trait("Category", "Long")]
    public async Task Few_pages(string fill, string command, string reply)
    {
        await FillAsync(fill, Large);
        var host = Cluster.Hosts[0];
        host.Commits.Clear();
        var reads = 0;
        host.OnPeek = () => reads++;

        Assert.Equal(reply, await Client.SayAsync(command));

        Assert.InRange(reads, 1, 10);
        Assert.InRange(host.Commits.Sum(commit => commit.DataBytes), 0, 6 * PagedTree.PageBytes);
    }

    [Fact(DisplayName = "A read of a large collection sees one state, and ends, although another host writes the key before each of its steps")]
    public async Task Under_writes()
    {
        await FillAsync("ZADD", Large);
        using var other = await Cluster.ConnectAsync(1);
        var writes = 0;
        var host = Cluster.Hosts[0];
        host.IsAlwaysPending = true;
        host.OnPeek = Write;
        host.OnLookup = Write;

        var reply = (await Client.PipelineAsync(["MULTI"], ["ZCARD", "key"], ["ZRANK", "key", "12345"], ["EXEC"]))[^1].Items!;

        Assert.InRange(writes, 2, 50);
        Assert.Equal(Large - 12345, reply[0].Number - reply[1].Number);

        void Write()
        {
            writes++;
            Task.Run(() => other.SayAsync($"ZADD key -{writes} new{writes}")).GetAwaiter().GetResult();
        }
    }

    [Fact(DisplayName = "A scan returns each field that stays exactly once, while others come and go")]
    public async Task Scan()
    {
        await FillAsync("SADD", 3000);
        List<string> seen = [];
        var cursor = "0";
        do
        {
            var page = (await Client.CallAsync("SSCAN", "key", cursor, "COUNT", "100")).Items!;
            cursor = page[0].Text;
            seen.AddRange(page[1].Items!.Select(member => member.Text).Where(member => !member.StartsWith('n')));
            await Client.CallAsync(["SADD", "key", .. Enumerable.Range(0, 50).Select(number => $"n{cursor}.{number}")]);
        }
        while (cursor != "0");

        Assert.Equal(Enumerable.Range(0, 3000), seen.Select(int.Parse).Order());
    }

    [Fact(DisplayName = "A collection keeps its expiration and its fencing number as it grows, and gives its pages back as it shrinks")]
    public async Task Grows_and_shrinks()
    {
        await Client.SayAsync("RPUSH key first; EXPIRE key 1000");
        var facts = await Client.SayAsync("TTL key; CHECKPOINT.FENCE key");
        await FillAsync("RPUSH", Large);
        Assert.InRange(Cluster.Content["zero"].Usage.Bytes, 400_000, 2_000_000);

        Assert.Equal("+OK; *[$first, $0]", await Client.SayAsync("LTRIM key 0 1; LRANGE key 0 -1"));

        Assert.InRange(Cluster.Content["zero"].Usage.Bytes, 1, 1000);
        Assert.Equal(facts, await Client.SayAsync("TTL key; CHECKPOINT.FENCE key"));
    }

    [Fact(DisplayName = "A large hash that release 0.4 has stored flat is read, and gets pages with its next change")]
    public async Task Large_flat_hash()
    {
        var flat = new WireWriter();
        foreach (var number in Enumerable.Range(0, 5000).Select(number => System.Text.Encoding.ASCII.GetBytes($"{number}")))
            new TreeEntry(number, number).Write(flat);
        await Client.SayAsync("SET other 1");
        var stored = new ContentOp.Set("key", flat.Written, AisTime.End) { Tag = new((byte)KeyType.Hash, SectionTag.New) };
        Cluster.Content["zero"].Execute(new SessionProtocol.Change(0, new ContentOp.Transaction([], [stored])));

        Assert.Equal(":1; :5001; $4999", await Client.SayAsync("HSET key new 1; HLEN key; HGET key 4999"));
        await Client.SayAsync("HSET key newer 1");
        Assert.IsType<ContentOp.Patch>(Cluster.Hosts[0].Commits.Last().Changes.Single());
    }

    [Theory(DisplayName = "A command that would need too much is refused, and changes nothing")]
    [InlineData("SRANDMEMBER key -2000000000")]
    [InlineData("SETRANGE text 100000000 x")]
    [Trait("Category", "Long")]
    public async Task Too_much(string command)
    {
        await Client.SayAsync("SADD key m");

        Assert.StartsWith("-LIMIT ", await Client.SayAsync(command));

        Assert.Equal(":1", await Client.SayAsync("DBSIZE"));
    }

    private async Task FillAsync(string command, int count)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(5000))
            Assert.Equal(':', (await Client.CallAsync([command, "key", .. numbers.SelectMany(number => new[] { $"{number}", $"{number}" })])).Kind);
    }
}

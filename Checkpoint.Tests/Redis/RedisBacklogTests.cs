using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using Checkpoint.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>What long queues need of the limits, and what their operator sees.</summary>
public sealed class RedisBacklogTests() : ConnectedRedisTests(size: 2)
{
    private static readonly string Mebibyte = new('j', (1 << 20) - 100);

    [Fact(DisplayName = "A list ends at three quarters of the memory, with an alarm while it is nearly full")]
    [Trait("Category", "Long")]
    public async Task Limit_of_a_key()
    {
        Host.MemoryMaxBytes = 100 << 20;
        Assert.StartsWith("LIMIT a key may take 75 MiB", await PushUntilRefusedAsync());
        Assert.StartsWith("one key of the Redis database zero takes 74 of 75 MiB", Assert.Single(await AlarmsAsync()).What);
        Assert.Matches(
            "^-LIMIT a key may take 64 MiB .*-LIMIT .*; :1; :74$", await Client.SayAsync("RENAME q r; COPY q r; EXPIRE q 99; LLEN q"));

        Assert.Equal("+OK", await Client.SayAsync("LTRIM q 20 -1"));
        Assert.Empty(await AlarmsAsync());
        Assert.Equal(":55; :1", await Client.SayAsync($"RPUSH q {Mebibyte}; DEL q"));
    }

    [Fact(DisplayName = "A database and the hosts raise an alarm at 80% of their memory, and a cache does not")]
    public async Task Alarms()
    {
        await Cluster.LimitAsync("zero", "1MiB");
        await Cluster.LimitAsync("one", "1MiB", "--cache");
        await Client.SayAsync("SELECT 1; SETRANGE k 1000000 x; SELECT 0; SETRANGE k 820000 x");
        Assert.Empty(await AlarmsAsync());

        await Client.SayAsync("SETRANGE l 20000 x");
        Host.MemoryBytes = Host.MemoryMaxBytes / 100 * 81;

        Assert.Collection(
            await AlarmsAsync(),
            alarm => Assert.StartsWith("the Redis database zero", alarm.What),
            alarm => Assert.Matches("^all content.*the Redis database one", alarm.What));
        Assert.Contains("users limit", await Host.WarningWithAsync("the Redis database zero"));
    }

    [Fact(DisplayName = "Full hosts refuse a rebuild but no pop, and the pages are given back later")]
    public async Task Pops_on_full_hosts()
    {
        await PushAsync(400, bytes: 300);
        Host.Commits.Clear();
        Host.CommitMaxBytes = 30_000;

        for (var pop = 0; pop < 35; pop++)
            Assert.Equal(10, (await Client.CallAsync("LPOP", "q", "10")).Items?.Count);

        Assert.Single(Host.Commits, commit => commit.DataBytes > Host.CommitMaxBytes);
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(10));
        await Client.SayAsync("LPOP q 10");
        Assert.InRange(Cluster.Content["zero"].Usage.Bytes, 12_000, 30_000);
    }

    [Fact(DisplayName = "A host without its own replica looks up a chain of free pages, and a long range")]
    public async Task Chain_is_looked_up()
    {
        await Client.SayAsync("SET other 1");
        Cluster.Content["zero"].Execute(new SessionProtocol.Change(0, new ContentOp.Transaction([], [ListWithChain()])));
        var size = await Client.SayAsync("MEMORY USAGE q");
        Host.IsQuarantined = true;

        await PushAsync(500, bytes: 4000);

        Assert.Equal($"{size}; :4380", await Client.SayAsync("MEMORY USAGE q; LLEN q"));
        Assert.Equal(200, (await Client.CallAsync("LRANGE", "q", "0", "199")).Items?.Count);
    }

    [Fact(DisplayName = "A long read ends after a few lookups, although another host writes the key before each step")]
    public async Task Long_read_under_writes()
    {
        await PushAsync(2000, bytes: 1000);
        using var other = await Cluster.ConnectAsync(1);
        var writes = 0;
        Host.OnPeek = Write;
        Host.OnLookup = Write;

        var jobs = await Client.CallAsync("LRANGE", "q", "0", "-1");

        Assert.InRange(writes, 2, 20);
        Assert.Equal(2000 + writes, jobs.Items!.Count);

        void Write()
        {
            writes++;
            Task.Run(() => other.SayAsync("LPUSH q new")).GetAwaiter().GetResult();
        }
    }

    [Fact(DisplayName = "A script's memory and instructions grow with the jobs that it reads")]
    public async Task Script_moves_a_backlog()
    {
        const string Move = """
            local jobs = redis.call('lrange', 'q', 0, -1)
            for _, job in ipairs(jobs) do
              for step = 1, 150 do end
              redis.call('rpush', 'due', job)
            end
            return jobs
            """;
        await PushAsync(8000, bytes: 1000);

        Assert.Equal(8000, (await Client.CallAsync("EVAL", Move, "0")).Items?.Count);
        Assert.StartsWith("-LIMIT the script needs more", await Client.SayAsync("EVAL return(('x'):rep(5e6)) 0"));
    }

    [Fact(DisplayName = "A command may name more than 262,144 keys, also if it needs a lookup")]
    [Trait("Category", "Release")]
    public async Task Many_absent_keys()
    {
        string[] drain = ["EVAL", "for job = 1, 270000 do redis.call('exists', job) end return 1", "0"];
        Host.IsAlwaysPending = true;
        Assert.Equal(":1", $"{await Client.CallAsync(drain)}");
    }

    [Fact(DisplayName = "A read that passes the limit on bytes with a key that it has not looked up gets LIMIT")]
    [Trait("Category", "Long")]
    public async Task Limit_at_a_new_key()
    {
        using var cluster = new FakeRedisCluster(1, "checkpoint.sessions.in-flight-max=16MiB");
        using var client = await cluster.ConnectAsync();
        cluster.Hosts[0].IsAlwaysPending = true;

        var reply = await client.CallAsync("EVAL", "for job = 1, 20000 do redis.call('exists', string.rep('k', 1000) .. job) end", "0");

        Assert.StartsWith("LIMIT a command, script or transaction may read and write", reply.Text);
    }

    [Fact(DisplayName = "A cache evicts nothing for a value that replaces one of its size")]
    public async Task Replacement_in_a_cache()
    {
        await Cluster.LimitAsync("zero", "2MiB", "--cache");
        await Client.PipelineAsync([.. Enumerable.Range(0, 500).Select(number => new[] { "SET", $"{number}", new('v', 1000) })]);

        Assert.Equal("+OK; +OK; :501", await Client.SayAsync($"SET large {Mebibyte}; SET large {Mebibyte}; DBSIZE"));
    }

    [Fact(DisplayName = "What monitors ask counts as no refusal")]
    public async Task Monitors()
    {
        await Client.SayAsync("SET text 1; XADD log 1 f v");

        Assert.StartsWith("-WRONGTYPE", await Client.SayAsync("PFCOUNT text"));
        Assert.Matches(@"^\*\[\$length, :1, .*; \*\[\]$", await Client.SayAsync("XINFO STREAM log; XINFO GROUPS log"));
        Assert.Matches("(?s)used_memory_peak:[1-9].*total_system_memory:2147483648", await Client.SayAsync("INFO memory"));
        Assert.Empty(Cluster.Refusals);
        await Client.SayAsync("COMMAND DOCS; CLIENT CAPA redirect; CLIENT NO-EVICT on; LATENCY HISTOGRAM; MODULE LIST; CLIENT TRACKING on");
        Assert.Equal(["default client|tracking 1"], Cluster.Refusals);
    }

    [Fact(DisplayName = "A script can call every command on keys")]
    public async Task Commands_in_scripts()
    {
        foreach (var command in KeyCommand.All.Values.Where(command => command.Effect != Effect.Script))
        {
            var words = command.Name.Split('|').Concat(Enumerable.Repeat("1", 9)).Take(Math.Abs(command.Arity));
            var reply = await Client.CallAsync(["EVAL", "return redis.pcall(unpack(ARGV))", "0", .. words]);
            Assert.DoesNotMatch("from script|nothing was applied", $"{command.Name}: {reply}");
        }
    }

    /// <summary>A list with more free pages than its header can name, and too few for a compaction.</summary>
    private static ContentOp.Set ListWithChain()
    {
        var list = (ElementList)CollectionValue.Empty(KeyType.List);
        for (var job = 0; job < 4400; job++)
            list.Insert(job, new byte[4000]);
        var (type, encoded) = list.Encode();
        var pages = encoded.ToArray();
        for (var step = 0; step < 52; step++)
        {
            list = (ElementList)CollectionValue.Open(type, pages);
            list.RemoveRange(0, 10);
            list.ToPatch().ForEach(write => write.Data.CopyTo(pages.AsMemory((int)write.Offset)));
        }

        Assert.Equal((byte)TreeVersion.Second, pages[0]);
        return new("q", pages, AisTime.End) { Tag = new(type, SectionTag.New) };
    }

    private async Task<List<Alarm>> AlarmsAsync()
    {
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        return [.. Cluster.Servers[0].Alarms()];
    }

    private async Task PushAsync(int count, int bytes)
    {
        foreach (var numbers in Enumerable.Range(0, count).Chunk(100))
            Assert.Equal(':', (await Client.CallAsync(["RPUSH", "q", .. numbers.Select(number => $"{number}".PadRight(bytes))])).Kind);
    }

    private async Task<string> PushUntilRefusedAsync()
    {
        var reply = await Client.CallAsync("RPUSH", "q", Mebibyte);
        return reply.Kind == '-' || reply.Number > 100 ? reply.Text : await PushUntilRefusedAsync();
    }
}

using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>A subscriber at another host than the writer must hear the keyspace events that Redis sends, in their order.</summary>
[Trait("Category", "Long")]
public sealed class RedisEventComparisonSpecs : IAsyncLifetime
{
    private const int Seeds = 7;
    private const int PipelinesPerSeed = 120;

    /// <summary>Each line is one pipeline. Together they cause every event of a command.</summary>
    private const string Pipelines = """
        SET a 1; SET a 2 EX 100; SETEX a 100 3; GETEX a PERSIST; GETEX a EX 100; PERSIST a; EXPIRE a 100; EXPIRE a -1
        INCR a; DECRBY a 2; INCRBYFLOAT a 0.5; APPEND a 1; SETRANGE a 0 x; SETBIT a 0 1; SETBIT a 0 1; BITOP NOT b a; BITOP NOT b none
        MSET a 1 b 2; RENAME a b; COPY b a; GETDEL a; UNLINK a b; PFADD a 1; PFADD a 1; PFMERGE b a; FLUSHDB
        HSET h f 1; HSETNX h f 1; HINCRBY h f 1; HINCRBYFLOAT h f 1; HDEL h g; HDEL h f
        RPUSH l a b c d e; LPUSH l f; LSET l 0 g; LINSERT l BEFORE g h; LREM l 0 h; LMOVE l m LEFT RIGHT; RPOP l; BLPOP m 0
        LTRIM l 0 -1
        LTRIM l 1 0; SADD s 1 2 3; SREM s 1; SMOVE s t 2; SUNIONSTORE u s t; SINTERSTORE u s s; SDIFFSTORE u s t; SINTERSTORE u s t; SPOP s
        ZADD z 1 a 2 b 3 c 4 d 5 e 6 f; ZINCRBY z 0.5 a; ZUNIONSTORE u 1 z; ZINTERSTORE u 1 z; ZDIFFSTORE u 1 z; ZRANGESTORE u z 0 0
        ZREM z a; ZREMRANGEBYSCORE z 2 2; ZREMRANGEBYRANK z 0 0; ZPOPMIN z; ZPOPMAX z; ZREMRANGEBYLEX z - +
        XADD x 1 f v; XADD x MAXLEN 1 2 f v; XADD x 3 f v; XGROUP CREATE x g 0; XREADGROUP GROUP g c STREAMS x >; XACK x g 2; XSETID x 9
        XGROUP CREATECONSUMER x g d; XGROUP DELCONSUMER x g d; XGROUP SETID x g 0; XGROUP DESTROY x g; XDEL x 2; XTRIM x MAXLEN 0
        MULTI; SET gone 1; DEL gone; EXEC; EVAL redis.call('lpush','gone',1)redis.call('rpop','gone') 0
        """;

    private readonly RedisCluster _cluster = new(2);
    private RedisServers? _redis;

    public async Task InitializeAsync()
    {
        await _cluster.StartAsync(0);
        await _cluster.StartAsync(1);
    }

    public async Task DisposeAsync()
    {
        if (_redis is not null)
            await _redis.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [NeedsFact("redis-server", DisplayName = "Commands, transactions and scripts cause the keyspace events of Redis")]
    public async Task Same_events()
    {
        _redis = await RedisServers.StartAsync("redis-server", Path.Combine(_cluster.Hosts.Directory, "r"), default);
        using var ours = await _cluster.ConnectAsync(0);
        using var ourSubscriber = await _cluster.ConnectAsync(1);
        using var theirs = await RespClient.ConnectAsync(_redis.Port);
        using var theirSubscriber = await RespClient.ConnectAsync(_redis.Port);
        await theirs.SayAsync("CONFIG SET hz 500");
        foreach (var subscriber in new[] { ourSubscriber, theirSubscriber })
            Assert.StartsWith("+OK", await subscriber.SayAsync("CONFIG SET notify-keyspace-events KEA; PSUBSCRIBE __key*@0__:*"));

        List<string> differences = [];
        foreach (var line in Pipelines.Split('\n'))
            await CompareAsync([.. line.Split("; ").Select(command => command.Split(' '))], ignored: null);

        // The flags $ and E stay, because the end of each pipeline needs them.
        foreach (var flag in "glshztKA")
        {
            await SetFlagsAsync($"$E{flag}");
            foreach (var line in Pipelines.Split('\n').Prepend("FLUSHALL"))
                await CompareAsync([.. line.Split("; ").Select(command => command.Split(' '))], ignored: null);
        }

        await SetFlagsAsync("KEA");
        var rules = new ReplyRules(isOld: true);
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new RandomCommands(seed) { Admits = rules.Admits };
            await CompareAsync([["FLUSHALL"]], ignored: null);

            // Redis 7.0 creates a consumer only when it gets an entry.
            for (var pipeline = 0; pipeline < PipelinesPerSeed; pipeline++)
                await CompareAsync(random.Watched().Commands, ignored: "consumer");
        }

        Assert.True(differences.Count == 0, $"{differences.Count} differences:\n{string.Join('\n', differences.Take(20))}");

        async Task SetFlagsAsync(string flags)
        {
            var commands = $"CONFIG SET notify-keyspace-events {flags}; CONFIG GET notify-keyspace-events";
            Assert.Equal(await theirs.SayAsync(commands), await ours.SayAsync(commands));
        }

        async Task CompareAsync(string[][] commands, string? ignored)
        {
            var our = await EventsAsync(ours, ourSubscriber, commands, ignored);
            var their = await EventsAsync(theirs, theirSubscriber, commands, ignored);
            var what = commands.Select(command => string.Join(' ', command.Take(9).Select(word => word[..Math.Min(20, word.Length)])));
            if (our != their)
                differences.Add($"{string.Join("; ", what)}: ours [{our}], Redis's [{their}]");
        }
    }

    private static async Task<string> EventsAsync(RespClient writer, RespClient subscriber, string[][] commands, string? ignored)
    {
        await writer.PipelineAsync([.. commands, ["SELECT", "0"]]);
        await writer.SayAsync("SET the-end 1");
        List<string> heard = [];
        while (heard.LastOrDefault() != "__keyevent@0__:set the-end")
            heard.Add(string.Join(' ', (await subscriber.ReadAsync()).Items!.TakeLast(2).Select(part => part.Text)));
        var compared = heard.Where(message => !message.Contains("the-end", StringComparison.Ordinal))
            .Where(message => ignored is null || !message.Contains(ignored, StringComparison.Ordinal));
        return string.Join(", ", compared).Replace("__keyspace@0__", "K").Replace("__keyevent@0__", "E");
    }
}

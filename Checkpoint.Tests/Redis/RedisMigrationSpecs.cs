using Checkpoint.Tests.Cli;
using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

[Trait("Category", "Long")]
public sealed class RedisMigrationSpecs
{
    [NeedsFact("redis-server", DisplayName = "migrate copies every type with its expiration and names what it leaves out; show and dump display them")]
    public async Task Migrate()
    {
        const string Reads = "GET text; HGETALL hash; SMEMBERS set; ZRANGE sorted 0 -1 WITHSCORES; LRANGE list 0 -1; TTL text; ZRANK large 2999; "
            + "XRANGE events - +; XRANGE log - +; TYPE emptied; XADD emptied 5 a b";
        await using var cluster = new RedisCluster(1);
        await cluster.StartAsync(0);
        await using var redis = await RedisServers.StartAsync("redis-server", Path.Combine(cluster.Hosts.Directory, "r"), default);
        using RespClient theirs = await RespClient.ConnectAsync(redis.Port), ours = await cluster.ConnectAsync();
        await redis.FillAsync(3000, number => $"key{number}", _ => new byte[500], default);
        await theirs.SayAsync($"ZADD large {string.Join(' ', Enumerable.Range(0, 3000))}");
        await theirs.SayAsync(
            "SELECT 3; SET other 1; SELECT 0; SET text \u00ff; HSET hash f v; SADD set \u001b; ZADD sorted 1.5 m; RPUSH list a b; EXPIRE list 5000; "
            + "SET  unnamed; XADD events 1-2 a b c d; XADD emptied MAXLEN 0 5 a b; ACL SETUSER copier on >p@ss +@all -@write ~*");
        await theirs.PipelineAsync([.. Enumerable.Repeat<string[]>(["XADD", "log", "*", "line", new('x', 500)], 2000)]);
        await theirs.SayAsync("CONFIG SET requirepass closed");

        var wrong = await MigrateAsync("copier:wrong");
        var run = await MigrateAsync("copier:p%40ss");

        Assert.Equal((3, ""), (wrong.ExitCode, wrong.Out));
        Assert.Contains("the login has failed: WRONGPASS", wrong.Error);
        var copied = (await theirs.CallAsync("DBSIZE")).Number - 1;
        Assert.Matches($"^zero: {copied} keys copied, .*; 1 not copied\n$", run.Out);
        Assert.Matches("not copied: .*: a key must have 1 to 65535 bytes\n.*keys in database 3", run.Error);
        Assert.Equal(1, run.ExitCode);
        Assert.Equal(await theirs.SayAsync(Reads), await ours.SayAsync(Reads));
        Assert.InRange((await ours.CallAsync("TTL", "list")).Number, 4000, 5000);
        Assert.Contains($"has {copied} keys; nothing was copied", (await MigrateAsync("copier:p%40ss")).Error);
        await theirs.SayAsync("DEL ; SET text new");
        Assert.Equal(0, (await MigrateAsync("copier:p%40ss", "--overwrite")).ExitCode);
        Assert.Equal("$new", await ours.SayAsync("GET text"));

        Assert.Matches("\nlarge .* zset\n", await cluster.RunAsync("show", "zero", "--sections"));
        Assert.Matches(
            @"(?s)section events [^\n]* stream\n  1-2\ta\tb\n  1-2\tc\td\n.*section hash [^\n]* hash\n  f\tv\n.*section list [^\n]* list\n  a\n  b\n.* set\n  \\x1b\n.* zset\n  m\t1.5\n",
            await cluster.RunAsync("dump", "zero"));
        Assert.Matches("\"type\": \"zset\",\\s*\"elements\": \\[\\s*{\\s*\"member\": \"m\"", await cluster.RunAsync("dump", "zero", "--json"));

        Task<CliRun> MigrateAsync(string login, params string[] options) => CliRun.OfAsync(
            ["migrate", $"redis://{login}@127.0.0.1:{redis.Port}", "zero", "--socket", cluster.Hosts.SocketPath(0), "--timeout", "60s", .. options]);
    }

    [NeedsFact("redis-server", DisplayName = "A list above 64 MiB keeps its jobs and its expiration through migrate, export and import")]
    public async Task Large()
    {
        const string Reads = "LLEN jobs; LINDEX jobs 0; LINDEX jobs 1700; LINDEX jobs -1";
        await using var cluster = new RedisCluster(1);
        await cluster.StartAsync(0);
        await using var redis = await RedisServers.StartAsync("redis-server", Path.Combine(cluster.Hosts.Directory, "r"), default);
        using var theirs = await RespClient.ConnectAsync(redis.Port);
        await theirs.CallAsync("EVAL", "for job = 1001, 4400 do redis.call('rpush', 'jobs', string.rep(job, 5000)) end", "0");
        await theirs.SayAsync("EXPIRE jobs 5000");
        var file = Path.Combine(cluster.Hosts.Directory, "export");

        await cluster.RunAsync("migrate", $"redis://127.0.0.1:{redis.Port}", "zero");
        await cluster.RunAsync("export", file);
        await cluster.RunAsync("unlink", "zero");
        await cluster.RunAsync("import", file);

        using var ours = await cluster.ConnectAsync();
        Assert.Equal(await theirs.SayAsync(Reads), await ours.SayAsync(Reads));
        Assert.InRange((await ours.CallAsync("TTL", "jobs")).Number, 4000, 5000);
    }

    /// <summary>CHECKPOINT_REDIS_SERVER names another server, such as Valkey.</summary>
    [NeedsFact("redis-server", DisplayName = "A database with every type comes from Redis and goes back unchanged, and only into a target that is empty")]
    public async Task There_and_back()
    {
        const string Reads = "DBSIZE; GET text; GET empty; STRLEN long; HGET hash 2998; HLEN hash; SCARD set; ZRANGE sorted 0 -1 WITHSCORES; "
            + "LRANGE list 0 -1; GET few; GET many; XRANGE jobs - +; XINFO GROUPS jobs; XPENDING jobs g; XINFO GROUPS new; XADD gone 5 a b";
        var numbers = string.Join(' ', Enumerable.Range(0, 3000));
        await using var cluster = new RedisCluster(1);
        await cluster.StartAsync(0);
        var program = Environment.GetEnvironmentVariable("CHECKPOINT_REDIS_SERVER") ?? "redis-server";
        await using var redis = await RedisServers.StartAsync(program, Path.Combine(cluster.Hosts.Directory, "r"), default);
        using RespClient theirs = await RespClient.ConnectAsync(redis.Port), ours = await cluster.ConnectAsync();
        await theirs.PipelineAsync([.. Enumerable.Range(1, 3000).Select(id => new[] { "XADD", "jobs", $"{id}", "job", new('j', 300) })]);
        await theirs.SayAsync(
            $"SET text \u00ff EX 5000; SET empty ; SETRANGE long 2000000 x; HSET hash {numbers}; SADD set {numbers}; RPUSH list {numbers}; "
            + $"ZADD sorted -inf low inf high 0.25 m {numbers}; PFADD few a b; PFADD many {numbers}; XGROUP CREATE jobs g 0; "
            + "XREADGROUP GROUP g a COUNT 1500 STREAMS jobs >; XCLAIM jobs g b 0 20 IDLE 9000000; XACK jobs g 30; XDEL jobs 40; "
            + "XTRIM jobs MINID 10; XGROUP CREATE new g $ MKSTREAM; XADD gone MAXLEN 0 5 a b");
        var expected = await theirs.SayAsync(Reads);
        string[] back = ["migrate", $"valkey://127.0.0.1:{redis.Port}/1", "zero", "--to-redis"];

        await cluster.RunAsync("migrate", $"valkey://127.0.0.1:{redis.Port}", "zero");
        await cluster.RunAsync(back);

        await theirs.SayAsync("SELECT 1");
        Assert.Equal(expected, await ours.SayAsync(Reads));
        Assert.Equal(expected, await theirs.SayAsync(Reads));
        Assert.Equal(await theirs.SayAsync("PFCOUNT few many"), await ours.SayAsync("PFCOUNT few many"));
        Assert.Matches(@"^:\d{4}; \*\[\*\[\$20-0, \$b, :\d+, :2\]\]$", await theirs.SayAsync("TTL text; XPENDING jobs g IDLE 8000000 - + 9"));
        Assert.Contains("Redis has 13 keys; nothing was copied", (await BackAsync()).Error);
        await theirs.SayAsync("SET other 1; RPUSH list more");
        var again = await BackAsync("--overwrite");
        Assert.Equal(1, again.ExitCode);
        Assert.Contains("checkpoint: Redis also has 1 keys that zero does not have, such as other\n", again.Error);
        await theirs.SayAsync("DEL other");
        Assert.Equal(0, (await BackAsync("--overwrite")).ExitCode);
        await theirs.SayAsync("CONFIG SET maxmemory 1");
        var full = await BackAsync("--overwrite");
        Assert.Equal(1, full.ExitCode);
        Assert.Contains("OOM", full.Error);

        Task<CliRun> BackAsync(params string[] options) =>
            CliRun.OfAsync([.. back, .. options, "--socket", cluster.Hosts.SocketPath(0), "--timeout", "60s"]);
    }
}

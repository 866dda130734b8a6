using System.Globalization;
using System.Text.Json;
using Checkpoint.Tests.Caching;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cli.Export;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>What <c>checkpoint migrate</c> makes of a source that changes or fails.</summary>
[Collection(ExportHost.Name)]
[Trait("Category", "Long")]
public sealed class RedisMigrationTests(ExportHost host) : IAsyncLifetime
{
    private readonly FakeRedisSource _redis = new()
    {
        Keys = { ["a"] = ["1"], ["b"] = ["f", "1", "g", "2"], ["c"] = [""], ["d"] = ["4"] },
    };

    public Task InitializeAsync() => host.EmptyAsync();

    public async Task DisposeAsync() => await _redis.DisposeAsync();

    [Fact(DisplayName = "migrate ends with its connection, because a cursor means nothing to a restarted Redis")]
    public async Task Closed()
    {
        _redis.Script = command => command.StartsWith("SCAN 2", StringComparison.Ordinal) ? FakeRedisSource.Close : null;

        var run = await MigrateAsync();

        Assert.Equal((3, "", 1), (run.ExitCode, run.Out, _redis.Connections));
        Assert.Contains("it has closed the connection", run.Error);
    }

    [Fact(DisplayName = "migrate names the keys that a scan has missed, as after a restart behind a proxy, and counts no key twice")]
    public async Task Missed()
    {
        _redis.Keys["e"] = ["5"];
        var hasRestarted = false;
        _redis.Script = command =>
        {
            if (hasRestarted || !command.StartsWith("SCAN 2", StringComparison.Ordinal))
                return null;
            hasRestarted = true;
            return $"*2\r\n{FakeRedisSource.Bulk("4")}{RespClient.Encode("a", "b")}";
        };

        var run = await MigrateAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Matches("^copy: 3 keys copied, .*; 0 not copied; 2 differ\n$", run.Out);
        Assert.Matches("differs: c: only Redis has it\n.*differs: d: only Redis has it\n", run.Error);
    }

    [Theory(DisplayName = "migrate compares both sides at the end, and names each key that has changed meanwhile")]
    [InlineData("a", "2", "the value is different")]
    [InlineData("a", "11", "the value is different")]
    [InlineData("b", "f 2 g 1", "the value is different")]
    [InlineData("c", "f 1", "the type is different")]
    [InlineData("e", "5", "only Redis has it")]
    [InlineData("a", null, "Redis no longer has it")]
    public async Task Changed(string key, string? elements, string reason)
    {
        AfterCopy(() =>
        {
            if (elements is null)
                _redis.Keys.Remove(key);
            else
                _redis.Keys[key] = elements.Split(' ');
        });

        var run = await MigrateAsync("--json");

        Assert.Equal(1, run.ExitCode);
        var difference = Assert.Single(JsonElement.Parse(run.Out).GetProperty("differences").EnumerateArray());
        Assert.Equal((key, reason), (difference.GetProperty("key").GetString(), difference.GetProperty("reason").GetString()));
    }

    [Fact(DisplayName = "migrate names a key whose expiration has changed meanwhile")]
    public async Task Expiration()
    {
        AfterCopy(() => _redis.Script = command => command == "PTTL a" ? ":900000\r\n" : null);

        var run = await MigrateAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("differs: a: the expiration is different", run.Error);
    }

    [Fact(DisplayName = "A key that expires during the copy and a new order of a hash's fields are no differences")]
    public async Task Same()
    {
        AfterCopy(() =>
        {
            _redis.Keys.Remove("a");
            _redis.Keys["b"] = ["g", "2", "f", "1"];
        });
        var script = _redis.Script;
        _redis.Script = command => command == "PTTL a" ? ":1\r\n" : script(command);

        var run = await MigrateAsync();

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
    }

    [Fact(DisplayName = "migrate --overwrite fails if it leaves a key that Redis has deleted, unless that is allowed")]
    public async Task Other_keys()
    {
        await MigrateAsync();
        _redis.Keys.Remove("a");

        var run = await MigrateAsync("--overwrite");
        var allowed = await MigrateAsync("--overwrite", "--allow-other-keys");

        Assert.Equal((1, 0), (run.ExitCode, allowed.ExitCode));
        Assert.StartsWith("checkpoint: copy also has 1 keys that Redis does not have, such as a\n  next: ", run.Error);
        Assert.StartsWith("checkpoint: note: copy also has 1 keys", allowed.Error);
    }

    [Fact(DisplayName = "migrate fails for an empty source in both directions, unless that is allowed")]
    public async Task Empty()
    {
        _redis.Keys.Clear();
        _redis.Script = command => command == "DBSIZE" ? ":0\r\n" : null;

        var run = await MigrateAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("database 0 of Redis has no keys", run.Error);
        Assert.DoesNotContain("copy", (await host.OkAsync("list")).Out);
        Assert.Equal(0, (await MigrateAsync("--allow-empty")).ExitCode);
        Assert.Equal(1, (await MigrateAsync("--to-redis")).ExitCode);
        Assert.Equal(0, (await MigrateAsync("--to-redis", "--allow-empty")).ExitCode);
    }

    [Theory(DisplayName = "migrate copies nothing from a replica that is cut off, or may be, unless that is allowed")]
    [InlineData("master_link_status:down\r\nmaster_link_down_since_seconds:7", "lost its master 7 s ago")]
    [InlineData("master_link_status:up\r\nmaster_last_io_seconds_ago:40", "nothing from its master for 40 s")]
    [InlineData(null, "a replica that refuses INFO")]
    public async Task Stale_replica(string? info, string reason)
    {
        BeReplica(() => info);

        var run = await MigrateAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains(reason, run.Error);
        Assert.DoesNotContain("copy", (await host.OkAsync("list")).Out);
        var allowed = await MigrateAsync("--allow-stale-replica");
        Assert.Equal(0, allowed.ExitCode);
        Assert.Contains(reason, allowed.Error);
    }

    [Theory(DisplayName = "migrate waits until a replica has data from its master, and fails if the link is down after the copy")]
    [InlineData("up", 0)]
    [InlineData("down", 1)]
    public async Task Following_replica(string linkAtEnd, int exitCode)
    {
        var (asked, askedBeforeCopy) = (0, 0);
        AfterCopy(() => askedBeforeCopy = askedBeforeCopy > 0 ? askedBeforeCopy : asked);
        BeReplica(() => $"master_link_status:{(askedBeforeCopy > 0 ? linkAtEnd : "up")}\r\nslave_repl_offset:{(++asked < 4 ? 100 : 114)}");

        var run = await MigrateAsync();

        Assert.Equal((exitCode, 4), (run.ExitCode, askedBeforeCopy));
    }

    [Theory(DisplayName = "migrate keeps the time that a key has left in both directions, although its own clock is wrong")]
    [InlineData(-10)]
    [InlineData(10)]
    public async Task Skew(int minutes)
    {
        _redis.Keys.Clear();
        _redis.Keys["a"] = ["1"];
        var end = TimeProvider.System.GetUtcNow().AddMinutes(30);
        long endInRedis = 0;
        _redis.Script = command =>
        {
            var now = TimeProvider.System.GetUtcNow();
            if (command.Split(' ') is ["PEXPIREAT", _, var time])
                endInRedis = long.Parse(time, CultureInfo.InvariantCulture);
            return command.Split(' ')[0] switch
            {
                "PTTL" => $":{(long)(end - now).TotalMilliseconds}\r\n",
                "TIME" => RespClient.Encode($"{now.ToUnixTimeSeconds()}", $"{now.Millisecond * 1000}"),
                "SET" or "PEXPIREAT" => "+OK\r\n",
                _ => null,
            };
        };
        var clock = new CacheServer.ClockAhead { Ahead = TimeSpan.FromMinutes(minutes) };
        string[] migrate = ["migrate", _redis.Url, "copy", "--overwrite", "--timeout", "30s", "--socket", host.Socket];

        var there = await CliRun.OfAsync(clock, migrate);
        var back = await CliRun.OfAsync(clock, [.. migrate, "--to-redis"]);

        await using var client = await host.ConnectAsCProgramAsync();
        await using var copy = await client.OpenAsync("copy");
        Assert.Equal(end, (await copy.ReadSectionAsync("a")).Expiration!.Value, TimeSpan.FromSeconds(5));
        Assert.Equal(end, DateTimeOffset.FromUnixTimeMilliseconds(endInRedis), TimeSpan.FromSeconds(5));
        Assert.Equal((0, 0), (there.ExitCode, back.ExitCode));
    }

    [Theory(DisplayName = "migrate leaves out and names a hash whose fields expire, or may do so")]
    [InlineData("*2\r\n:-1\r\n:5000\r\n", "some of its fields expire")]
    [InlineData("-NOPERM no hpttl\r\n", "Redis answered NOPERM no hpttl")]
    public async Task Field_expirations(string reply, string reason)
    {
        _redis.Script = command => command.StartsWith("HPTTL", StringComparison.Ordinal) ? reply : null;

        var run = await MigrateAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains($"not copied: b: {reason}", run.Error);
        Assert.Matches("^copy: 3 keys copied, .*; 1 not copied\n$", run.Out);
    }

    [Fact(DisplayName = "migrate fails if Redis has evicted keys meanwhile, because no comparison shows those")]
    public async Task Evicted()
    {
        var evicted = 5;
        AfterCopy(() => evicted = 7);
        var script = _redis.Script;
        const string Memory = "used_memory:9000000\r\nmaxmemory:9100000\r\nmaxmemory_policy:allkeys-lru\r\n";
        _redis.Script = command => command == "INFO" ? FakeRedisSource.Bulk($"{Memory}evicted_keys:{evicted}\r\n") : script(command);

        var run = await MigrateAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("Redis has evicted 2 keys", run.Error);
        Assert.Contains("note: Redis was within 1 MiB of its maxmemory", run.Error);
    }

    [Theory(DisplayName = "migrate --check fails for a Redis that evicts keys, and a copy notes it")]
    [InlineData("maxmemory:9000000000 maxmemory_policy:allkeys-lru", true)]
    [InlineData("maxmemory:9000000000 maxmemory_policy:volatile-ttl", true)]
    [InlineData("maxmemory_policy:volatile-lru", true)]
    [InlineData("maxmemory:0 maxmemory_policy:allkeys-lru", false)]
    [InlineData("maxmemory:9000000000 maxmemory_policy:noeviction", false)]
    public async Task Evicting(string info, bool evicts)
    {
        _redis.Script = command => command == "INFO" ? FakeRedisSource.Bulk(info.Replace(" ", "\r\n")) : null;

        var check = await host.RunAsync(["migrate", _redis.Url, "--check"]);
        var copy = await MigrateAsync();

        Assert.Equal((evicts ? 1 : 0, 0), (check.ExitCode, copy.ExitCode));
        Assert.Matches(evicts ? $"^checkpoint: Redis evicts keys .*{info.Split(':')[^1]}.*\n  next: .*--cache" : "^$", check.Error);
        Assert.Matches(evicts ? "^checkpoint: note: Redis evicts keys .*--cache" : "^$", copy.Error);
    }

    [Theory(DisplayName = "migrate refuses a source that it cannot read whole, and creates no checkpoint")]
    [InlineData("HELLO", "*2\r\n$4\r\nmode\r\n$7\r\ncluster\r\n", 2, "a Sentinel or a Redis Cluster")]
    [InlineData("INFO", "$58\r\nmaster_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n", 3, "has never reached its master")]
    [InlineData("SCAN", "-NOPERM no scan\r\n", 3, "NOPERM no scan")]
    [InlineData("SCAN", "HTTP/1.1 400 Bad Request\r\n", 3, "does not speak the Redis protocol")]
    public async Task Unusable(string name, string reply, int exitCode, string error)
    {
        _redis.Script = command => command.StartsWith(name, StringComparison.Ordinal) ? reply : null;

        var run = await MigrateAsync();

        Assert.Contains(error, run.Error);
        Assert.Equal(exitCode, run.ExitCode);
        Assert.DoesNotContain("copy", (await host.OkAsync("list")).Out);
    }

    [Theory(DisplayName = "migrate names the commands of applications that are missing, also in a check that copies nothing")]
    [InlineData("copy", 1)]
    [InlineData("--check", 1)]
    [InlineData("copy --ignore-missing-commands", 0)]
    public async Task Missing_commands(string arguments, int exitCode)
    {
        string[] used = ["geoadd", "fcall", "client|tracking", "get", "xgroup", "replconf", "command|docs", "config|rewrite"];
        var statistics = string.Concat(used.Select(name => $"cmdstat_{name}:calls=2,usec=9\r\n")) + "cmdstat_sort:calls=0,rejected_calls=1";
        _redis.Script = command => command == "INFO commandstats" ? FakeRedisSource.Bulk(statistics) : null;

        var run = await host.RunAsync(["migrate", _redis.Url.Replace("redis:", "valkey:"), .. arguments.Split(' ')]);

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Matches("CLIENT TRACKING, .*\n.*FCALL, .*\n.*GEOADD, which Redis has run 2 times", run.Error);
        Assert.Matches("4 keys .*; 3 commands missing", run.Out);
        Assert.Equal(arguments != "--check", (await host.OkAsync("list")).Out.Contains("copy"));
    }

    [Fact(DisplayName = "migrate finds client-side caching in Redis 6, which counts all subcommands of CLIENT together")]
    public async Task Tracking_clients()
    {
        _redis.Script = command => command == "INFO" ? FakeRedisSource.Bulk("tracking_clients:3") : null;

        var run = await host.RunAsync(["migrate", _redis.Url, "--check"]);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("missing command: CLIENT TRACKING", run.Error);
    }

    [Fact(DisplayName = "migrate --to-redis refuses a host of Checkpoint, where it could overwrite its own source")]
    public async Task Back_to_itself()
    {
        await MigrateAsync();
        _redis.Script = command => command == "INFO" ? FakeRedisSource.Bulk("server_name:checkpoint") : null;

        var run = await MigrateAsync("--to-redis", "--overwrite");

        Assert.Equal(2, run.ExitCode);
        Assert.Contains("URL names a host of Checkpoint", run.Error);
    }

    [Theory(DisplayName = "migrate says what to do with a dump, or with files for TLS that it cannot use")]
    [InlineData("/backups/monday.rdb", "--dir /backups --dbfilename monday.rdb")]
    [InlineData("appendonly.aof", "--appendonly yes")]
    [InlineData("appendonlydir/appendonly.aof.1.base.rdb", "--appendonly yes")]
    [InlineData("redis://127.0.0.1:1 --redis-certificate absent.pem", "write rediss://")]
    [InlineData("rediss://127.0.0.1:1 --redis-key absent.key", "add --redis-certificate")]
    [InlineData("rediss://127.0.0.1:1 --redis-authority absent.pem", "absent.pem")]
    public async Task Wrong_source(string arguments, string advice) =>
        Assert.Contains(advice, (await host.RunAsync(["migrate", .. arguments.Split(' '), "copy"])).Error);

    private Task<CliRun> MigrateAsync(params string[] options) => host.RunAsync(["migrate", _redis.Url, "copy", .. options]);

    /// <param name="info">Gives lines of INFO, or null to refuse it.</param>
    private void BeReplica(Func<string?> info)
    {
        var script = _redis.Script;
        _redis.Script = command => command switch
        {
            "HELLO 2" => RespClient.Encode("role", "replica"),
            "INFO" => info() is { } lines ? FakeRedisSource.Bulk($"uptime_in_seconds:100\r\n{lines}") : "-NOPERM no info\r\n",
            _ => script(command),
        };
    }

    /// <summary>The expiration of the last key is the last thing that the copy asks for.</summary>
    private void AfterCopy(Action change) => _redis.Script = command =>
    {
        if (command == "PTTL d")
            change();
        return null;
    };
}

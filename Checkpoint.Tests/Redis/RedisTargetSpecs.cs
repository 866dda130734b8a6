using Checkpoint.Tests.Cli;
using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary><c>checkpoint migrate --to-redis</c> exits with 0 only if a real Redis has the keys, and will keep them.</summary>
[Trait("Category", "Long")]
public sealed class RedisTargetSpecs(SharedRedisHost shared) : IClassFixture<SharedRedisHost>, IAsyncLifetime
{
    private RedisServers _redis = null!;
    private RespClient _theirs = null!;
    private RespClient _ours = null!;

    public async Task InitializeAsync()
    {
        _redis = await RedisServers.StartAsync("redis-server", Path.Combine(shared.Cluster.Hosts.Directory, "r"), default);
        _theirs = await RespClient.ConnectAsync(_redis.Port);
        _ours = await shared.Cluster.ConnectAsync();
        await _theirs.SayAsync("FLUSHALL");
        await _ours.SayAsync("FLUSHALL; SET small 1; SETRANGE large 1500000 x; PEXPIRE large 500000");
    }

    public async Task DisposeAsync()
    {
        _ours.Dispose();
        _theirs.Dispose();
        await _redis.DisposeAsync();
    }

    [NeedsFact("redis-server", DisplayName = "A slow transfer does not prolong an expiration")]
    public async Task Slow()
    {
        await _theirs.SayAsync("CLIENT PAUSE 3000 WRITE");

        var run = await MigrateAsync();

        Assert.True(run.ExitCode == 0, run.Error);
        var difference = (await _theirs.CallAsync("PEXPIRETIME", "large")).Number - (await _ours.CallAsync("PEXPIRETIME", "large")).Number;
        Assert.InRange(difference, -1000, 1000);
    }

    [NeedsFact("redis-server", DisplayName = "A value above the limit of Redis is named with that setting, also where CONFIG is refused")]
    public async Task Too_large()
    {
        await _theirs.SayAsync("CONFIG SET proto-max-bulk-len 1mb");

        var told = await MigrateAsync();
        await _theirs.SayAsync("ACL SETUSER default -config");
        var untold = await MigrateAsync("--overwrite");

        Assert.Equal((1, 3), (told.ExitCode, untold.ExitCode));
        Assert.Contains("not copied: large: it has a value of 1500001 bytes, and the proto-max-bulk-len of Redis is 1048576", told.Error);
        Assert.Contains("at a value of 1500001 bytes, which may be above its proto-max-bulk-len", untold.Error);
    }

    [NeedsFact("redis-server", DisplayName = "A replica is refused, even one that takes writes")]
    public async Task Replica()
    {
        var replica = (await _theirs.CallAsync("ROLE")).Items![2].Items![0].Items![1].Text;
        using var client = await RespClient.ConnectAsync(int.Parse(replica));
        await _theirs.SayAsync("WAIT 2 0");
        await client.SayAsync("CONFIG SET replica-read-only no");

        var run = await MigrateToAsync(replica);

        Assert.Equal((1, ":0"), (run.ExitCode, await client.SayAsync("DBSIZE")));
        Assert.Contains("Redis is a replica", run.Error);
    }

    [NeedsFact("redis-server", DisplayName = "A copy that does not fit stops before Redis evicts the keys of another database")]
    public async Task Nearly_full()
    {
        await _ours.CallAsync("EVAL", "for key = 1, 5000 do redis.call('set', key, string.rep('x', 1000)) end", "0");
        await _theirs.SayAsync("SELECT 1; SET other 1; WAIT 2 0");
        var used = (await _theirs.CallAsync("INFO", "memory")).Text.Split("\r\n")[1]["used_memory:".Length..];
        await _theirs.SayAsync($"CONFIG SET maxmemory-policy allkeys-lru; CONFIG SET maxmemory {long.Parse(used) + 4_000_000}");

        var run = await MigrateAsync();

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("Redis is too close to its maxmemory", run.Error);
        Assert.Contains("evicted_keys:0", await _theirs.SayAsync("INFO stats"));
    }

    private Task<CliRun> MigrateAsync(params string[] options) => MigrateToAsync($"{_redis.Port}", options);

    private Task<CliRun> MigrateToAsync(string port, params string[] options) => CliRun.OfAsync(
        ["migrate", $"redis://127.0.0.1:{port}",
            "zero", "--to-redis", .. options, "--socket", shared.Cluster.Hosts.SocketPath(0), "--timeout", "60s"]);
}

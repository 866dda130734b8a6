using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>What a user sees of its own clients, commands and keys, and does not see of another's.</summary>
public sealed class RedisMonitoringTests : IAsyncLifetime
{
    private readonly FakeRedisCluster _cluster = new();
    private RespClient _client = null!;
    private RespClient _stranger = null!;

    public async Task InitializeAsync()
    {
        await _cluster.SetUserAsync("stranger", RedisCluster.Password, "write:theirs");
        _client = await _cluster.ConnectAsync();
        _stranger = await _cluster.ConnectAsync(user: "stranger");
    }

    public Task DisposeAsync()
    {
        _client.Dispose();
        _stranger.Dispose();
        _cluster.Dispose();
        return Task.CompletedTask;
    }

    [Fact(DisplayName = "CLIENT LIST shows the user's own connections")]
    public async Task List()
    {
        using var second = await _cluster.ConnectAsync();
        await second.SayAsync("CLIENT SETNAME worker; CLIENT SETINFO lib-name a\nb; SELECT 1; GET k");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(2));

        var lines = (await _client.CallAsync("CLIENT", "LIST")).Text.Split('\n');

        Assert.Equal(3, lines.Length);
        Assert.Matches(@"^id=\d+ addr=127.0.0.1:\d+ .* name=worker age=2 idle=2 flags=N db=1 .* cmd=get user=default .* lib-name=a_b ", lines[1]);
        Assert.Equal("$", await _client.SayAsync("CLIENT LIST TYPE pubsub"));
        Assert.Matches("^[^\n]* cmd=client.info user=stranger [^\n]*\n$", await _stranger.SayAsync("CLIENT INFO"));
    }

    [Fact(DisplayName = "CLIENT KILL ends the user's own connections, and no other")]
    public async Task Kill()
    {
        using var second = await _cluster.ConnectAsync();
        var id = (await second.CallAsync("CLIENT", "ID")).Number;
        var address = (await second.SayAsync("CLIENT INFO")).Split(' ')[1]["addr=".Length..];

        Assert.Equal(
            ":0; :0; :0; -ERR No such client; -ERR syntax error",
            await _stranger.SayAsync($"CLIENT KILL ID {id}; CLIENT KILL USER default; CLIENT KILL TYPE normal; CLIENT KILL {address}; CLIENT KILL A B"));
        Assert.Equal(":1; +PONG", await _client.SayAsync("CLIENT KILL USER default; PING"));

        await second.ExpectEndAsync();
        Assert.Equal(":1", await _client.SayAsync("CLIENT KILL USER default SKIPME no"));
        await _client.ExpectEndAsync();
    }

    [Fact(DisplayName = "SLOWLOG has the user's own slow commands, shortened")]
    public async Task Slow_log()
    {
        await _client.SayAsync("CLIENT SETNAME app; SET fast 1");
        _cluster.Hosts[0].Clock.AutoAdvanceAmount = TimeSpan.FromMilliseconds(11);
        await _client.SayAsync($"EVAL return(1) 0 {new string('v', 200)}");
        _cluster.Hosts[0].Clock.AutoAdvanceAmount = TimeSpan.Zero;

        Assert.Matches(
            @"^:1; \*\[\*\[:0, :\d+, :\d{5,}, \*\[\$EVAL, \$return\(1\), \$0, \$v{128}\.\.\. \(72 more bytes\)\], \$127.0.0.1:\d+, \$app\]\]$",
            await _client.SayAsync("SLOWLOG LEN; SLOWLOG GET"));
        Assert.Equal(":0; +OK", await _stranger.SayAsync("SLOWLOG LEN; SLOWLOG RESET"));
        Assert.Equal(":1; +OK; *[]", await _client.SayAsync("SLOWLOG LEN; SLOWLOG RESET; SLOWLOG GET -1"));
    }

    [Fact(DisplayName = "INFO and MEMORY USAGE count the user's own keys, memory and commands")]
    public async Task Info()
    {
        await _stranger.SayAsync("SET theirs 1");
        await _client.SayAsync($"SELECT 1; SET a 1; SET b {new string('v', 5000)} EX 9; GET a; GET c");
        var bytes = (await _client.CallAsync("MEMORY", "USAGE", "a")).Number + (await _client.CallAsync("MEMORY", "USAGE", "b", "SAMPLES", "0")).Number;

        var fields = (await _client.CallAsync("INFO")).Text.Split("\r\n").ToHashSet();

        Assert.InRange(bytes, 5001, 6000);
        Assert.Subset(fields, new HashSet<string>
        {
            $"used_memory:{bytes}", "connected_clients:1", "total_connections_received:1", "total_commands_processed:8", "keyspace_misses:1",
        });
        Assert.Equal(["db1:keys=2,expires=1,avg_ttl=0"], fields.Where(field => field.StartsWith("db", StringComparison.Ordinal)));
        Assert.Equal("$(nil)", await _client.SayAsync("MEMORY USAGE theirs"));
    }
}

using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>What the comparison with a real Redis cannot show: several connections, other interfaces, and limits.</summary>
public sealed class RedisCommandTests : IAsyncLifetime
{
    private readonly FakeRedisCluster _cluster = new(size: 2);
    private RespClient _client = null!;

    public async Task InitializeAsync()
    {
        _client = await _cluster.ConnectAsync();
        Assert.Equal("+OK", await _client.SayAsync("FLUSHDB"));
    }

    public Task DisposeAsync()
    {
        _client.Dispose();
        _cluster.Dispose();
        return Task.CompletedTask;
    }

    [Theory(DisplayName = "A pipeline is answered in order")]
    [InlineData("GET a; SET a 1; GET a; INCR a; PING; MGET a b; DEL a; DBSIZE", "$(nil); +OK; $1; :2; +PONG; *[$2, $(nil)]; :1; :0")]
    [InlineData("SET a 1; SELECT 1; GET a; SELECT 2; SELECT 0; GET a", "+OK; +OK; $(nil); -ERR DB index is out of range; +OK; $1")]
    [InlineData("GEOADD l x\r\n+OK", "-ERR unknown command 'GEOADD', with args beginning with: 'l' 'x  +OK' ")]
    [InlineData("SET a 1; MSET b 1  2; SET c 1; EXISTS a b c",
        "+OK; -ERR a key must have 1 to 65535 bytes, and this one has 0; nothing was applied; +OK; :2")]
    [InlineData("MULTI; SET a 1; SELECT 1; EXEC; GET a", "+OK; +QUEUED; -ERR Command not allowed inside a transaction; "
        + "-EXECABORT Transaction discarded because of previous errors.; $(nil)")]
    [InlineData("SUBSCRIBE c; PING; UNSUBSCRIBE; PING", "*[$subscribe, $c, :1]; *[$pong, $]; *[$unsubscribe, $c, :0]; +PONG")]
    public async Task Pipelines(string commands, string replies) => Assert.Equal(replies, await _client.SayAsync(commands));

    [Fact(DisplayName = "Hosts share their keys, and a write through another host aborts an EXEC that watches the key")]
    public async Task Two_hosts()
    {
        using var other = await _cluster.ConnectAsync(1);
        await _client.SayAsync("SET k hello; WATCH k");

        Assert.Equal("$hello", await other.SayAsync("SET k other GET"));

        Assert.Equal("+OK; +QUEUED; *(nil); $other", await _client.SayAsync("MULTI; SET k mine; EXEC; GET k"));
    }

    [Theory(DisplayName = "A lock's fencing number stays through an extension, and is higher for the holder after its expiry")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Fencing(bool isDeletedByPrimary)
    {
        await _client.SayAsync("SET lock a NX PX 90000");
        var first = (await _client.CallAsync("CHECKPOINT.FENCE", "lock", "a")).Number;
        Assert.Equal($"+OK; :{first}; :1", await _client.SayAsync("SET lock a PX 90000; CHECKPOINT.FENCE lock; PEXPIRE lock 5"));

        await _cluster.AdvanceAsync(TimeSpan.FromMilliseconds(100));
        if (isDeletedByPrimary)
            _cluster.Content["zero"].DeleteExpired();

        Assert.Equal("+OK", await _client.SayAsync("SET lock b NX"));
        Assert.Equal("$(nil)", await _client.SayAsync("CHECKPOINT.FENCE lock a"));
        Assert.InRange((await _client.CallAsync("CHECKPOINT.FENCE", "lock", "b")).Number, first + 1, 1L << 53);
    }

    [Fact(DisplayName = "After an unlink, commands go to a new checkpoint of that name")]
    public async Task Unlinked()
    {
        await _client.SayAsync("SET old 1");

        _cluster.Content.Unlink("zero");

        Assert.Equal("+OK; $(nil)", await _client.SayAsync("SET new 2; GET old"));
        Assert.Equal("2"u8.ToArray(), _cluster.Content["zero"].TryLookup("new", long.MaxValue, out _)?.Data.ToArray());
    }

    [Fact(DisplayName = "In a full checkpoint only the command that needs room gets LIMIT; an asynchronous checkpoint is refused")]
    public async Task Foreign_checkpoints()
    {
        _cluster.Content.Create("small", maxSections: 2).Put("a", "1"u8.ToArray());
        _cluster.Content.Create("loose", CreationFlags.WriteActiveReplica).Put("a", "1"u8.ToArray());
        await _cluster.SetUserAsync("foreign", RedisCluster.Password, "write:small", "write:loose");
        using var client = await _cluster.ConnectAsync(user: "foreign");

        Assert.Matches(@"^\+OK; -LIMIT [^;]*; :2; \+OK$", await client.SayAsync("SET b 1; SET c 1; INCR a; RENAME b d"));
        Assert.StartsWith("+OK; -ERR loose is asynchronous", await client.SayAsync("SELECT 1; GET a"));
    }

    [Fact(DisplayName = "The log tells of a checkpoint's own limits, and after a raise an open database reads larger values whole")]
    public async Task Raised_checkpoint()
    {
        var checkpoint = _cluster.Content.Create("raised", maxSections: 2);
        await _cluster.SetUserAsync("raiser", RedisCluster.Password, "write:raised");
        using var client = await _cluster.ConnectAsync(user: "raiser");
        await client.SayAsync("SET a 1");
        Assert.Contains("MaxSections 2, MaxSectionSize 1024", await _cluster.Hosts[0].WarningWithAsync("not created as a Redis database"));

        checkpoint.RaiseSectionSize(1 << 20);
        var value = new string('x', 100_000);
        await client.SayAsync($"SET a {value}");

        Assert.Equal(value, (await client.PipelineAsync([["GET", "a"]]))[0].Text);
    }

    [Fact(DisplayName = "A client may write a large pipeline before it reads, and is dropped when too much is unread")]
    [Trait("Category", "Long")]
    public async Task Unread_replies()
    {
        var value = new string('x', 1 << 20);
        var replies = await _client.PipelineAsync([.. Enumerable.Repeat<string[]>(["SET", "big", value, "GET"], 20)]);
        Assert.All(replies.Skip(1), reply => Assert.Equal(value, reply.Text));

        var answered = _cluster.CommandsAnswered;
        await _client.SendAsync(RespClient.Encode(["MGET", .. Enumerable.Repeat("big", 100)]));
        await Eventually.TrueAsync("the reply is made", () => Task.FromResult(_cluster.CommandsAnswered > answered));

        var warning = _cluster.Hosts[0].NextWarningAsync();
        await _cluster.AdvanceUntilAsync(warning);
        Assert.Matches(@"closed.*redis\.unread-max", await warning);
    }

    [Theory(DisplayName = "A malformed or too large request gets an error after the replies before it, and ends the connection")]
    [InlineData("*2147483648\r\n", "invalid multibulk length")]
    [InlineData(
        "*1\r\n$3000000\r\n", "invalid bulk length: this connection's requests may have 2097152 bytes and 65536 arguments", "LIMIT")]
    [InlineData("*1\r\n$-1\r\n", "invalid bulk length")]
    [InlineData("*1\r\n:1\r\n", "expected '$', got ':'")]
    [InlineData("GET \"a\r\n", "unbalanced quotes in request")]
    public async Task Protocol_errors(string request, string error, string prefix = "ERR")
    {
        await _client.SendAsync($"INCR n\r\n{request}");

        Assert.Equal($":1; -{prefix} Protocol error: {error}", $"{await _client.ReadAsync()}; {await _client.ReadAsync()}");
        await _client.ExpectEndAsync();
    }

    [Fact(DisplayName = "SCAN refuses a pattern that would backtrack for long")]
    public async Task Costly_pattern() => Assert.Equal(
        "+OK; -ERR the pattern needs too much backtracking",
        await _client.SayAsync($"SET {new string('a', 60_000)} 1; SCAN 0 MATCH *{new string('a', 1000)}b"));

    [Fact(DisplayName = "Connections beyond the limit are told so, and the others go on")]
    public async Task Connections()
    {
        await AloneAsync();
        var others = await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => RespClient.ConnectAsync(_cluster.Ports[0])));
        using var last = await RespClient.ConnectAsync(_cluster.Ports[0]);

        Assert.Equal("ERR max number of clients reached", (await last.ReadAsync()).Text);

        Array.ForEach(others, other => other.Dispose());
        await AloneAsync();
    }

    private async Task AloneAsync()
    {
        using var late = new CancellationTokenSource(HostUnderTest.Patience);
        while (!(await _client.SayAsync("INFO clients")).Contains("connected_clients:1\r"))
            late.Token.ThrowIfCancellationRequested();
    }
}

using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Blocked connections at one host, and a producer at another. The rules of the waiters themselves have transcripts.</summary>
public sealed class RedisBlockingTests : IAsyncLifetime
{
    private readonly FakeRedisCluster _cluster = new(size: 2);
    private RespClient _worker = null!;
    private RespClient _neighbor = null!;
    private RespClient _producer = null!;

    public async Task InitializeAsync()
    {
        _worker = await _cluster.ConnectAsync(0);
        _neighbor = await _cluster.ConnectAsync(0);
        _producer = await _cluster.ConnectAsync(1);
    }

    public Task DisposeAsync()
    {
        _worker.Dispose();
        _neighbor.Dispose();
        _producer.Dispose();
        _cluster.Dispose();
        return Task.CompletedTask;
    }

    [Theory(DisplayName = "A write at another host ends the wait")]
    [InlineData("BLPOP a b 0", "RPUSH b 1 2", "*[$b, $1]")]
    [InlineData("BRPOP b b 0", "RPUSH a 1 2; RENAME a b", "*[$b, $2]")]
    [InlineData("BLMOVE a b RIGHT LEFT 0", "RPUSH a 1 2", "$2")]
    [InlineData("BRPOPLPUSH a a 0", "EVAL redis.call('rpush','a',1) 0", "$1")]
    [InlineData("BLMPOP 0 2 a b LEFT COUNT 2", "RPUSH b 1 2 3", "*[$b, *[$1, $2]]")]
    [InlineData("BZPOPMIN a 0", "ZADD a 1 m 2 n", "*[$a, $m, $1]")]
    [InlineData("BZMPOP 1e9 1 a MAX", "ZADD a 1 m 2 n", "*[$a, *[*[$n, $2]]]")]
    [InlineData("XREAD BLOCK 0 STREAMS a b $ $", "XADD b 5-* f v", "*[*[$b, *[*[$5-0, *[$f, $v]]]]]")]
    public async Task Woken(string command, string write, string reply)
    {
        await BlockAsync(command);
        Assert.Contains(" flags=b ", await _neighbor.SayAsync("CLIENT LIST"));

        await _producer.SayAsync(write);

        Assert.Equal(reply, await _worker.ReadAsync(1));
        await BlockedAsync(0);
    }

    [Fact(DisplayName = "Replies before a wait are sent at once, and commands behind it run after its timeout, however long that is")]
    public async Task In_a_pipeline()
    {
        await BlockAsync("INCR n\r\nBLMOVE a b LEFT LEFT 40\r\nINCR n");
        Assert.Equal(":1", await _worker.ReadAsync(1));

        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(35));
        Assert.Equal("$1", await _neighbor.SayAsync("GET n"));
        var nil = _worker.ReadAsync(1);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        await Eventually.TrueAsync("the timeout", async () =>
        {
            await _cluster.AdvanceAsync(TimeSpan.FromMilliseconds(1));
            return await _neighbor.SayAsync("SET step 1; GET n") == "+OK; $2";
        });

        Assert.Equal("*(nil)", await nil);
    }

    [Fact(DisplayName = "In a transaction or script, a blocking command does not wait")]
    public async Task Never_waits() => Assert.EndsWith(
        "*[*(nil), $(nil), *(nil)]; $(nil)",
        await _worker.SayAsync("MULTI; BLPOP a 0; BRPOPLPUSH a b 0; XREAD BLOCK 0 STREAMS s $; EXEC; EVAL return(redis.call('bzpopmin','a',0)) 0"));

    [Theory(DisplayName = "A waiter whose connection ends takes no element, and counts as no refusal")]
    [InlineData("closed")]
    [InlineData("killed")]
    [InlineData("revoked")]
    [InlineData("cut off")]
    public async Task Ended(string how)
    {
        await BlockAsync("BLPOP jobs 0\r\nDEL jobs");

        await EndWorkerAsync(how);

        using var producer = await _cluster.ConnectAsync(1);
        Assert.Equal(":1", await producer.SayAsync("RPUSH jobs job"));
        Assert.Empty(_cluster.Hosts[0].Commits);
        Assert.Empty(_cluster.Refusals);
    }

    [Fact(DisplayName = "A waiter follows its database when that is unlinked and created again")]
    public async Task Replaced_database()
    {
        await BlockAsync("BLPOP jobs 0");

        _cluster.Content.Unlink("zero");
        await _producer.SayAsync("RPUSH jobs job");

        var reply = _worker.ReadAsync(1);
        await Eventually.TrueAsync("the pop", async () =>
        {
            await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
            return await _producer.SayAsync("LLEN jobs") == ":0";
        });
        Assert.Equal("*[$jobs, $job]", await reply);
    }

    [Fact(DisplayName = "A reader may wait for a stream, and may not pop")]
    public async Task Reader()
    {
        await _producer.SayAsync("XADD s 1 f old");
        await _cluster.SetUserAsync("reader", RedisCluster.Password, "read:zero");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        await _neighbor.SayAsync($"AUTH reader {RedisCluster.Password}");
        Assert.StartsWith("+OK; -NOPERM", await _worker.SayAsync($"AUTH reader {RedisCluster.Password}; BLPOP jobs 0"));
        await BlockAsync("XREAD BLOCK 0 STREAMS s $");

        await _producer.SayAsync("XADD s 2 f new");

        Assert.Equal("*[*[$s, *[*[$2-0, *[$f, $new]]]]]", await _worker.ReadAsync(1));
    }

    [Fact(DisplayName = "A wait for too many keys, or for an empty one, is refused")]
    public async Task Limits()
    {
        Assert.Equal(
            "-LIMIT a blocking command may wait for 4096 keys",
            await _worker.SayAsync($"BLPOP {string.Join(' ', Enumerable.Range(0, 4097))} 0"));
        Assert.StartsWith("-ERR a key must have 1 to", await _worker.SayAsync("BLPOP a  0"));
        Assert.Equal(["default blpop 2"], _cluster.Refusals);
    }

    [Fact(DisplayName = "A new id is above the last one of the stream, whatever the clock says and whatever was deleted")]
    public async Task Rising_ids()
    {
        await _producer.SayAsync("XADD s 9000000000000-7 f v; XDEL s 9000000000000-7");

        Assert.Equal("+stream; :0; $9000000000000-8", await _worker.SayAsync("TYPE s; XLEN s; XADD s * f v"));
    }

    private async Task BlockAsync(string commands)
    {
        await _worker.SendAsync($"{commands}\r\n");
        await BlockedAsync(1);
    }

    private Task BlockedAsync(int count) =>
        Eventually.TrueAsync($"{count} blocked clients", async () => (await _neighbor.SayAsync("INFO clients")).Contains($"blocked_clients:{count}\r"));

    private async Task EndWorkerAsync(string how)
    {
        switch (how)
        {
            case "closed":
                _worker.Dispose();
                await BlockedAsync(0);
                return;
            case "killed":
                await _neighbor.SayAsync("CLIENT KILL TYPE normal");
                break;
            case "revoked":
                await _cluster.SetUserAsync("default", RedisCluster.Password, "write:zero");
                break;
            default:
                _cluster.Hosts[0].HasLease = false;
                break;
        }

        await _cluster.AdvanceUntilAsync(_worker.ExpectEndAsync());
    }
}

namespace Checkpoint.Tests.Redis;

public sealed class RedisBitTests : IDisposable
{
    private readonly FakeRedisCluster _cluster = new(1, "checkpoint.sessions.in-flight-max=4MiB");

    public void Dispose() => _cluster.Dispose();

    [Theory(DisplayName = "The commands on bits read and change strings")]
    [InlineData("SETBIT k 1 1; SETBIT k 7 1; GET k; GETBIT k 7; GETBIT k 4294967295", ":0; :0; $A; :1; :0")]
    [InlineData("SET k aaaaaaaaaaaa; BITCOUNT k; BITCOUNT k -2 -1; BITCOUNT k 2 9 BIT", "+OK; :36; :6; :3")]
    [InlineData("BITFIELD k SET i16 0 -1; BITPOS k 0; BITPOS k 0 0 -1; BITPOS k 1 3 9 BIT", "*[:0]; :16; :-1; :3")]
    [InlineData("MSET a ab b B; SETEX k 99 v; BITOP OR k a b; GET k; TTL k", "+OK; +OK; :2; $cb; :-1")]
    [InlineData("SETEX k 99 v; SETBIT k 0 1; TTL k; BITOP NOT k absent; EXISTS k", "+OK; :0; :99; :0; :0")]
    [InlineData("BITFIELD k INCRBY u4 3 17 OVERFLOW SAT INCRBY u4 3 99 OVERFLOW FAIL INCRBY u4 3 1", "*[:1, :15, $(nil)]")]
    [InlineData("BITFIELD k OVERFLOW SAT SET i8 0 -9223372036854775808; BITFIELD_RO k GET i8 0", "*[:0]; *[:-128]")]
    [InlineData("BITFIELD k SET u8 #2305843009213693952 1", "-ERR bit offset is not an integer or out of range")]
    [Trait("Category", "Long")]
    public async Task Replies(string commands, string replies)
    {
        using var client = await _cluster.ConnectAsync();

        Assert.Equal(replies, await client.SayAsync(commands));
    }

    [Theory(DisplayName = "A write beyond the largest value changes nothing, and counts as a refusal")]
    [InlineData("SETBIT k 536870912 1")]
    [InlineData("BITFIELD k SET u8 0 1 SET u8 536870905 1")]
    public async Task Too_far(string command)
    {
        using var client = await _cluster.ConnectAsync();

        Assert.EndsWith("a key may take 64 MiB; :0", await client.SayAsync($"{command}; EXISTS k"));
        Assert.Single(_cluster.Refusals);
    }

    [Theory(DisplayName = "Each pass over a value counts towards the limit of a run, although the value is read only once")]
    [InlineData("BITCOUNT k")]
    [InlineData("BITPOS k 1")]
    [InlineData("BITOP AND other k k")]
    public async Task Charged(string command)
    {
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync("SETBIT k 800000 1");

        var replies = await client.PipelineAsync([["MULTI"], .. Enumerable.Repeat(command.Split(' '), 50), ["EXEC"]]);

        Assert.Contains("may read and write 4194304 bytes", replies[^1].Text);
    }

    [Fact(DisplayName = "Setting a bit to the value that it has replicates nothing")]
    public async Task Unchanged()
    {
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync("SETBIT k 9 1");
        _cluster.Hosts[0].Commits.Clear();

        Assert.Equal(":1", await client.SayAsync("SETBIT k 9 1"));

        Assert.Empty(_cluster.Hosts[0].Commits);
    }

    [Theory(DisplayName = "Many small changes of a long string are charged its length once")]
    [InlineData("'setbit', 'k', i * 20000, 1")]
    [InlineData("'setrange', 'k', i * 2000, '@'")]
    [InlineData("'append', 'k', '@'")]
    public async Task Many_changes(string arguments)
    {
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync("SETBIT k 7200000 1");

        var reply = await client.CallAsync("EVAL", $"for i = 1, 350 do redis.call('getbit', 'k', i) redis.call({arguments}) end", "0");

        Assert.Equal("$(nil) :351", $"{reply} {await client.SayAsync("BITCOUNT k")}");
    }

    [Fact(DisplayName = "A change in place alters neither an earlier reply nor a copy")]
    public async Task Changes_are_not_shared()
    {
        using var client = await _cluster.ConnectAsync();

        var replies = await client.SayAsync("MULTI; SETRANGE k 0 a; GET k; SETRANGE k 0 b; COPY k c; SETBIT k 7 1; MGET k c; EXEC");

        Assert.EndsWith("*[:1, $a, :1, :1, :0, *[$c, $b]]", replies);
    }
}

using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using Checkpoint.Redis;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Databases with a limit of their own, and caches.</summary>
public sealed class RedisMemoryTests : IDisposable
{
    private const int Limit = 1 << 20;

    private static readonly string Value = new('v', 1000);

    private readonly FakeRedisCluster _cluster = new(size: 2);

    private long Used => _cluster.Content["zero"].Usage.Bytes;

    public void Dispose() => _cluster.Dispose();

    [Fact(DisplayName = "At its limit a database refuses only what needs more memory, evicts nothing, and leaves the others alone")]
    public async Task Limited()
    {
        await _cluster.LimitAsync("zero", "1MiB");
        using var client = await _cluster.ConnectAsync();

        var replies = await WriteAsync(client, 0, 1000, Value);

        var stored = replies.Count(reply => reply.Text == "OK");
        Assert.All(replies.Skip(stored), reply => Assert.Matches("^OOM .*this database may take 1048576 bytes", reply.Text));
        Assert.InRange(Used, Limit - 2000, Limit);
        Assert.Equal($":{stored}", await client.SayAsync("DBSIZE"));
        foreach (var growth in new[] { $"HSET h f {Value}{Value}", $"MULTI; SET n {Value}{Value}; EXEC", "EVAL redis.call('set','n',('x'):rep(2000)) 0" })
            Assert.Contains("-OOM ", await client.SayAsync(growth));
        Assert.Equal("+OK; :1; +OK; :1; +OK", await client.SayAsync($"SET k0 {Value}; EXPIRE k0 9; RENAME k1 j1; DEL k2; SET n {Value}"));
        Assert.Equal("+OK; +OK", await client.SayAsync($"SELECT 1; SET other {Value}{Value}"));
    }

    [Fact(DisplayName = "A collection grows only to its database's limit, and can then still be read and shortened, and messages still go out")]
    [Trait("Category", "Long")]
    public async Task Limited_collection()
    {
        await _cluster.LimitAsync("zero", "1MiB");
        using var client = await _cluster.ConnectAsync();

        List<RespValue> replies = [];
        while (replies.Count < 2000 && replies.LastOrDefault()?.Kind != '-')
            replies.Add(await client.CallAsync("RPUSH", "list", Value));

        Assert.StartsWith("OOM ", replies[^1].Text);
        Assert.InRange(Used, Limit - 20_000, Limit);
        Assert.Equal($":{replies.Count - 1}; ${Value}; :0", await client.SayAsync("LLEN list; LPOP list; PUBLISH news full"));
    }

    [Theory(DisplayName = "A cache that two hosts write stays at its limit, and keeps the keys that were written last")]
    [InlineData(10, 40_000)]
    [InlineData(1000, 4000)]
    [InlineData(40_000, 200)]
    [Trait("Category", "Long")]
    public async Task Cache(int size, int count)
    {
        await _cluster.LimitAsync("zero", "1MiB", "--cache");
        RespClient[] clients = [await _cluster.ConnectAsync(0), await _cluster.ConnectAsync(1)];
        var value = new string('v', size);
        var step = count / 200;

        for (var round = 0; round < 200; round++)
        {
            var client = clients[round % 2];
            Assert.All(await WriteAsync(client, round * step, step, value), reply => Assert.Equal("OK", reply.Text));
            await client.SayAsync("INCR rewritten");
            Assert.InRange(Used, round < 100 ? 0 : Limit * 0.9, Limit);
        }

        var newest = _cluster.Content["zero"].Usage.Sections / 3;
        Assert.Equal(newest, (await clients[0].CallAsync(["EXISTS", .. Enumerable.Range(count - newest, newest).Select(key => $"k{key}")])).Number);
        Assert.Equal("$200; :0", await clients[0].SayAsync("GET rewritten; EXISTS k0 k1 k2"));
        Assert.Matches("evicted_keys:[1-9]", await clients[0].SayAsync("INFO stats"));
        Array.ForEach(clients, client => client.Dispose());
    }

    [Fact(DisplayName = "A cache refuses a value above its limit without evicting, and shrinks when the limit is lowered")]
    public async Task Cache_with_a_lower_limit()
    {
        await _cluster.LimitAsync("zero", "1MiB", "--cache");
        using var client = await _cluster.ConnectAsync();
        await WriteAsync(client, 0, 500, Value);
        Assert.Matches("^-OOM [^;]*; :500$", await client.SayAsync($"SET large {new string('v', Limit)}; DBSIZE"));

        await _cluster.LimitAsync("zero", "256KiB", "--cache");

        for (var key = 500; key < 700; key++)
            Assert.Equal("+OK", await client.SayAsync($"SET k{key} {Value}"));
        Assert.InRange(Used, 0, Limit / 4);
    }

    [Fact(DisplayName = "A collection in a cache grows only to the cache's limit, and can then be shortened")]
    public async Task Collection_in_a_cache()
    {
        await _cluster.LimitAsync("zero", "1MiB", "--cache");
        using var client = await _cluster.ConnectAsync();

        var replies = await client.PipelineAsync([.. Enumerable.Repeat<string[]>(["RPUSH", "list", Value], 1500)]);

        Assert.StartsWith("OOM ", replies[^1].Text);
        Assert.InRange(Used, Limit - 20_000, Limit);
        Assert.Equal("+OK; :1", await client.SayAsync("LTRIM list 0 0; LLEN list"));
    }

    [Fact(DisplayName = "A cache that nobody uses shrinks to a lowered limit, and not much further")]
    public async Task Idle_cache()
    {
        using (var client = await _cluster.ConnectAsync())
            await WriteAsync(client, 0, 900, Value);

        await _cluster.LimitAsync("zero", "256KiB", "--cache");

        await Eventually.TrueAsync("the cache is within its limit", () => Task.FromResult(Used <= Limit / 4));
        Assert.InRange(Used, Limit / 4 * 0.9, Limit / 4);
    }

    [Fact(DisplayName = "A host that is slow to evict stops when the others have brought the cache within its limit")]
    public async Task Slow_eviction()
    {
        var cache = _cluster.Content.FindOrCreate(new("zero"), RedisKeys.Attributes);
        var keys = Enumerable.Range(0, 900).Select(key => new SectionId($"k{key}")).ToList();
        keys.ForEach(key => cache.Put(key, new byte[1000]));
        var host = _cluster.Hosts[0];
        var grant = RedisGrant.Parse("write:zero");
        var guard = new MemoryGuard(grant, host, () => new("zero", Limit / 4, IsCache: true), HostUnderTest.Patience);
        using var handle = await DatabaseHandle.OpenAsync(grant, host, HostUnderTest.Patience);
        TaskCompletionSource arrival = new();
        host.CommitDelay = arrival.Task;
        var trimming = guard.TrimAsync(handle);
        await Eventually.TrueAsync("the host evicts", () => Task.FromResult(!host.Commits.IsEmpty));

        // The other hosts evict the same keys first, and then all that is still too much.
        foreach (var key in host.Commits.Single().Conditions.Select(condition => condition.Id).Concat(keys).TakeWhile(_ => Used > Limit / 4))
            cache.Execute(new SessionProtocol.Change(0, new ContentOp.DeleteSection(key)));
        var used = Used;
        arrival.SetResult();
        await trimming;

        Assert.Equal(used, Used);
    }

    [Theory(DisplayName = "A collection that has filled its database frees memory for other keys when 70% of it are removed")]
    [InlineData("ZADD", "ZREM")]
    [InlineData("HSET", "HDEL")]
    [Trait("Category", "Long")]
    public async Task Freed(string add, string remove)
    {
        await _cluster.LimitAsync("zero", "1MiB");
        using var client = await _cluster.ConnectAsync();
        var count = 0;
        while ((await client.CallAsync([add, "key", .. Enumerable.Range(count, 50).SelectMany(number => new[] { $"{number}", $"{number}" })])).Kind == ':')
            count += 50;

        foreach (var members in Enumerable.Range(0, count * 7 / 10).Chunk(100))
            Assert.Equal(members.Length, (await client.CallAsync([remove, "key", .. members.Select(number => $"{number}")])).Number);

        Assert.All(await WriteAsync(client, 0, 250, Value), reply => Assert.Equal("OK", reply.Text));
    }

    [Fact(DisplayName = "A database above its limit lets a value of a collection become shorter, even if its page has to move for that")]
    public async Task Shorter_above_the_limit()
    {
        using var client = await _cluster.ConnectAsync();
        await client.CallAsync(["RPUSH", "key", .. Enumerable.Repeat(new string('v', 33_000), 10)]);
        await _cluster.LimitAsync("zero", "64KiB");

        Assert.Equal("+OK", await client.SayAsync($"LSET key 5 {new string('v', 5000)}"));
    }

    [Theory(DisplayName = "A limit is written without asking a host, unless it is wrong")]
    [InlineData("zero 1MiB", "")]
    [InlineData("zero 1MiB --force", "")]
    [InlineData("absent 1MiB", "may write absent")]
    [InlineData("zero 100", "at least 64 KiB")]
    [InlineData("zero none --cache", "a cache needs a limit")]
    public async Task Limit_command(string arguments, string error)
    {
        var isValid = error == "";

        var run = await CliRun.OfAsync(["users", "limit", _cluster.Users, .. arguments.Split(' ')]);

        Assert.Contains(error, run.Error);
        Assert.Equal((isValid, isValid, isValid), (run.ExitCode == 0, run.Error == "", UsersFile.Read(_cluster.Users).Limits.Count == 1));
    }

    private static Task<List<RespValue>> WriteAsync(RespClient client, int first, int count, string value) =>
        client.PipelineAsync([.. Enumerable.Range(first, count).Select(key => new[] { "SET", $"k{key}", value })]);
}

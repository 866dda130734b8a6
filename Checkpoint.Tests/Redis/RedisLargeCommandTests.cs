using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Commands on very many keys, with the default limits.</summary>
[Trait("Category", "Long")]
public sealed class RedisLargeCommandTests : IAsyncLifetime
{
    /// <summary>It deletes the members of a set as keys, in the way that tagged caches do.</summary>
    public const string Invalidate = """
        local cursor = '0'
        repeat
          local page = redis.call('sscan', KEYS[1], cursor, 'count', 5000)
          local deleted = {}
          cursor = page[1]
          for _, name in ipairs(page[2]) do
            if pcall(redis.call, 'del', ARGV[1] .. name) then table.insert(deleted, name) end
          end
          if #deleted > 0 then redis.call('srem', KEYS[1], unpack(deleted)) end
        until cursor == '0'
        """;

    /// <summary>With it a key has 70 bytes.</summary>
    public static readonly string Prefix = new('c', 64);

    private readonly FakeRedisCluster _cluster = new(
        1, "checkpoint.redis.request-max=16MiB", "checkpoint.redis.script-memory-max=16MiB", "checkpoint.redis.script-instructions-max=10000000");

    private RespClient _client = null!;

    /// <summary>Sets the keys, and adds their names to the set "tag".</summary>
    /// <returns>The keys.</returns>
    public static async Task<List<string>> FillAsync(RespClient client, int count)
    {
        var names = Enumerable.Range(0, count).Select(number => $"{number:000000}").ToList();
        foreach (var some in names.Chunk(10_000))
        {
            var replies = await client.PipelineAsync(["MSET", .. some.SelectMany(name => new[] { Prefix + name, "v" })], ["SADD", "tag", .. some]);
            Assert.Equal($"+OK; :{some.Length}", string.Join("; ", replies));
        }

        return names.ConvertAll(name => Prefix + name);
    }

    public async Task InitializeAsync() => _client = await _cluster.ConnectAsync();

    public Task DisposeAsync()
    {
        _client.Dispose();
        _cluster.Dispose();
        return Task.CompletedTask;
    }

    [Theory(DisplayName = "A script or one DEL deletes 200,000 keys in one commit")]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Release")]
    public async Task Deleted(bool byScript)
    {
        var keys = await FillAsync(_client, 200_000);
        _cluster.Hosts[0].Commits.Clear();

        var reply = await _client.CallAsync(byScript ? ["EVAL", Invalidate, "1", "tag", Prefix] : ["DEL", "tag", .. keys]);

        Assert.Equal(byScript ? "$(nil)" : ":200001", $"{reply}");
        Assert.Equal(200_001, Assert.Single(_cluster.Hosts[0].Commits).Changes.Count);
        Assert.Equal(":0", await _client.SayAsync("DBSIZE"));
    }

    [Fact(DisplayName = "A large command asks for priority at once, and marks its retry as such even if nothing is left to change")]
    public async Task Priority()
    {
        await FillAsync(_client, 10_241);
        _cluster.Hosts[0].Commits.Clear();
        var release = new TaskCompletionSource();
        _cluster.Hosts[0].CommitDelay = release.Task;
        var invalidating = _client.CallAsync("EVAL", Invalidate, "1", "tag", Prefix);
        await Eventually.TrueAsync("the commit begins", () => Task.FromResult(!_cluster.Hosts[0].Commits.IsEmpty));

        _cluster.Content["zero"].Execute(new SessionProtocol.Change(0, new ContentOp.DeleteSection("tag")));
        release.SetResult();

        Assert.True((await invalidating).IsNil);
        Assert.Equal([(true, false), (true, true)], _cluster.Hosts[0].Commits.Select(commit => (commit.AsksPriority, commit.IsEmpty)));
    }

    [Fact(DisplayName = "Before protocol 7 a command on more than 10,240 keys is refused, with the advice to upgrade")]
    public async Task Before_the_upgrade()
    {
        _cluster.Hosts[0].Protocol = ProtocolFor.LargeTransactions - 1;
        var keys = await FillAsync(_client, 10_241);

        Assert.Matches("10240 keys.*checkpoint upgrade.*nothing was applied", (await _client.CallAsync(["DEL", .. keys])).Text);

        Assert.Equal(10_240, (await _client.CallAsync(["DEL", .. keys[1..]])).Number);
    }
}

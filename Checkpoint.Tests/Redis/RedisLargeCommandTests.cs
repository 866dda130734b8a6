using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Commands on very many keys, with the default limits.</summary>
[Trait("Category", "Long")]
public sealed class RedisLargeCommandTests() : ConnectedRedisTests(
    1, "checkpoint.redis.request-max=16MiB", "checkpoint.redis.script-memory-max=16MiB", "checkpoint.redis.script-instructions-max=10000000")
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

    [Theory(DisplayName = "A script or one DEL deletes 200,000 keys in one commit")]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Release")]
    public async Task Deleted(bool byScript)
    {
        var keys = await FillAsync(Client, 200_000);
        Cluster.Hosts[0].Commits.Clear();

        var reply = await Client.CallAsync(byScript ? ["EVAL", Invalidate, "1", "tag", Prefix] : ["DEL", "tag", .. keys]);

        Assert.Equal(byScript ? "$(nil)" : ":200001", $"{reply}");
        Assert.Equal(200_001, Assert.Single(Cluster.Hosts[0].Commits).Changes.Count);
        Assert.Equal(":0", await Client.SayAsync("DBSIZE"));
    }

    [Fact(DisplayName = "A large command asks for priority at once, and marks its retry as such even if nothing is left to change")]
    public async Task Priority()
    {
        await FillAsync(Client, 10_241);
        Cluster.Hosts[0].Commits.Clear();
        var release = new TaskCompletionSource();
        Cluster.Hosts[0].CommitDelay = release.Task;
        var invalidating = Client.CallAsync("EVAL", Invalidate, "1", "tag", Prefix);
        await Eventually.TrueAsync("the commit begins", () => Task.FromResult(!Cluster.Hosts[0].Commits.IsEmpty));

        Cluster.Content["zero"].Execute(new SessionProtocol.Change(0, new ContentOp.DeleteSection("tag")));
        release.SetResult();

        Assert.True((await invalidating).IsNil);
        Assert.Equal([(true, false), (true, true)], Cluster.Hosts[0].Commits.Select(commit => (commit.AsksPriority, commit.IsEmpty)));
    }
}

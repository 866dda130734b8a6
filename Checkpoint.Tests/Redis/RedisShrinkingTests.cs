using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Tests.Cluster;

namespace Checkpoint.Tests.Redis;

/// <summary>A collection's memory follows its content.</summary>
[Trait("Category", "Long")]
public sealed class RedisShrinkingTests() : ConnectedRedisTests(1, "checkpoint.sessions.in-flight-max=16MiB", "checkpoint.redis.unread-max=1MiB")
{
    [Fact(DisplayName = "A queue that takes most of its database can be moved to another list")]
    public async Task Move()
    {
        await Cluster.LimitAsync("zero", "32MiB");
        await FillAsync("RPUSH q JOB", 24_000);

        for (var moved = 1000; moved <= 24_000; moved += 1000)
        {
            var jobs = (await Client.CallAsync("LPOP", "q", "1000")).Items!.Select(job => job.Text).ToList();
            Assert.Equal(Enumerable.Range(moved - 999, 1000).Select(JobOf), jobs);
            Assert.Equal($":{moved}", $"{await Client.CallAsync(["RPUSH", "r", .. jobs])}");
        }
    }

    [Theory(DisplayName = "A command trims more than it may read, and the memory returns without a further write")]
    [InlineData("RPUSH q JOB", "LTRIM q -2000 -1", "LRANGE q 0 -1")]
    [InlineData("ZADD q N JOB", "ZREMRANGEBYSCORE q 0 18000", "ZRANGE q 0 -1")]
    [InlineData("XADD q N f JOB", "XTRIM q MAXLEN 2000", "XRANGE q - +")]
    public async Task Trim(string add, string trim, string read)
    {
        await FillAsync(add, 2000, first: 18_001);
        var content = await Client.SayAsync(read);
        var fresh = await UsageAsync();
        await Client.SayAsync("DEL q");
        await FillAsync(add, 20_000);

        Assert.Matches(@"^(\+OK|:18000)$", await Client.SayAsync(trim));

        await Eventually.TrueAsync("the key shrinks", async () => await UsageAsync() < 1.5 * fresh);
        Assert.True(content == await Client.SayAsync(read));
    }

    [Fact(DisplayName = "RENAME judges a list by its content, even before its pages are given back")]
    public async Task Rename()
    {
        await FillAsync("RPUSH q JOB", 70_000);

        Assert.EndsWith("*[+OK, +OK]; :3000", await Client.SayAsync("MULTI; LTRIM q 0 2999; RENAME q r; EXEC; LLEN r"));
    }

    [Fact(DisplayName = "A client that reads gets replies above unread-max, and an error above the limit of a command")]
    public async Task Long_reply()
    {
        await FillAsync("RPUSH q JOB", 20_000);

        var replies = await Client.PipelineAsync(["LRANGE", "q", "0", "13999"], ["LRANGE", "q", "0", "13999"], ["LRANGE", "q", "0", "-1"]);

        Assert.Equal([14_000, 14_000, null], replies.Select(reply => reply.Items?.Count));
        Assert.StartsWith("LIMIT", replies[2].Text);
    }

    private static string JobOf(int number) => $"{number}".PadRight(980, 'j');

    private async Task<long> UsageAsync() => (await Client.CallAsync("MEMORY", "USAGE", "q")).Number;

    private async Task FillAsync(string shape, int count, int first = 1)
    {
        var commands = Enumerable.Range(first, count).Select(number => shape.Replace("JOB", JobOf(number)).Replace("N", $"{number}").Split(' '));
        foreach (var some in commands.Chunk(1000))
            Assert.DoesNotContain(await Client.PipelineAsync(some), reply => reply.Kind == '-');
    }
}

namespace Checkpoint.Tests.Redis;

/// <summary>Lua's unpack takes more values than in Redis, and yet a script can search for its limit.</summary>
public sealed class RedisUnpackTests
{
    /// <summary>It tries the sizes that Dramatiq tries.</summary>
    private const string Search = """
        local count, list = 999, {}
        repeat
          count = count * 2
          for index = 1, count do list[index] = index end
        until not pcall(unpack, list)
        return count / 2
        """;

    [Theory(DisplayName = "A script that doubles a table until unpack fails finds the size that it finds in Redis")]
    [InlineData("16MiB", 10_000_000)]
    [InlineData("1MiB", 10_000_000)]
    [InlineData("256MiB", 1_000_000)]
    [Trait("Category", "Long")]
    public async Task Searched(string memory, int instructions)
    {
        using var cluster = ClusterWith(memory, instructions);
        using var client = await cluster.ConnectAsync();

        Assert.Equal(":7992", $"{await client.CallAsync("EVAL", Search, "0")}");
        Assert.Empty(cluster.Refusals);
    }

    [Fact(DisplayName = "A script can pass as many job ids to its commands as the search has found")]
    public async Task Used()
    {
        const string Script = """
            local ids = {}
            for index = 1, ARGV[1] do ids[index] = string.format('%036d', index) end
            return {redis.call('sadd', 'jobs', unpack(ids)), redis.call('srem', 'jobs', unpack(ids))}
            """;
        using var cluster = ClusterWith();
        using var client = await cluster.ConnectAsync();
        var size = (await client.CallAsync("EVAL", Search, "0")).Text;

        Assert.Equal($"*[:{size}, :{size}]", $"{await client.CallAsync("EVAL", Script, "0", size)}");
    }

    [Theory(DisplayName = "Within its limits a script unpacks far more values than Redis allows, also after another one's search")]
    [InlineData("return select('#', unpack(list))")]
    [InlineData("return select('#', pcall(unpack, list)) - 1")]
    [Trait("Category", "Long")]
    public async Task Many(string script)
    {
        using var cluster = ClusterWith();
        using var client = await cluster.ConnectAsync();
        await client.CallAsync("EVAL", Search, "0");

        var reply = await client.CallAsync("EVAL", $"local list = {{}} for index = 1, 1e5 do list[index] = index end {script}", "0");

        Assert.Equal(":100000", $"{reply}");
    }

    [Theory(DisplayName = "A script is not run again after it has called a command, and a second run has limits too")]
    [InlineData($"redis.call('incr', 'n') {Search}")]
    [InlineData("while true do pcall(unpack, {}, 1, 9000) end")]
    public async Task Stopped(string script)
    {
        using var cluster = ClusterWith(instructions: 1_000_000);
        using var client = await cluster.ConnectAsync();

        Assert.EndsWith("nothing was applied", (await client.CallAsync("EVAL", script, "0")).Text);
        Assert.Equal(":0", await client.SayAsync("EXISTS n"));
    }

    private static FakeRedisCluster ClusterWith(string memory = "16MiB", int instructions = 10_000_000) =>
        new(1, $"checkpoint.redis.script-memory-max={memory}", $"checkpoint.redis.script-instructions-max={instructions}");
}

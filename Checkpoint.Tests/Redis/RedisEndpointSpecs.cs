namespace Checkpoint.Tests.Redis;

/// <summary>The short suite's one Redis spec on a real host. The rules are tested on <see cref="FakeRedisCluster"/>.</summary>
public sealed class RedisEndpointSpecs
{
    [Fact(DisplayName = "A real host serves Redis clients, and shares their keys with the other interfaces")]
    public async Task Shared_content()
    {
        await using var cluster = new RedisCluster(1);
        await cluster.StartAsync(0);
        using var client = await cluster.ConnectAsync();
        await client.SayAsync("SET k hello; WATCH k");
        Assert.Equal("hello", await cluster.RunAsync("get", "zero", "k"));

        await cluster.RunAsync("put", "zero", "k", "other");

        Assert.Equal("+OK; +QUEUED; *(nil); $other", await client.SayAsync("MULTI; SET k mine; EXEC; GET k"));
        Assert.Equal("$other; *[$0, *[$k]]; :1", await client.SayAsync("EVAL return(redis.call('get','k')) 0; SCAN 0; DBSIZE"));
        Assert.Equal("+OK; :0", await client.SayAsync("FLUSHDB; DBSIZE"));
    }
}

using Checkpoint.Protocol;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>The events that <see cref="RedisEventComparisonSpecs"/> cannot compare with those of Redis.</summary>
public sealed class RedisEventTests() : ConnectedRedisTests(2)
{
    [Theory(DisplayName = "The flags of Spring Session and of all events are accepted, and the events come")]
    [InlineData("Egx")]
    [InlineData("KEA")]
    [InlineData("Klshzt")]
    public async Task Flags(string flags)
    {
        using var subscriber = await SubscribeAsync();

        await Client.SayAsync($"CONFIG SET notify-keyspace-events {flags}; HSET h f v; LPUSH l v; EXPIRE h 100");

        Assert.Equal("hset h; lpush l; expire h", await EventsAsync(subscriber, 3));
        Assert.Empty(Cluster.Refusals);
    }

    [Fact(DisplayName = "A key that a cache evicts is announced as evicted")]
    public async Task Evicted()
    {
        await Cluster.LimitAsync("zero", "1MiB", "--cache");
        await Client.SayAsync($"SET old {new string('v', 600_000)}");
        using var subscriber = await SubscribeAsync();

        await Client.SayAsync($"SET new {new string('v', 600_000)}");

        Assert.Equal("evicted old; set new", await EventsAsync(subscriber, 2));
    }

    [Fact(DisplayName = "A cluster of 0.9 gets only the commits that it knows, and the operator is told of the missing events")]
    public async Task Before_the_upgrade()
    {
        Host.Protocol = ProtocolFor.RedisTransactions - 1;
        using var subscriber = await SubscribeAsync();

        Assert.Equal("+OK", await Client.SayAsync("CONFIG SET notify-keyspace-events Egx"));
        await Client.SayAsync("WATCH k; MULTI; HSET h f v; EXEC; FLUSHDB");

        Assert.Equal("set h; del h", await EventsAsync(subscriber, 2));
        Assert.All(Host.Commits, commit => Assert.True(commit.Events is null && commit.Conditions.All(one => one.Since is null)));
        Assert.Contains("checkpoint upgrade", await Host.WarningWithAsync("config|set"));
    }

    private static async Task<string> EventsAsync(RespClient subscriber, int count)
    {
        List<string> events = [];
        while (events.Count < count && (await subscriber.ReadAsync()).Items is [.., var channel, var key])
            events.Add($"{channel.Text.Split(':')[1]} {key.Text}");
        return string.Join("; ", events);
    }

    private async Task<RespClient> SubscribeAsync()
    {
        var subscriber = await Cluster.ConnectAsync(1);
        await subscriber.SayAsync("PSUBSCRIBE __keyevent@0__:*");
        return subscriber;
    }
}

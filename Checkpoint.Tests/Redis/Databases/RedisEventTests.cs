using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>The events that <see cref="RedisEventComparisonSpecs"/> cannot compare with those of Redis.</summary>
public sealed class RedisEventTests() : ConnectedRedisTests(2)
{
    [Theory(DisplayName = "The flags that were last set at any host choose the events at all hosts")]
    [InlineData("Egx", "gxE", "expire h; del l; expired gone")]
    [InlineData("Ex", "xE", "expired gone")]
    [InlineData("KEA", "AKE", "hset h; lpush l; expire h; del l; set gone; expired gone")]
    [InlineData("Klshzt", "lshztK", "")]
    [InlineData("", "", "")]
    public async Task Flags(string flags, string shown, string events)
    {
        using var subscriber = await SubscribeAsync();
        using var other = await Cluster.ConnectAsync(1);
        await subscriber.SayAsync("SUBSCRIBE end");
        await other.SayAsync("CONFIG SET notify-keyspace-events El");

        await Client.CallAsync("CONFIG", "SET", "notify-keyspace-events", flags);
        await Client.SayAsync("HSET h f v; LPUSH l v; EXPIRE h 100; DEL l");
        Cluster.Content["zero"].Put("gone", "1"u8.ToArray(), expirationTime: 1);
        Cluster.Content["zero"].DeleteExpired();
        await Client.SayAsync("PUBLISH end now");

        Assert.Equal(events, await EventsAsync(subscriber, int.MaxValue));
        Assert.EndsWith($"${shown}]", await other.SayAsync("CONFIG GET notify-keyspace-events"));
        Assert.Empty(Cluster.Refusals);
    }

    [Fact(DisplayName = "The flags of one user take no event from another")]
    public async Task Other_user()
    {
        await Cluster.SetUserAsync("reader", RedisCluster.Password, "read:zero");
        await Cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        using var subscriber = await SubscribeAsync();
        using var reader = await Cluster.ConnectAsync(1, "reader");

        Assert.Equal("+OK", await reader.SayAsync("CONFIG SET notify-keyspace-events Ex"));
        await Client.SayAsync("SET a 1");

        Assert.Equal("set a", await EventsAsync(subscriber, 1));
    }

    [Fact(DisplayName = "A host that joins later learns the flags from any host, also if the one where they were set is gone")]
    public async Task Joining()
    {
        using var cluster = new FakeRedisCluster(3);
        var (first, last) = (cluster.Hosts[0], cluster.Hosts[2]);
        foreach (var host in cluster.Hosts)
            host.Others.TryRemove(last.Self, out _);
        last.Others.Clear();
        using var client = await cluster.ConnectAsync();
        using var late = await cluster.ConnectAsync(2);
        await client.SayAsync("CONFIG SET notify-keyspace-events Ex");
        Assert.EndsWith("$AKE]", await late.SayAsync("CONFIG GET notify-keyspace-events"));

        cluster.Hosts[1].Others.TryRemove(first.Self, out _);
        cluster.Hosts[1].Others[last.Self] = cluster.Servers[2];
        last.Others[cluster.Hosts[1].Self] = cluster.Servers[1];

        await Eventually.TrueAsync("the flags arrive", async () =>
        {
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
            return (await late.SayAsync("CONFIG GET notify-keyspace-events")).EndsWith("$xE]", StringComparison.Ordinal);
        });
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

    private static async Task<string> EventsAsync(RespClient subscriber, int count)
    {
        List<string> events = [];
        while (events.Count < count && (await subscriber.ReadAsync()).Items is [.., { Text: not "end" } channel, var key])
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

using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

public sealed class SubscriberCountTests : IDisposable
{
    private const string Counts = "PUBLISH news a; PUBSUB NUMSUB news; PUBSUB NUMPAT";

    private readonly FakeRedisCluster _cluster = new(size: 3);

    public void Dispose() => _cluster.Dispose();

    [Fact(DisplayName = "A subscriber counts at every host from its confirmation on, until it unsubscribes, closes or loses its host")]
    public async Task Counted_everywhere()
    {
        using var publisher = await _cluster.ConnectAsync(0);
        using var first = await _cluster.ConnectAsync(1);
        using var second = await _cluster.ConnectAsync(2);

        await first.SayAsync("SUBSCRIBE news; PSUBSCRIBE n*; PSUBSCRIBE ne*; PUNSUBSCRIBE ne*");
        await second.SayAsync("SUBSCRIBE news; PSUBSCRIBE n*");
        Assert.Equal(":4; *[$news, :2]; :1", await publisher.SayAsync(Counts));

        _cluster.Hosts[0].Others.TryRemove(_cluster.Hosts[2].Self, out _);
        await _cluster.AdvanceAsync(RedisServer.TickInterval);
        Assert.Equal(":2; *[$news, :1]; :1", await publisher.SayAsync(Counts));

        first.Dispose();
        await UntilAsync("*[]; :0", () => publisher.SayAsync("PUBSUB CHANNELS; PUBSUB NUMPAT"));
    }

    [Fact(DisplayName = "A confirmation waits 3 s for hosts that cannot be reached, and they get all counts when they can")]
    public async Task Unreachable()
    {
        using var publisher = await _cluster.ConnectAsync(0);
        using var subscriber = await _cluster.ConnectAsync(1);
        _cluster.Hosts[1].IsMute = true;

        var confirmation = subscriber.SayAsync("SUBSCRIBE news");
        using var neighbor = await _cluster.ConnectAsync(1);
        await Eventually.TrueAsync("the subscription", async () => await neighbor.SayAsync("PUBSUB CHANNELS") == "*[$news]");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(2.9));
        Assert.False(confirmation.IsCompleted);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(0.2));
        await confirmation;
        await subscriber.PipelineAsync([.. Enumerable.Range(0, 300).Select(number => new[] { "SUBSCRIBE", $"{number:D1000}" })]);
        _cluster.Hosts[1].IsMute = false;

        await UntilAsync("301", async () => $"{(await publisher.CallAsync("PUBSUB", "CHANNELS")).Items!.Count}");
    }

    [Fact(DisplayName = "RESET ends the subscriptions, the transaction and the login, and WAIT counts the other hosts")]
    public async Task Reset()
    {
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync("SET k zero; HELLO 3 SETNAME name; SELECT 1; SUBSCRIBE news; MULTI");

        Assert.Equal(
            "+RESET; -NOAUTH Authentication required.; +OK; $zero; $(nil); :0; :2",
            await client.SayAsync($"RESET; GET k; AUTH {RedisCluster.Password}; GET k; CLIENT GETNAME; PUBLISH news a; WAIT 5 0"));
    }

    [Fact(DisplayName = "RESET does not prolong the time to log in")]
    public async Task Reset_without_login()
    {
        using var client = await RespClient.ConnectAsync(_cluster.Ports[0]);
        await client.SayAsync("RESET");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(20));
        await client.SayAsync("RESET");

        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(12));

        await client.ExpectEndAsync();
    }

    [Fact(DisplayName = "Changes do not pile up for a host that confirms nothing: it is told the present counts instead")]
    public void Backlog()
    {
        Dictionary<Topic, int> own = new() { [TopicOf("kept")] = 2 };
        var sender = new CountSender(new("a", 1), new("b", 2), own);
        var first = sender.Next(version: 1, now: 0)!;
        const int Changes = CountSender.BacklogMax + 10;

        for (var version = 2; version <= Changes; version++)
            sender.OnChanged(TopicOf($"{version}"), version);
        sender.OnConfirmed(first.Number);

        var second = sender.Next(Changes, now: 0)!;
        Assert.True(second.IsFirst);
        Assert.Equal(new(new("zero"), "kept", IsPattern: false, 2), Assert.Single(second.Counts));

        static Topic TopicOf(string channel) => new(new("zero"), new(channel, IsPattern: false));
    }

    private Task UntilAsync(string expected, Func<Task<string>> ask) => Eventually.TrueAsync(expected, async () =>
    {
        await _cluster.AdvanceAsync(RedisServer.TickInterval);
        return await ask() == expected;
    });
}

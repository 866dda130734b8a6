using Checkpoint.Protocol;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>The publisher is on one host, and the subscriber on another.</summary>
public sealed class RedisMessageTests : IAsyncLifetime
{
    private readonly FakeRedisCluster _cluster = new(size: 2);
    private RespClient _publisher = null!;
    private RespClient _subscriber = null!;

    public async Task InitializeAsync()
    {
        _publisher = await _cluster.ConnectAsync(0);
        _subscriber = await _cluster.ConnectAsync(1);
        Assert.Equal("*[$subscribe, $news, :1]", await _subscriber.SayAsync("SUBSCRIBE news"));
    }

    public Task DisposeAsync()
    {
        _publisher.Dispose();
        _subscriber.Dispose();
        _cluster.Dispose();
        return Task.CompletedTask;
    }

    [Theory(DisplayName = "Messages arrive once and in order, from commands, scripts and transactions, whichever database is selected")]
    [InlineData(0)]
    [InlineData(1)]
    public async Task In_order(int database)
    {
        await _publisher.SayAsync(
            $"SELECT {database}; PUBLISH news 1; EVAL redis.call('publish','news',2) 0; PUBLISH other 0; MULTI; SET a 1; PUBLISH news 3; EXEC; PUBLISH news 4");

        Assert.Equal(["1", "2", "3", "4"], await PayloadsAsync(4));
    }

    [Fact(DisplayName = "A pattern gets its messages, and counts as a receiver")]
    public async Task Patterns()
    {
        using var neighbor = await _cluster.ConnectAsync(1);
        await _subscriber.SayAsync("PSUBSCRIBE n*");

        Assert.Equal(
            ":2; *[$news]; *[$news, :1]; :1", await neighbor.SayAsync("PUBLISH news a; PUBSUB CHANNELS; PUBSUB NUMSUB news; PUBSUB NUMPAT"));

        Assert.Equal("*[$message, $news, $a]; *[$pmessage, $n*, $news, $a]", await _subscriber.ReadAsync(2));
    }

    [Theory(DisplayName = "A subscription that is too long is refused with its kind")]
    [InlineData("SUBSCRIBE", "channel's name")]
    [InlineData("PSUBSCRIBE", "pattern")]
    public async Task Long_subscription(string command, string kind) =>
        Assert.Equal($"-ERR a {kind} may have 1024 bytes", await _subscriber.SayAsync($"{command} {new string('x', 1025)}"));

    [Fact(DisplayName = "A script that runs again after a conflict publishes once, and one whose commit fails publishes nothing")]
    public async Task Only_with_the_commit()
    {
        const string Script = "EVAL redis.call([[publish]],[[news]],redis.call([[incr]],[[n]])) 0";
        var release = await _cluster.HoldCommitAsync(_publisher, Script);
        _cluster.Content["zero"].Put(new("n"), "10"u8.ToArray());
        release.SetResult();
        await _publisher.ReadAsync();
        _cluster.Hosts[0].CommitFailure = AisStatus.NoResources;
        Assert.StartsWith("-OOM", await _publisher.SayAsync(Script));
        _cluster.Hosts[0].CommitFailure = null;
        await _publisher.SayAsync("PUBLISH news end");

        Assert.Equal(["11", "end"], await PayloadsAsync(2));
    }

    [Fact(DisplayName = "A user hears neither the messages nor the keyspace notifications of another, and a reader cannot publish")]
    public async Task Other_users()
    {
        await _cluster.SetUserAsync("other", RedisCluster.Password, "write:theirs");
        await _cluster.SetUserAsync("reader", RedisCluster.Password, "read:zero");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        using RespClient listener = await _cluster.ConnectAsync(1, "other"), other = await _cluster.ConnectAsync(1, "other");
        using var reader = await _cluster.ConnectAsync(0, "reader");
        await listener.SayAsync("PSUBSCRIBE *; PSUBSCRIBE __keyspace@*");

        await _publisher.SayAsync("PUBLISH news secret; SET secret 1");
        Assert.Equal("*[]; :1", await other.SayAsync("PUBSUB CHANNELS; PUBLISH news theirs"));

        Assert.Equal("*[$pmessage, $*, $news, $theirs]", await listener.ReadAsync(1));
        Assert.StartsWith("-NOPERM", await reader.SayAsync("PUBLISH news forged"));
    }

    [Fact(DisplayName = "Keyspace notifications come for the database that a subscription names, with that user's number for it")]
    public async Task Keyspace()
    {
        await _subscriber.SayAsync("PSUBSCRIBE __keyspace@1__:*; SUBSCRIBE __keyevent@1__:expired");

        await _publisher.SayAsync("SET unseen 1; SELECT 1; SET a 1; DEL a; SET b 1 PX 100");
        _cluster.Content.Clock.Advance(TimeSpan.FromSeconds(1));
        _cluster.Content["one"].DeleteExpired();

        List<string> heard = [];
        while (heard.LastOrDefault() != "__keyevent@1__:expired b")
            heard.Add(string.Join(' ', (await _subscriber.ReadAsync()).Items!.TakeLast(2).Select(part => part.Text)));
        Assert.Equal(["__keyspace@1__:b set", "__keyspace@1__:b expire", "__keyspace@1__:b expired"], heard[^4..^1]);
        Assert.DoesNotContain(heard, message => message.Contains("unseen", StringComparison.Ordinal));
    }

    [Theory(DisplayName = "A pattern that can match a keyspace notification hears it")]
    [InlineData("__keyevent*expired", "__keyevent@0__:expired")]
    [InlineData("__key*:b", "__keyspace@0__:b")]
    [InlineData("*__keyevent@0__?expired", "__keyevent@0__:expired")]
    [InlineData("__[k]eyspace@[0-9]__:?", "__keyspace@0__:b")]
    public async Task Keyspace_patterns(string pattern, string channel)
    {
        await _subscriber.SayAsync($"PSUBSCRIBE {pattern}");

        await _publisher.SayAsync("SET b 1 PX 100");
        _cluster.Content.Clock.Advance(TimeSpan.FromSeconds(1));
        _cluster.Content["zero"].DeleteExpired();
        await _publisher.SayAsync("PUBLISH news end");

        Assert.Equal(channel, (await _subscriber.ReadAsync()).Items![^2].Text);
    }

    [Fact(DisplayName = "Subscribers that do not read a large message delay no other message, and get theirs when they read")]
    public async Task Slow_subscribers()
    {
        using var cluster = new FakeRedisCluster(1, "checkpoint.sessions.in-flight-max=32MiB", "checkpoint.redis.request-max=16MiB");
        var clients = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => cluster.ConnectAsync()));
        foreach (var slow in clients[2..])
            await slow.SayAsync("SUBSCRIBE large");
        await clients[1].SayAsync("SUBSCRIBE small");

        await clients[0].PipelineAsync(["PUBLISH", "large", new('x', 15 << 20)], ["PUBLISH", "small", "soon"]);

        Assert.Equal("*[$message, $small, $soon]", await clients[1].ReadAsync(1));
        foreach (var slow in clients[2..])
            Assert.Equal(15 << 20, (await slow.ReadAsync()).Items![2].Text.Length);
        Array.ForEach(clients, client => client.Dispose());
    }

    [Fact(DisplayName = "When unread messages fill the host's buffers, the subscriber of the oldest is closed, and the log says why")]
    [Trait("Category", "Long")]
    public async Task Oldest_unread_message()
    {
        using var cluster = new FakeRedisCluster(1, "checkpoint.sessions.in-flight-max=32MiB", "checkpoint.redis.request-max=16MiB");
        var clients = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => cluster.ConnectAsync()));
        for (var number = 1; number < clients.Length; number++)
            await clients[number].SayAsync($"SUBSCRIBE c{number}");

        for (var number = 1; number < clients.Length; number++)
            await clients[0].CallAsync("PUBLISH", $"c{number}", new('x', 15 << 20));

        Assert.Contains("oldest", await cluster.Hosts[0].NextWarningAsync());
        await clients[1].ExpectEndAsync();
        foreach (var kept in clients[2..])
            Assert.Equal(15 << 20, (await kept.ReadAsync()).Items![2].Text.Length);
        Array.ForEach(clients, client => client.Dispose());
    }

    [Fact(DisplayName = "Small messages count with their own size toward the limit of a subscriber that has paused")]
    [Trait("Category", "Long")]
    public async Task Paused_subscriber()
    {
        using var reading = await _cluster.ConnectAsync(1);
        await reading.SayAsync("SUBSCRIBE news");

        // The large messages fill the socket, and then each small one is flushed by itself.
        var payloads = Enumerable.Range(0, 2010).Select(number => number < 10 ? new string('x', 1 << 20) : $"{number}").ToList();
        foreach (var payload in payloads)
        {
            await _publisher.CallAsync("PUBLISH", "news", payload);
            await reading.ReadAsync();
        }

        Assert.Equal(payloads, await PayloadsAsync(payloads.Count));
    }

    [Fact(DisplayName = "A subscriber is closed, and the log says why, when its host has lost track of the messages")]
    public async Task Gap()
    {
        _cluster.Content["zero"].LoseTrack();

        await _subscriber.ExpectEndAsync();
        Assert.Contains("may have missed messages", await _cluster.Hosts[1].NextWarningAsync());
    }

    [Fact(DisplayName = "A subscriber is closed when its database is deleted, and hears the next one after it has subscribed again")]
    public async Task Replaced()
    {
        _cluster.Content.Unlink("zero");

        await _cluster.AdvanceUntilAsync(_subscriber.ExpectEndAsync());

        using var again = await _cluster.ConnectAsync(1);
        await again.SayAsync("SUBSCRIBE news");
        await _publisher.SayAsync("PUBLISH news new");
        Assert.Equal("*[$message, $news, $new]", await again.ReadAsync(1));
    }

    [Fact(DisplayName = "A subscriber that does not read is closed, and one that reads gets every message")]
    [Trait("Category", "Long")]
    public async Task Does_not_read()
    {
        using var reading = await _cluster.ConnectAsync(1);
        await reading.SayAsync("SUBSCRIBE news");
        var payload = new string('x', 1 << 20);

        for (var number = 0; number < 64; number++)
        {
            await _publisher.CallAsync("PUBLISH", "news", $"{number}{payload}");
            Assert.StartsWith($"{number}x", (await reading.ReadAsync()).Items![2].Text);
        }

        await Assert.ThrowsAnyAsync<IOException>(() => PayloadsAsync(64));
    }

    private async Task<List<string>> PayloadsAsync(int count)
    {
        List<string> payloads = [];
        while (payloads.Count < count)
            payloads.Add((await _subscriber.ReadAsync()).Items![2].Text);
        return payloads;
    }
}

using System.Globalization;
using System.Text.RegularExpressions;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>One client or user cannot take the buffers, the turns or the connections of the others.</summary>
public sealed partial class RedisFairnessTests : IAsyncLifetime
{
    private const int Budget = 4 << 20;

    private static readonly string Large = new('x', 1 << 20);

    private readonly FakeRedisCluster _cluster = new(1, $"checkpoint.sessions.in-flight-max={Budget}");
    private readonly List<RespClient> _clients = [];

    private FakeRedisHost Host => _cluster.Hosts[0];

    public Task InitializeAsync() => _cluster.SetUserAsync("noisy", RedisCluster.Password, "write:noisy");

    public Task DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        _cluster.Dispose();
        return Task.CompletedTask;
    }

    [Theory(DisplayName = "While clients leave large replies unread, another user is served, and only they are dropped")]
    [InlineData("GET big")]
    [InlineData("GETEX big EX 9999")]
    [InlineData("EVAL return(redis.call('get','big')) 0")]
    [Trait("Category", "Long")]
    public async Task Unread_replies(string command)
    {
        var healthy = await ConnectAsync("default");
        var watcher = await ConnectAsync("noisy");
        await watcher.SayAsync($"SET big {Large}");
        var requests = string.Concat(Enumerable.Repeat(RespClient.Encode(command.Split(' ')), 20));
        foreach (var stalled in await ConnectAsync("noisy", 20))
            await stalled.SendAsync(requests);
        await Eventually.TrueAsync("full buffers", async () => await BufferedAsync(watcher) > Budget - Large.Length);

        for (var round = 0; round < 5; round++)
            Assert.Equal($"+OK; ${Large}", await healthy.SayAsync($"SET own {Large}; GET own"));

        Assert.InRange(await BufferedAsync(watcher), 0, 2 * Budget);
        var warning = Host.NextWarningAsync();

        // The waiting commands can time out while the kernel still takes replies, so new ones must keep waiting for the buffers.
        while (!warning.IsCompleted)
        {
            var late = await ConnectAsync("noisy");
            await late.SendAsync(requests);
            await AwaitNoProgressAsync();
            await _cluster.AdvanceAsync(TimeSpan.FromSeconds(2));
        }

        Assert.Matches("of the user noisy from 127.0.0.1 was closed: .* unread for 3 s, while others wait", await warning);
        Assert.Equal("+PONG", await healthy.SayAsync("PING"));
    }

    [Fact(DisplayName = "Clients whose requests and replies together exceed the buffers wait for each other, and none is dropped")]
    [Trait("Category", "Long")]
    public async Task Waiting()
    {
        var clients = await ConnectAsync("default", 20);

        await Task.WhenAll(clients.Select(async (client, number) =>
        {
            for (var round = 0; round < 3; round++)
            {
                Assert.Equal("+OK", await client.SayAsync($"SET k{number} {Large}"));
                Assert.Equal($"${Large}; :1; ${Large}", await client.SayAsync($"GET k{number}; EXISTS k{number}; GETDEL k{number}"));
            }
        }));
    }

    [Fact(DisplayName = "While clients leave large requests unfinished, another user is served, and only they are dropped")]
    public async Task Unfinished_requests()
    {
        var healthy = await ConnectAsync("default");
        var watcher = await ConnectAsync("noisy");
        foreach (var stalled in await ConnectAsync("noisy", 10))
            _ = stalled.SendAsync(RespClient.Encode("SET", "k", Large)[..^10]);
        await Eventually.TrueAsync("full buffers", async () => await BufferedAsync(watcher) > Budget);

        Assert.Equal("+OK", await healthy.SayAsync($"SET own {Large}"));

        var warning = Host.NextWarningAsync();
        await _cluster.AdvanceUntilAsync(warning);
        Assert.Matches("of the user noisy.*while others wait for the buffers", await warning);
    }

    [Fact(DisplayName = "A reply that repeats a value beyond twice the limit is refused")]
    public async Task Repeated_value()
    {
        var client = await ConnectAsync("default");

        Assert.StartsWith("+OK; -LIMIT a reply may have 8388608 bytes", await client.SayAsync($"SET k {Large}; MGET k k k k k k k k k"));
    }

    [Fact(DisplayName = "One user cannot hold all connections, even with some that never log in, and the log names that user")]
    public async Task Connections()
    {
        await ConnectAsync("noisy", 27);

        using var refused = await RespClient.ConnectAsync(_cluster.Ports[0]);
        Assert.Equal("-ERR max number of clients reached", await refused.SayAsync($"AUTH noisy {RedisCluster.Password}"));
        await refused.ExpectEndAsync();
        Assert.Matches("of the user noisy .* is kept for other users", await Host.NextWarningAsync());

        await Eventually.TrueAsync("all places are taken", async () =>
        {
            var anonymous = await RespClient.ConnectAsync(_cluster.Ports[0]);
            _clients.Add(anonymous);
            return (await anonymous.SayAsync("PING")).Contains("max number of clients");
        });
        Assert.Contains("the user noisy holds most", await Host.NextWarningAsync());
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        Assert.Equal("+OK", await (await ConnectAsync("default")).SayAsync("SET k v"));
    }

    private static async Task<long> BufferedAsync(RespClient client) =>
        TotalMemory().Matches(await client.SayAsync("CLIENT LIST")).Sum(match => long.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture));

    [GeneratedRegex(@"tot-mem=(\d+)")]
    private static partial Regex TotalMemory();

    /// <summary>The kernel takes replies in real time, and the test's clock must not run ahead of that.</summary>
    private Task AwaitNoProgressAsync()
    {
        const int Polls = 3;
        List<long> seen = [];
        return Eventually.TrueAsync("a stalled reply", () =>
        {
            seen.Add(_cluster.CommandsAnswered);
            return Task.FromResult(seen.Count > Polls && seen[^1] == seen[^(Polls + 1)]);
        });
    }

    private async Task<RespClient> ConnectAsync(string user) => (await ConnectAsync(user, 1))[0];

    private async Task<List<RespClient>> ConnectAsync(string user, int count)
    {
        for (var made = 0; made < count; made++)
            _clients.Add(await _cluster.ConnectAsync(user: user));
        return _clients[^count..];
    }
}

using System.Net;
using Checkpoint.Host.Redis;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>How clients learn that they must go to another host.</summary>
public sealed class RedisFailoverTests : IDisposable
{
    private readonly FakeRedisCluster _cluster = new();

    private FakeRedisHost Host => _cluster.Hosts[0];

    public void Dispose() => _cluster.Dispose();

    [Fact(DisplayName = "A host is the primary for proxies only while it serves and Sentinel names it")]
    public async Task Primary()
    {
        var server = _cluster.Servers[0];
        List<bool> answers = [server.IsPrimary];
        foreach (var view in new System.Net.DnsEndPoint[]?[] { [new("a", 1), server.Address], [server.Address, new("a", 1)], null })
        {
            Host.View = view;
            await _cluster.AdvanceAsync(TimeSpan.FromSeconds(4));
            answers.Add(server.IsPrimary);
        }

        Assert.Equal([false, false, true, false], answers);
    }

    [Fact(DisplayName = "When the master has failed, Sentinel publishes +sdown, +odown and +switch-master")]
    public async Task Events()
    {
        using var subscriber = await _cluster.ConnectAsync();
        Host.View = [new("a", 1), new("b", 2), new("c", 3)];
        await _cluster.AdvanceAsync(TimeSpan.FromMilliseconds(100));
        await subscriber.SayAsync("PSUBSCRIBE +*");

        Host.View = [new("b", 2), new("c", 3)];
        await _cluster.AdvanceAsync(TimeSpan.FromMilliseconds(100));

        await subscriber.SendAsync("PING\r\n");
        Assert.Equal("*[$pmessage, $+*, $+sdown, $master checkpoint a 1]", await subscriber.ReadAsync(1));
        Assert.Equal("*[$pmessage, $+*, $+odown, $master checkpoint a 1 #quorum 2/2]", await subscriber.ReadAsync(1));
        Assert.Equal("*[$pmessage, $+*, $+switch-master, $checkpoint a 1 b 2]", await subscriber.ReadAsync(1));
    }

    [Fact(DisplayName = "A host that is cut off refuses what waits, closes its clients, and turns new ones away until it has a majority")]
    public async Task Cut_off()
    {
        using var idle = await _cluster.ConnectAsync();
        using var writer = await _cluster.ConnectAsync();
        Host.HasLease = false;
        await _cluster.SendUnansweredAsync(writer, "INCR n");

        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(3.2));

        await idle.ExpectEndAsync();
        Assert.Contains("majority", await Host.NextWarningAsync());
        var replies = writer.ReadAsync(2);
        await _cluster.PollUntilAsync(replies);
        Assert.StartsWith("+PONG; -TRYAGAIN this host cannot reach a majority", await replies);
        await writer.ExpectEndAsync();
        using var late = await RespClient.ConnectAsync(_cluster.Ports[0]);
        Assert.StartsWith("-TRYAGAIN", await late.ReadAsync(1));
        await late.ExpectEndAsync();

        Host.HasLease = true;
        await _cluster.AdvanceAsync(TimeSpan.FromMilliseconds(100));
        using var again = await _cluster.ConnectAsync();
        Assert.Equal(":1", await again.SayAsync("INCR n"));
    }

    [Fact(DisplayName = "A host that is cut off also closes a connection whose command is under way")]
    public async Task Cut_off_during_a_commit()
    {
        using var writer = await _cluster.ConnectAsync();
        var release = await _cluster.HoldCommitAsync(writer, "INCR n");
        Host.HasLease = false;

        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(6));

        release.SetResult();
        await writer.ExpectEndAsync();
    }

    [Theory(DisplayName = "During an ordinary failover a host keeps its clients, and holds their commands")]
    [InlineData(0, 2)]
    [InlineData(10, 12)]
    public async Task Ordinary(int detectionSeconds, int outageSeconds)
    {
        using var writer = await _cluster.ConnectAsync();
        Host.FailoverWithoutLease = TimeSpan.FromSeconds(detectionSeconds);
        Host.HasLease = false;
        await _cluster.SendUnansweredAsync(writer, "INCR n");
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(outageSeconds));

        Host.HasLease = true;

        var replies = writer.ReadAsync(2);
        await _cluster.PollUntilAsync(replies);
        Assert.Equal("+PONG; :1", await replies);
        Assert.Equal(":2", await writer.SayAsync("INCR n"));
    }

    [Theory(DisplayName = "Sentinel announces what is configured, or else an address that the certificate has")]
    [InlineData("10.0.0.1", "10.0.0.1 a.example", "", 0, "10.0.0.1:6379")]
    [InlineData("10.0.0.1", "a.example", "", 0, "a.example:6379")]
    [InlineData("10.0.0.1", "other.example", "", 0, "10.0.0.1:6379")]
    [InlineData("0.0.0.0", "a.example", "", 0, "a.example:6379")]
    [InlineData("127.0.0.1", "localhost", "", 0, "localhost:6379")]
    [InlineData("0.0.0.0", "a.example", "outside.example", 0, "outside.example:6379")]
    [InlineData("0.0.0.0", "a.example", "outside.example", 7000, "outside.example:7000")]
    public void Announced(string endpoint, string certified, string name, int port, string expected)
    {
        var configured = name.Length > 0 ? new DnsEndPoint(name, port) : null;

        var address = AnnouncedAddress.Of(configured, new(IPAddress.Parse(endpoint), 6379), "a.example", certified.Split(' ').Contains);

        Assert.Equal(expected, $"{address.Host}:{address.Port}");
    }
}

using Checkpoint.Tests.Processes;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Where <see cref="FakeRedisHost"/> imitates a host instead of running its code, these show that a real one agrees.</summary>
[Collection(SharedRedisHost.Name)]
[Trait("Category", "Long")]
public sealed class RedisHostSpecs(SharedRedisHost host)
{
    private readonly RedisCluster _cluster = host.Cluster;

    [Fact(DisplayName = "After an unlink, commands go to a new checkpoint of that name")]
    public async Task Unlinked()
    {
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync("SET old 1");

        await _cluster.RunAsync("unlink", "zero");

        Assert.Equal("+OK; $(nil)", await client.SayAsync("SET new 2; GET old"));
        Assert.Equal("2", await _cluster.RunAsync("get", "zero", "new"));
    }

    [Theory(DisplayName = "A writer raises the default retention of 0.9 to forever, and keeps one that somebody has chosen")]
    [InlineData("1h", "forever")]
    [InlineData("2h", "2h")]
    public async Task Retention(string created, string kept)
    {
        var name = $"kept-{created}";
        await _cluster.RunAsync("put", name, "k", "v", "--retention", created);
        await _cluster.SetUserAsync(name, RedisCluster.Password, $"write:{name}");
        using var client = await _cluster.ConnectAsync(0, name);

        Assert.Equal("$v", await client.SayAsync("GET k"));

        Assert.Matches($"RetDuration +{kept}", await _cluster.RunAsync("show", name));
    }

    [Fact(DisplayName = "A checkpoint of another interface keeps its limits and kind, and a reader creates none")]
    public async Task Foreign_checkpoints()
    {
        await _cluster.RunAsync("put", "small", "a", "1", "--max-sections", "2");
        await _cluster.RunAsync("put", "loose", "a", "1", "--kind", "active-replica");
        await _cluster.SetUserAsync("foreign", RedisCluster.Password, "write:small", "write:loose", "read:absent");
        using var client = await _cluster.ConnectAsync(user: "foreign");

        Assert.Matches(@"^\+OK; -LIMIT [^;]*; :2; \+OK$", await client.SayAsync("SET b 1; SET c 1; INCR a; RENAME b d"));
        Assert.StartsWith("+OK; -ERR loose is asynchronous", await client.SayAsync("SELECT 1; GET a"));
        Assert.StartsWith("+OK; -ERR absent does not exist", await client.SayAsync("SELECT 2; GET a"));
    }

    [Fact(DisplayName = "A host whose memory is full answers OOM")]
    public async Task Full_host()
    {
        await using var small = new RedisCluster(1);
        await small.StartAsync(0, "checkpoint.replication.memory-max=16MiB");
        using var client = await small.ConnectAsync();

        Assert.StartsWith("-OOM ", await client.SayAsync($"SETRANGE k {20 << 20} x"));
    }

    [Fact(DisplayName = "A host takes a command with 10,240 keys, and a value of a megabyte")]
    public async Task Large_commands()
    {
        var keys = Enumerable.Range(0, 10_240).Select(number => $"many{number}").ToArray();
        var value = new string('x', 1 << 20);
        using var client = await _cluster.ConnectAsync();

        Assert.Equal("OK", (await client.CallAsync(["MSET", .. keys.SelectMany(key => new[] { key, "v" })])).Text);
        Assert.Equal(10_240, (await client.CallAsync(["DEL", .. keys])).Number);
        Assert.Equal($"+OK; ${value}", await client.SayAsync($"SET big {value}; GETDEL big"));
    }

    [Fact(DisplayName = "A host recognizes the secret of its secret file, refuses it as a password, and logs why")]
    public async Task Secret()
    {
        var secret = (await File.ReadAllTextAsync(TestSecret.File)).Trim();
        await _cluster.SetUserAsync("careless", secret, "read:zero");
        using var client = await RespClient.ConnectAsync(_cluster.Ports[0]);

        Assert.Matches("^-WRONGPASS .*; -WRONGPASS ", await client.SayAsync($"AUTH careless {secret}; AUTH {secret}"));

        var warning = await _cluster.Hosts.Started[0].LineAsync("a warning", line => line.Contains("the password is the cluster's secret"));
        Assert.DoesNotContain(secret, warning);
    }
}

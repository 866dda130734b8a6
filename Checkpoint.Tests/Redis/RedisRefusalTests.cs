using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using Checkpoint.Redis;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>The operator sees each error that Redis would not give, since a library may swallow it.</summary>
public sealed class RedisRefusalTests : ConnectedRedisTests
{
    [Fact(DisplayName = "A flush is logged even if its outcome is unknown")]
    public async Task Failed_flush()
    {
        await Client.SayAsync("SET k v");
        Host.CommitFailure = AisStatus.Timeout;

        Assert.Contains("outcome unknown", await Client.SayAsync("FLUSHDB"));

        Assert.Contains(Host.Notices, notice => notice.Contains("has sent FLUSHDB", StringComparison.Ordinal));
    }

    [Theory(DisplayName = "A refusal is counted for its user and command, and logged with its reason")]
    [InlineData("GEOADD k secret", "geoadd", "unknown command")]
    [InlineData("CLIENT TRACKING on", "client|tracking", "unknown command")]
    [InlineData("my-secret-passphrase", "other", "unknown command")]
    [InlineData("secret horse battery staple", "other", "unknown command")]
    [InlineData("CLIENT secret", "client", "unknown command")]
    [InlineData("JSON.secret k", "json.*", "unknown command")]
    [InlineData("MULTI; secret; EXEC", "other", "unknown command")]
    [InlineData("EVAL redis.pcall('secret') 0", "other", "unknown command")]
    [InlineData("MULTI; GEOADD k; EXEC", "geoadd", "unknown command")]
    [InlineData("EVAL redis.pcall('geoadd','secret') 0", "geoadd", "unknown command")]
    [InlineData("MULTI; COPY a b DB 1; EXEC", "copy", "cannot leave")]
    [InlineData("MULTI; DBSIZE; EXEC", "dbsize", "inside a transaction")]
    [InlineData("SET  secret", "set", "a key must have")]
    [InlineData("GET ", "get", "a key must have")]
    [InlineData("SETRANGE k 100000000 x", "setrange", "maximum allowed size")]
    [InlineData("EVAL string.rep('x',1e9) 0", "eval", "script-memory-max")]
    [InlineData("EVAL pcall(function()return(coroutine)end) 0", "eval", "no coroutine")]
    [InlineData("EVAL redis.setresp(3) 0", "eval", "no redis.setresp")]
    [InlineData("WATCH k; SELECT 1; MULTI; EXEC", "exec", "another database")]
    [InlineData("SELECT 2", "select", "out of range")]
    [InlineData("CONFIG SET maxmemory 1", "config|set", "knows only")]
    [InlineData("CONFIG SET notify-keyspace-events KEAn", "config|set", "only keyspace events")]
    [InlineData("SUBSCRIBE __keyevent@0__:new", "subscribe", "only keyspace events")]
    public async Task Counted(string commands, string command, string reason)
    {
        await Client.SayAsync(commands);

        Assert.Equal([$"default {command} 1"], Cluster.Refusals);
        var line = await Host.NextWarningAsync();
        Assert.Contains($"{command} of the Redis user default was refused", line);
        Assert.Contains(reason, line);
        Assert.DoesNotContain("secret", line);
    }

    [Fact(DisplayName = "The first word of a request that is too large is not shown unless it is a command")]
    public async Task Too_large_secret()
    {
        await Client.CallAsync("secret", new string('k', 3_000_000));

        Assert.Equal(["default other 1"], Cluster.Refusals);
    }

    [Fact(DisplayName = "The key that a checkpoint refuses is named to the client, and not to the operator")]
    public async Task Refused_key()
    {
        Cluster.Content.Create("one", maxSections: 1);

        Assert.Contains("secret", await Client.SayAsync("SELECT 1; SET secret 1"));

        Assert.DoesNotContain("secret", await Host.WarningWithAsync("was refused"));
        Assert.DoesNotContain("secret", Cluster.Servers[0].Refusals().Rows.Single().LastReason);
    }

    [Fact(DisplayName = "Failed logins, protocol errors and errors of scripts put no text of the client into the log")]
    public async Task Other_text()
    {
        using var stranger = await RespClient.ConnectAsync(Cluster.Ports[0]);
        await stranger.SayAsync("secret; AUTH secret; AUTH secret secret; HELLO 3 AUTH secret secret; HELLO 3 secret");
        await stranger.SendAsync("*1\r\nsecret\r\n");
        await stranger.ReadAsync();
        await Client.SayAsync("CLIENT SETNAME secret; EVAL secret 0; EVAL error('secret') 0; EVAL return(secret) 0; SELECT secret; LCS");

        List<string> lines = [];
        while (lines.LastOrDefault()?.Contains("lcs", StringComparison.Ordinal) != true)
            lines.Add(await Host.NextWarningAsync());
        Assert.Equal(4, lines.Count);
        Assert.DoesNotContain(lines.Concat(Host.Notices), line => line.Contains("secret", StringComparison.Ordinal));
    }

    [Theory(DisplayName = "A commit that the cluster refuses is counted")]
    [InlineData(AisStatus.NoMemory)]
    [InlineData(AisStatus.Unavailable)]
    public async Task Refused_commit(AisStatus status)
    {
        Host.CommitFailure = status;

        await Client.SayAsync("SET k v");

        Assert.Equal(["default set 1"], Cluster.Refusals);
    }

    [Theory(DisplayName = "A request that is too large is counted, although it is never read whole")]
    [InlineData(1, 3_000_000)]
    [InlineData(65_536, 1)]
    public async Task Too_large(int arguments, int length)
    {
        var reply = await Client.CallAsync(["DEL", .. Enumerable.Repeat(new string('k', length), arguments)]);

        Assert.StartsWith("LIMIT Protocol error", reply.Text);
        Assert.Equal(["default del 1"], Cluster.Refusals);
    }

    [Fact(DisplayName = "Errors that Redis gives too are not counted")]
    public async Task Ordinary()
    {
        var replies = await Client.SayAsync(
            "SET k v; INCR k; LPUSH k x; GET; SELECT 16; EVALSHA x 0; EVAL return(typo) 0; EVAL table.unpack() 0; CONFIG SET notify-keyspace-events Ex");

        Assert.Matches(@"^\+OK(; -[^;]*){7}; \+OK$", replies);
        Assert.Empty(Cluster.Refusals);
    }

    [Fact(DisplayName = "A script that runs again after a conflict counts its refusal once")]
    public async Task Run_again()
    {
        var release = await Cluster.HoldCommitAsync(Client, "EVAL redis.pcall([[geoadd]])redis.call([[incr]],[[n]]) 0");
        Cluster.Content["zero"].Put(new("n"), "10"u8.ToArray());
        release.SetResult();
        await Client.ReadAsync();

        Assert.Equal(["default geoadd 1"], Cluster.Refusals);
    }

    [Fact(DisplayName = "Many commands make no more than a bounded number of counts, and each is logged once in a minute")]
    public void Bounded()
    {
        var refusals = new Refusals();
        var names = RedisCommandNames.Supported.Take(100).Append("a\nb\"");

        var first = LinesOf(names);
        var again = LinesOf(names);
        Cluster.Content.Clock.Advance(TimeSpan.FromMinutes(1));
        var later = LinesOf(names);

        Assert.Equal((Refusals.CommandsMax + 1, 0, Refusals.CommandsMax + 1), (first, again, later));
        Assert.Equal((Refusals.CommandsMax + 1, 303), (refusals.Rows().Count, refusals.Rows().Sum(row => row.Count)));

        int LinesOf(IEnumerable<string> commands) =>
            commands.Count(name => refusals.Add("user", name, new("ERR no", ErrorKind.Refusal), Cluster.Content.Clock) is not null);
    }
}

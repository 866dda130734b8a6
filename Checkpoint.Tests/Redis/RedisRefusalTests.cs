using Checkpoint.Protocol;
using Checkpoint.Redis;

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
    [InlineData("CONFIG SET notify-keyspace-events Egx", "config|set", "only keyspace events")]
    [InlineData("SUBSCRIBE __keyevent@0__:expire", "subscribe", "only keyspace events")]
    public async Task Counted(string commands, string command, string reason)
    {
        await Client.SayAsync(commands);

        Assert.Equal([$"default {command} 1"], Cluster.Refusals);
        var line = await Host.NextWarningAsync();
        Assert.Contains($"{command} of the Redis user default was refused", line);
        Assert.Contains(reason, line);
        Assert.DoesNotContain("secret", line);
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

        Assert.StartsWith("OOM Protocol error", reply.Text);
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

    [Fact(DisplayName = "Invented names make no more than a bounded number of counts, and each is logged once in a minute")]
    public void Bounded()
    {
        var refusals = new Refusals();
        var names = Enumerable.Range(0, 1000).Select(number => $"{(char)('a' + (number % 26))}{(char)('a' + (number / 26 % 26))}").Append("a\nb\"");

        var first = LinesOf(names);
        var again = LinesOf(names);
        Cluster.Content.Clock.Advance(TimeSpan.FromMinutes(1));
        var later = LinesOf(names);

        Assert.Equal((Refusals.CommandsMax + 1, 0, Refusals.CommandsMax + 1), (first, again, later));
        Assert.Equal((Refusals.CommandsMax + 1, 3003), (refusals.Rows().Count, refusals.Rows().Sum(row => row.Count)));

        int LinesOf(IEnumerable<string> commands) =>
            commands.Count(name => refusals.Add("user", name, new("ERR no", ErrorKind.Refusal), Cluster.Content.Clock) is not null);
    }
}

using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>An expiry that one client has seen is final, and only the primary's clock causes one. The key "k" lives for a second.</summary>
public sealed class RedisExpiryTests : IAsyncLifetime
{
    private static readonly TimeSpan PastItsEnd = TimeSpan.FromMilliseconds(1100);

    private readonly FakeRedisCluster _cluster = new(size: 2);
    private RespClient _owner = null!;
    private RespClient _other = null!;

    /// <summary>Commands that look at the key, their replies while it lives, and their replies afterwards.</summary>
    public static TheoryData<string, string, string> Reads => new()
    {
        { "GET k", "$v", "$(nil)" },
        { "EXISTS k", ":1", ":0" },
        { "TYPE k", "+string", "+none" },
        { "SCAN 0", "*[$0, *[$k]]", "*[$0, *[]]" },
        { "EVAL return(redis.call('ttl','k')>=0) 0", ":1", "$(nil)" },
        { "MULTI; GET k; EXEC", "+OK; +QUEUED; *[$v]", "+OK; +QUEUED; *[$(nil)]" },
    };

    public async Task InitializeAsync()
    {
        _owner = await _cluster.ConnectAsync(0);
        _other = await _cluster.ConnectAsync(1);
        Assert.Equal("+OK", await _owner.SayAsync("SET k v PX 1000"));
    }

    public Task DisposeAsync()
    {
        _owner.Dispose();
        _other.Dispose();
        _cluster.Dispose();
        return Task.CompletedTask;
    }

    [Theory(DisplayName = "A host that has not yet heard of an extension does not report the key as expired")]
    [MemberData(nameof(Reads))]
    public async Task Slow_link(string commands, string alive, string expired)
    {
        _cluster.Hosts[1].StaleSections["k"] = _cluster.Content["zero"].TryLookup("k", long.MaxValue, out _)!.Value;
        Assert.Equal(":1", await _owner.SayAsync("PEXPIRE k 5000"));
        await _cluster.AdvanceAsync(PastItsEnd);

        Assert.Equal(alive, await _other.SayAsync(commands));

        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5));
        Assert.Equal(expired, await _other.SayAsync(commands));
    }

    [Theory(DisplayName = "An extension that is under way fails once a user who may only read has seen the expiry")]
    [MemberData(nameof(Reads))]
    [Trait("Category", "Long")]
    public async Task Late_extension(string commands, string alive, string expired)
    {
        await _cluster.SetUserAsync("reader", RedisCluster.Password, "read:zero");
        using var reader = await _cluster.ConnectAsync(1, "reader");
        var release = await _cluster.HoldCommitAsync(_owner, "PEXPIRE k 5000");
        Assert.Equal(alive, await reader.SayAsync(commands));
        await _cluster.AdvanceAsync(PastItsEnd);
        Assert.Equal(expired, await reader.SayAsync(commands));

        release.SetResult();

        Assert.Equal(":0", await _owner.ReadAsync(1));
        Assert.Equal(expired, await reader.SayAsync(commands));
    }

    [Theory(DisplayName = "At a host with a fast clock a live key is neither hidden nor destroyed")]
    [MemberData(nameof(Reads))]
    public async Task Fast_clock(string commands, string alive, string expired)
    {
        SetClockAhead();

        Assert.Equal(alive, await _other.SayAsync(commands));

        Assert.Equal("$v", await _owner.SayAsync("GET k"));
        await _cluster.AdvanceAsync(PastItsEnd);
        Assert.Equal(expired, await _other.SayAsync(commands));
    }

    [Fact(DisplayName = "At a host with a fast clock a lock is not taken early, and commands that keep a key's time keep the key")]
    public async Task Fast_clock_writes()
    {
        SetClockAhead();

        Assert.Equal("$(nil); :0; +OK; +OK", await _other.SayAsync("SET k other NX; PTTL k; SET k w KEEPTTL; RENAME k moved"));

        Assert.Equal("$w; :1000", await _owner.SayAsync("GET moved; PTTL moved"));
    }

    [Theory(DisplayName = "A transaction that acts on the key's absence and the key's extension never both succeed")]
    [InlineData("EVAL return(redis.call('exists','k')==0)and(redis.call('incr','owners')) 0", ":1")]
    [InlineData("WATCH k; GET k; MULTI; INCR owners; EXEC", "+OK; $(nil); +OK; +QUEUED; *[:1]")]
    [InlineData("DEL k", ":0")]
    public async Task Two_owners(string commands, string replies)
    {
        var release = await _cluster.HoldCommitAsync(_owner, "PEXPIRE k 5000");
        await _cluster.AdvanceAsync(PastItsEnd);
        Assert.Equal(replies, await _other.SayAsync(commands));

        release.SetResult();

        Assert.Equal(":0", await _owner.ReadAsync(1));
    }

    [Fact(DisplayName = "A read of a key past its time gets TRYAGAIN if the primary does not answer")]
    public async Task Silent_primary()
    {
        await _cluster.AdvanceAsync(PastItsEnd);
        _cluster.Hosts[1].CommitFailure = AisStatus.Timeout;

        var reply = _other.SayAsync("GET k");

        await _cluster.AdvanceUntilAsync(reply);
        Assert.StartsWith("-TRYAGAIN", await reply);
    }

    private void SetClockAhead() => _cluster.Hosts[1].Clock.AdjustTime(_cluster.Content.Clock.GetUtcNow() + TimeSpan.FromSeconds(20));
}

using System.Net.Sockets;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>What a connection does when the cluster is slow or refuses. The rules of the queue itself have transcripts.</summary>
public sealed class RedisOutcomeTests : IDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(5);

    private readonly FakeRedisCluster _cluster = new();

    private FakeRedisHost Host => _cluster.Hosts[0];

    public void Dispose() => _cluster.Dispose();

    [Theory(DisplayName = "Only a conflict is repeated, and not without end; TRYAGAIN is said exactly if nothing was applied")]
    [InlineData(AisStatus.Timeout, "-ERR outcome unknown", 1)]
    [InlineData(AisStatus.Unavailable, "-TRYAGAIN", 1)]
    [InlineData(AisStatus.NoMemory, "-OOM", 1)]
    [InlineData(AisStatus.FailedOperation, "-TRYAGAIN", 100)]
    public async Task Outcomes(AisStatus status, string error, int commits)
    {
        using var client = await _cluster.ConnectAsync();
        Host.CommitFailure = status;

        Assert.StartsWith(error, await client.SayAsync("INCR k"));

        Assert.Equal((commits, commits > 1), (Host.Commits.Count, Host.Commits.Last().AsksPriority));
    }

    [Theory(DisplayName = "Only a full memory gets OOM, and a disk that fails gets MISCONF, as in Redis")]
    [InlineData(AisStatus.NoResources, (byte)RefusalCause.MemoryFull, "in other words", "OOM")]
    [InlineData(AisStatus.NoMemory, (byte)RefusalCause.MemoryFull, "in other words", "OOM")]
    [InlineData(AisStatus.NoResources, (byte)RefusalCause.StoreFailing, "in other words", "MISCONF")]
    [InlineData(AisStatus.NoResources, (byte)RefusalCause.None, "the store of b:4711 is out of memory", "LIMIT")]
    [InlineData(AisStatus.NoMemory, (byte)RefusalCause.None, "5 + 9 bytes in flight, at most 10 a client", "LIMIT")]
    [InlineData(AisStatus.InvalidParam, (byte)RefusalCause.None, "9 bytes are above max-section-size 5", "LIMIT")]
    public async Task Codes(AisStatus status, byte cause, string reason, string code)
    {
        using var client = await _cluster.ConnectAsync();
        Host.CommitFailure = status;
        Host.CommitFailureCause = (RefusalCause)cause;
        Host.CommitFailureReason = reason;

        var reply = await client.SayAsync("SET k v");

        Assert.StartsWith($"-{code} ", reply);
        Assert.Contains(reason, reply);
    }

    [Fact(DisplayName = "A FLUSHDB that is refused before it has deleted anything gets TRYAGAIN")]
    public async Task Refused_flush()
    {
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync("SET k v");
        Host.CommitFailure = AisStatus.Unavailable;

        Assert.StartsWith("-TRYAGAIN", await client.SayAsync("FLUSHDB"));
    }

    [Fact(DisplayName = "Commands that wait in the queue are dropped when their client has given up, so a resent INCR counts once")]
    public async Task Abandoned_in_queue()
    {
        using var other = await _cluster.ConnectAsync();
        using var another = await _cluster.ConnectAsync();

        // While two commits are in flight, no further command runs.
        var first = await _cluster.HoldCommitAsync(other, "SET other 1");
        var second = await _cluster.HoldCommitAsync(another, "SET n 0");
        using (var impatient = await _cluster.ConnectAsync())
        {
            await _cluster.SendUnansweredAsync(impatient, "INCR n; EVAL return(redis.call('incr','n')) 0; MULTI; INCR n; EXEC; FLUSHDB");
            await _cluster.AdvanceAsync(Long);
        }

        using var patient = await _cluster.ConnectAsync();
        await _cluster.SendUnansweredAsync(patient, "INCR n");
        await _cluster.AdvanceAsync(Long);
        first.SetResult();
        second.SetResult();

        Assert.Equal("+PONG; :1", await patient.ReadAsync(2));
        Assert.Equal("+OK", await other.ReadAsync(1));
        await OnlyConnectionsAsync(patient, 3);
        Assert.Equal("*[$1, $1]", await patient.SayAsync("MGET n other"));
    }

    [Fact(DisplayName = "Commands that wait in the socket, behind one that is under way, are dropped when their client has given up")]
    public async Task Abandoned_in_socket()
    {
        TaskCompletionSource release;
        using (var impatient = await _cluster.ConnectAsync())
        {
            release = await _cluster.HoldCommitAsync(impatient, "INCR sent");
            await impatient.SendAsync("INCR unsent\r\n");
            await _cluster.AdvanceAsync(Long);
        }

        release.SetResult();

        using var client = await _cluster.ConnectAsync();
        await OnlyConnectionsAsync(client, 1);
        Assert.Equal("*[$1, $(nil)]", await client.SayAsync("MGET sent unsent"));
    }

    [Fact(DisplayName = "A FLUSHDB whose client has given up does not go on to delete later writes")]
    public async Task Abandoned_flush()
    {
        using var client = await _cluster.ConnectAsync();
        var keys = Enumerable.Range(0, 5000).Select(number => $"k{number}").ToList();
        await client.CallAsync(["MSET", .. keys.SelectMany(key => new[] { key, "old" })]);
        TaskCompletionSource release;
        using (var impatient = await _cluster.ConnectAsync())
        {
            release = await _cluster.HoldCommitAsync(impatient, "FLUSHDB");
            await _cluster.AdvanceAsync(Long);
        }

        Host.CommitDelay = Task.CompletedTask;
        using var later = await _cluster.ConnectAsync();
        var written = later.CallAsync(["MSET", .. keys.SelectMany(key => new[] { key, "new" })]);
        await Eventually.TrueAsync("the host reads the MSET", async () => (await client.SayAsync("CLIENT LIST")).Contains("cmd=mset"));
        release.SetResult();

        Assert.Equal("OK", (await written).Text);
        await OnlyConnectionsAsync(client, 2);
        Assert.Equal(":5000", await client.SayAsync("DBSIZE"));
    }

    [Fact(DisplayName = "A client that sends its commands and closes at once has them all applied")]
    public async Task Send_and_close()
    {
        var stream = await RespClient.OpenAsync(_cluster.Ports[0]);
        using var client = new RespClient(stream);

        await client.SendAsync($"AUTH {RedisCluster.Password}\r\n{string.Concat(Enumerable.Repeat("INCR n\r\n", 1000))}");
        stream.Socket.Shutdown(SocketShutdown.Send);

        Assert.EndsWith(":999; :1000", await client.ReadAsync(1001));
    }

    [Fact(DisplayName = "After a TRYAGAIN the rest of the pipeline gets it too, and the pipeline that is sent again is applied once")]
    public async Task Rest_of_pipeline()
    {
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync("SET kept 1");
        Host.CommitFailure = AisStatus.Unavailable;
        var release = await _cluster.HoldCommitAsync(client, "INCR n");
        await client.SendAsync("INCR n\r\nGET n\r\nMULTI\r\nINCR n\r\nEXEC\r\nFLUSHDB\r\n");
        Host.CommitFailure = null;

        release.SetResult();

        Assert.Matches(@"^(-TRYAGAIN [^;]*; ){3}\+OK; \+QUEUED(; -TRYAGAIN [^;]*){2}$", await client.ReadAsync(7));
        Assert.Equal(":1; :2; $1", await client.SayAsync("INCR n; INCR n; GET kept"));
    }

    private static Task OnlyConnectionsAsync(RespClient client, int count) => Eventually.TrueAsync(
        "the end of the other connections", async () => (await client.SayAsync("INFO clients")).Contains($"connected_clients:{count}\r"));
}

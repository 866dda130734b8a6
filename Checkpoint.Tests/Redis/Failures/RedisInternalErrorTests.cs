using System.Buffers;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Redis;

/// <summary>Exceptions outside a command. The fake host has the product's event loop, so one that escapes ends the test process.</summary>
public sealed class RedisInternalErrorTests : IDisposable
{
    private const string Planted = "a planted bug";

    private readonly FakeRedisCluster _cluster = new();

    private FakeRedisHost Host => _cluster.Hosts[0];

    private RedisServer Server => _cluster.Servers[0];

    public void Dispose() => _cluster.Dispose();

    [Fact(DisplayName = "A queue that throws is logged and replaced, and only the connections with commands in it are closed")]
    public async Task Queue()
    {
        using var idle = await _cluster.ConnectAsync();
        using var blocked = await _cluster.ConnectAsync();
        using var elsewhere = await _cluster.ConnectAsync();
        await elsewhere.SayAsync("SELECT 1");
        await blocked.SendAsync("BLPOP q 0\r\n");
        await BlockedAsync();

        await BreakQueueAsync();

        await blocked.ExpectEndAsync();
        Assert.Contains(Planted, await Host.WarningWithAsync("ERROR the Redis command queue of zero failed"));
        Assert.Equal(0, Server.Accounts.All.Single().Activity[UserCount.BlockedBytes]);
        Assert.Equal("+OK", await elsewhere.SayAsync("SET k v"));
        await idle.SendAsync("BLPOP q 0\r\n");
        await BlockedAsync();
        Assert.Equal("+OK; :0; :1", await elsewhere.SayAsync("SELECT 0; EXISTS lost; RPUSH q x"));
        Assert.Equal("*[$q, $x]", await idle.ReadAsync(1));
    }

    [Fact(DisplayName = "X4, X6: a commit of the failed queue is applied once, and before all writes of the new queue")]
    public async Task Commit_in_flight()
    {
        using var first = await _cluster.ConnectAsync();
        var release = await _cluster.HoldCommitAsync(first, "MSET k old other 1");
        Host.CommitDelay = Task.CompletedTask;
        await BreakQueueAsync();
        await first.ExpectEndAsync();
        var hasRun = false;

        var later = RunAsync(NewSource(), keys =>
        {
            hasRun = true;
            keys.Replace([.. "k"u8]).Set("new"u8.ToArray());
            return Reply.Ok;
        });
        await LoopAsync();

        Assert.False(hasRun);
        release.SetResult();
        Assert.Equal(Reply.Ok, await later);
        using var reader = await _cluster.ConnectAsync();
        Assert.Equal("*[$new, $1]", await reader.SayAsync("MGET k other"));
        Assert.Equal(2, Host.Commits.Count);
    }

    [Fact(DisplayName = "X5: the new queue runs no command that follows a lost one of its connection")]
    public async Task Rest_of_a_pipeline()
    {
        var source = NewSource();
        Host.OnLeaseRead = Throw;
        await Assert.ThrowsAsync<DropException>(() => RunAsync(source, _ => Reply.Ok));
        Host.OnLeaseRead = () => { };

        Assert.IsType<Reply.Error>(await RunAsync(source, _ => Reply.Ok));
    }

    [Theory(DisplayName = "A commit that throws has an unknown outcome, on the event loop and on the thread pool")]
    [InlineData(1)]
    [InlineData(2 * LoopLimits.BytesMax)]
    public async Task Sending(int bytes)
    {
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync("SET k v");
        Host.OnAsk = Throw;

        Assert.StartsWith("-ERR outcome unknown", await client.SayAsync($"SET k {new string('x', bytes)}"));

        Assert.Contains(Planted, await Host.WarningWithAsync("ERROR a Redis command on zero failed"));
        Host.OnAsk = () => { };
        Assert.Equal("+OK", await client.SayAsync("SET k w"));
    }

    [Fact(DisplayName = "Scripts that throw on the thread pool give their threads back")]
    public async Task Script_threads()
    {
        const string Long = "EVAL return(#string.rep('x',1000000)) 0";
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync("SET k v");
        Host.OnClockRead = ThrowOnThePool;

        for (var count = 0; count < 5; count++)
            Assert.Contains("InvalidOperationException", await client.SayAsync(Long));

        Host.OnClockRead = () => { };
        Assert.Equal(":1000000", await client.SayAsync(Long));

        static void ThrowOnThePool()
        {
            if (Thread.CurrentThread.IsThreadPoolThread)
                Throw();
        }
    }

    [Fact(DisplayName = "An exception for another host's message is logged, and does not reach the host's actor")]
    public async Task Peer_message()
    {
        Server.Receive(new PeerMessage.Subscribers(Sender: null!, Host.Self, 1, IsFirst: true, []));

        Assert.StartsWith("ERROR the Redis server has dropped a Subscribers message", await Host.NextWarningAsync());
    }

    [Fact(DisplayName = "If the delivery of a message throws, the subscribers are closed and can subscribe again")]
    public async Task Delivery()
    {
        using var subscriber = await _cluster.ConnectAsync();
        using var payload = new UnreadableMemory();
        await subscriber.SayAsync("SUBSCRIBE c");

        _cluster.Content.Find("zero")!.Publish(new("c"u8.ToArray(), payload.Memory));

        Assert.Contains(Planted, await Host.WarningWithAsync("ERROR a Redis message could not be delivered"));
        await subscriber.ExpectEndAsync();
        using var again = await _cluster.ConnectAsync();
        using var publisher = await _cluster.ConnectAsync();
        await again.SayAsync("SUBSCRIBE c");
        await publisher.SayAsync("PUBLISH c m");
        Assert.Equal("*[$message, $c, $m]", await again.ReadAsync(1));
    }

    private static void Throw() => throw new InvalidOperationException(Planted);

    private async Task BreakQueueAsync()
    {
        using var client = await _cluster.ConnectAsync();
        Host.OnLeaseRead = Throw;
        await client.SendAsync("SET lost 1\r\n");
        await client.ExpectEndAsync();
        Host.OnLeaseRead = () => { };
    }

    private CommandSource NewSource() => new(Host.Clock, new(Server.Buffers), () => false);

    /// <summary>Without a socket, the command has reached the event loop when this returns.</summary>
    private Task<Reply> RunAsync(CommandSource source, Func<Keyspace, Reply> command)
    {
        var work = new Work(command, source, Host.Clock.GetTimestamp(), finished: null);
        return Server.DatabaseOf(RedisGrant.Parse("write:zero")).RunAsync(work).WaitAsync(HostUnderTest.Patience);
    }

    /// <summary>Ends when the event loop has run all that was posted so far.</summary>
    private Task LoopAsync()
    {
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Host.Post(reached.SetResult);
        return reached.Task;
    }

    private Task BlockedAsync() =>
        Eventually.TrueAsync("the client blocks", () => Task.FromResult(Server.BlockedClients().Values.Sum() == 1));

    private sealed class UnreadableMemory : MemoryManager<byte>
    {
        public override Memory<byte> Memory => CreateMemory(1);

        public override Span<byte> GetSpan() => throw new InvalidOperationException(Planted);

        public override MemoryHandle Pin(int elementIndex = 0) => throw new NotSupportedException();

        public override void Unpin() => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
        }
    }
}

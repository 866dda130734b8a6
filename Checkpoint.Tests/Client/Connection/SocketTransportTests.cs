using Checkpoint.Client;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;
using Checkpoint.Tests.Host.Gateway;
using Xunit;

namespace Checkpoint.Tests.Client;

/// <summary>The .NET client at a real gateway, without an actor system of its own.</summary>
public sealed class SocketTransportTests : GatewayFixture
{
    private static readonly CheckpointName Name = new("safCkpt=a");

    [Fact(DisplayName = "With the socket alone a client needs no contact points; its calls are answered, and its end is the host's end of it")]
    public async Task Alone()
    {
        await using (var client = await CheckpointClient.ConnectAsync(At(Options.SocketPath)))
        {
            Assert.Equal((ConnectionStatus.Connected, "node1", 1), (client.Status, client.HostName, Server.ClientCount));
            await using var handle = await client.OpenAsync(Name);
            await Task.WhenAll(Enumerable.Range(0, 500).Select(i => handle.WriteAsync(default, i, new byte[i * 10]).AsTask()));
        }

        await AwaitConditionAsync(() => Task.FromResult(Server.ClientCount == 0), TimeSpan.FromSeconds(20));
    }

    [Fact(DisplayName = "Calls one after the other continue on the thread pool, and a continuation may block for another call")]
    public async Task One_after_the_other()
    {
        var patience = TimeSpan.FromSeconds(30);
        await using var client = await CheckpointClient.ConnectAsync(At(Options.SocketPath) with { SilenceMax = patience, CallTimeout = patience });
        await using var handle = await client.OpenAsync(Name);
        await Task.Run(async () =>
        {
            for (var call = 1; call <= 600; call++)
            {
                await handle.WriteAsync(default, 0, new byte[8]);
                Assert.True(Thread.CurrentThread.IsThreadPoolThread);
                if (call % 100 == 0)
                    Assert.True(handle.WriteAsync(default, 0, new byte[8]).AsTask().Wait(patience));
            }
        });
    }

    [Fact(DisplayName = "An attempt to join does not begin on the thread that asks for it: that one is inside a step of the connection")]
    public async Task Joins_elsewhere()
    {
        var clock = new TellingClock();
        var hello = new SessionProtocol.Hello(SessionProtocol.Version, "joins", default, default);
        var setup = new ConnectionSetup(hello, new ConnectionTimes(AisTime.NanosecondsPerSecond, AisTime.NanosecondsPerSecond), 1, 1024, clock, _ => { });
        var asker = new Thread(() => new SocketFinder(new ClientConnection(setup), setup, () => "/tmp/nobody.sock").Join(new(1, null, false)));

        asker.Start();

        Assert.NotSame(asker, await clock.FirstAsker.Task.WaitAsync(TimeSpan.FromSeconds(30)));
    }

    [Fact(DisplayName = "Where nobody listens the exception names the socket and the reason")]
    public async Task Nobody()
    {
        var fault = await Assert.ThrowsAsync<CheckpointException>(async () => await CheckpointClient.ConnectAsync(
            At("/tmp/nobody.sock") with { ConnectTimeout = TimeSpan.FromMilliseconds(300) }));
        Assert.Equal(AisStatus.TryAgain, fault.Status);
        Assert.Contains("/tmp/nobody.sock", fault.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "At the path that a host tells another host listens: it is left, and the one that was meant is reached over the network")]
    public async Task Another_host()
    {
        await using var meant = await FakeHost.StartAsync("meant");
        meant.SocketPath = Options.SocketPath;
        await using var client = await CheckpointClient.ConnectAsync(new CheckpointClientOptions
        {
            ContactPoints = [meant.Contact], SecretFile = Processes.TestSecret.File,
        });
        Assert.Equal("meant", client.HostName);
        await client.UnlinkAsync(Name);
        Assert.Equal(Name, Assert.IsType<SessionProtocol.Unlink>((await meant.Requests.ReadAsync()).Command).Name);
        await AwaitConditionAsync(() => Task.FromResult(Server.ClientCount == 0), TimeSpan.FromSeconds(20));
    }

    private static CheckpointClientOptions At(string path) => new() { Transport = ClientTransport.Socket, SocketPath = path };

    /// <summary>An attempt begins with a timer for its patience.</summary>
    private sealed class TellingClock : TimeProvider
    {
        public TaskCompletionSource<Thread> FirstAsker { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            FirstAsker.TrySetResult(Thread.CurrentThread);
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}

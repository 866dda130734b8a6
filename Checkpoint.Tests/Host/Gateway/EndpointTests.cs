using System.Net;
using System.Net.Sockets;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Transport;
using Checkpoint.Transport.Links;

namespace Checkpoint.Tests.Host.Gateway;

/// <summary>What the gateway's TCP endpoint bears, from who is a client and who is none.</summary>
[Trait("Category", "Long")]
public sealed class EndpointTests : GatewayFixture
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly RemoteSystem _host = RemoteSystem.OfOwn($"role = host, handshake-timeout = 2s, secret-file = \"{TestSecret.File}\"");
    private readonly RemoteSystem _other = RemoteSystem.OfOwn($"secret-file = \"{TestSecret.File}\"");
    private readonly ThreadSockets _endpoint;

    public EndpointTests()
        : base(clientsMax: 2, limits: SessionOptions.Defaults with { SilenceMax = TimeSpan.FromSeconds(2) })
    {
        _endpoint = _host.Transport.ListenAsync(0, "client").GetAwaiter().GetResult();
        StartAt(_endpoint);
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        Task.WhenAll(_host.DisposeAsync().AsTask(), _other.DisposeAsync().AsTask()).GetAwaiter().GetResult();
    }

    [Fact(DisplayName = "Who talks garbage before or after the secret, breaks off, or says nothing is cut off and told once; a client is served meanwhile")]
    public async Task Strangers()
    {
        using var silent = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = (int)Patience.TotalMilliseconds };
        silent.Connect(IPAddress.Loopback, _endpoint.Port);
        using var mute = Connect(); // Knows the secret, and then says no Hello.
        var noise = new byte[3000];
        new Random(3).NextBytes(noise);
        using (var garbage = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveTimeout = silent.ReceiveTimeout })
        {
            garbage.Connect(IPAddress.Loopback, _endpoint.Port);
            garbage.Send(noise);
            Assert.True(IsCutOff(garbage));
        }

        using (var garbage = Connect())
        {
            garbage.Stream.Write(noise);
            Assert.True(IsCutOff(garbage.Socket));
        }

        using (var broken = Connect())
            broken.Stream.Write(GatewayFrame.Preamble(SessionProtocol.Version));

        using var client = Connect();
        Open(Greet(client));
        Assert.True(IsCutOff(silent));
        Assert.True(IsCutOff(mute.Socket));
        await _host.WarningAsync("a client was refused: 127.0.0.1: the connection does not begin with the preamble");
        await _host.WarningAsync("a client was refused: the other side gives no proof of the secret");
        await _host.WarningAsync("a client was refused: 127.0.0.1: the connection ended before its Hello");
    }

    [Fact(DisplayName = "A client that greets the remoting port before the gateway is open is turned away without a warning")]
    public async Task Too_early()
    {
        using var early = _other.Transport.Connect("127.0.0.1", _host.Address.Port!.Value, Patience);
        early.Stream.Write(GatewayFrame.Preamble(SessionProtocol.Version));
        Assert.True(IsCutOff(early.Socket));

        // The warning about this one comes after any about the first.
        using var garbage = _other.Transport.Connect("127.0.0.1", _host.Address.Port.Value, Patience);
        garbage.Stream.Write("TCP POST"u8);
        await _host.WarningAsync("a frame of 542131028 bytes");

        Assert.Equal(1, _host.CountOf("was refused"));
    }

    [Fact(DisplayName = "A client that is silent ends after silence-max, since its machine may be gone; one that beats stays, and one above clients-max is told so")]
    public async Task Silence()
    {
        using var beating = Connect();
        using var silent = Connect();
        var greeting = Greet(beating);
        Assert.Equal(2 * AisTime.NanosecondsPerSecond, Greet(silent).Welcome.SilenceMax);
        using (var third = Connect())
            Assert.Equal(AisStatus.NoResources, Assert.Throws<GatewayRefusedException>(() => Greet(third)).Status);

        var cutOff = Task.Run(() => IsCutOff(silent.Socket));
        for (var beat = 1UL; !cutOff.IsCompleted; beat++)
        {
            new FrameWriter(beating.Stream).Write(new SessionProtocol.Heartbeat(beat, false));
            Assert.Equal(new SessionProtocol.Heartbeat(beat, true), greeting.Reader.Read()!.Value.Message);
            await Task.WhenAny(cutOff, Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System));
        }

        Assert.True(await cutOff);
        Open(greeting);
    }

    [Fact(DisplayName = "What a client has open is closed at once when it ends its connection; when that fails, after its silence: it may be attaching elsewhere")]
    public async Task Ends()
    {
        using var failing = Connect();
        using var ending = Connect();
        Open(Greet(failing), "safCkpt=failing");
        Open(Greet(ending), "safCkpt=ending");

        failing.Socket.LingerState = new LingerOption(true, 0);
        failing.Socket.Dispose(); // Resets it.
        ending.Dispose();

        Assert.Equal("safCkpt=ending", (await ExpectMsgAsync<CheckpointProtocol.Close>(Patience)).Name.ToString());
        Assert.Equal("safCkpt=failing", (await ExpectMsgAsync<CheckpointProtocol.Close>(Patience)).Name.ToString());
    }

    [Fact(DisplayName = "The trace of a call that ended badly stands in the host's log; who tells something else as one is cut off")]
    public async Task Traces()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Akka.Event.Warning));
        using var client = Connect();
        Greet(client);
        var traced = new SessionProtocol.CallTraced("Set", AisStatus.Timeout, AisTime.NanosecondsPerSecond, "4bf92f3577b34da6a3ce929d0e0e4736");

        new FrameWriter(client.Stream).Write(traced);
        var line = await ExpectMsgAsync<Akka.Event.Warning>(Patience);
        Assert.EndsWith("Set ended in Timeout after 1.000 s, trace 4bf92f3577b34da6a3ce929d0e0e4736.", $"{line.Message}", StringComparison.Ordinal);

        new FrameWriter(client.Stream).Write(traced with { Trace = "a line\nof its own" });
        Assert.True(IsCutOff(client.Socket));
    }

    private static void Open(GatewayGreeting client, string name = "safCkpt=a")
    {
        var open = new SessionProtocol.Open(new CheckpointName(name), OpenFlags.Create | OpenFlags.Read, Attributes);
        new FrameWriter(client.Stream).Write(new SessionProtocol.Request(1, 20_000_000_000, open));
        Assert.Equal(AisStatus.Ok, Assert.IsType<SessionProtocol.Answer>(client.Reader.Read()!.Value.Message).Status);
    }

    private static GatewayGreeting Greet(ThreadSocket connection)
    {
        var greeting = GatewayGreeting.Greet(connection.Socket, connection.Stream, Hello, 1_000_000);
        connection.EndLimit();
        connection.Socket.ReceiveTimeout = (int)Patience.TotalMilliseconds;
        return greeting;
    }

    private ThreadSocket Connect() => _other.Transport.Connect("127.0.0.1", _endpoint.Port, Patience);
}

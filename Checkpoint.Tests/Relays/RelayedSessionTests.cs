using System.Net;
using System.Net.Sockets;
using Checkpoint.Actors.Sessions;
using Checkpoint.Host.Relay;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Relays;

public sealed class RelayedSessionTests
{
    [Theory(DisplayName = "A C program that closes its socket has ended, unless its host has told it to move")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Closed_socket(bool hostLeaves)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var hello = Protocol.Sessions.SessionSamples.All.Select(sample => sample.Message).OfType<Hello>().First(one => !one.KnowsOtherHosts);
        var welcome = SessionOptions.Defaults.Welcome(SessionId.New(isRelayed: true), "a", new("a:1", 1), hello.Profile, isLocal: false);
        var opening = Task.Run(() => HostConnection.Open(new(null, null, default), new($"{listener.LocalEndpoint}"), hello));
        using var host = await listener.AcceptSocketAsync();
        var farewell = hostLeaves ? HostConnection.FrameOf(new Farewell(AisStatus.TryAgain, "the host leaves")) : [];
        host.Send([.. GatewayFrame.Preamble(SessionProtocol.Version), .. HostConnection.FrameOf(welcome), .. HostConnection.HeartbeatFrame, .. farewell]);
        host.Shutdown(SocketShutdown.Send);
        using var connection = await opening;
        using var program = new TcpClient();
        await program.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var local = ThreadSocket.Of(await listener.AcceptSocketAsync());
        var session = new RelayedSession(new(local, default!, 0), connection, hello, () => { }, TimeProvider.System);

        session.CopyToClient();
        program.Close();
        session.CopyToHost();

        Assert.Equal(!hostLeaves, session.IsFinal);
    }
}

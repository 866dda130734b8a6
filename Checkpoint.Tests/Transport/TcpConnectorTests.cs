using System.Net;
using System.Net.Sockets;
using Checkpoint.Tests.Processes;
using Checkpoint.Transport.Tcp;

namespace Checkpoint.Tests.Transport;

public sealed class TcpConnectorTests : IDisposable
{
    private static readonly IPAddress Working = IPAddress.Loopback;
    private static readonly IPAddress Dropping = IPAddress.Parse("127.0.0.2");
    private static readonly IPAddress Refusing = IPAddress.Parse("127.0.0.3");

    private readonly int _port = HostCluster.FreePorts(1)[0];
    private readonly CancellationTokenSource _late = new(HostUnderTest.Patience);
    private readonly TcpListener _listener;
    private readonly DroppingPort _dropping;

    public TcpConnectorTests()
    {
        _listener = new(Working, _port);
        _listener.Start();
        _dropping = new(Dropping, _port);
    }

    public void Dispose()
    {
        _listener.Dispose();
        _dropping.Dispose();
        _late.Dispose();
    }

    [Fact(DisplayName = "An address that drops packets does not keep a connection from the next one")]
    public void Dropped()
    {
        using var socket = TcpConnector.Connect([Dropping, Refusing, Working], _port, TimeSpan.FromMilliseconds(10), _late.Token);

        Assert.Equal(Working, ((IPEndPoint)socket.RemoteEndPoint!).Address.MapToIPv4());
    }

    [Fact(DisplayName = "After a refusal the next address is tried at once, and the last refusal is the error")]
    public void Refused()
    {
        var refusal = Assert.ThrowsAny<SocketException>(() => TcpConnector.Connect([Refusing, Refusing], _port, TimeSpan.FromHours(1), _late.Token));

        Assert.Equal(SocketError.ConnectionRefused, refusal.SocketErrorCode);
    }

    [Fact(DisplayName = "Attempts that get no answer end at the limit, or when they are canceled")]
    public void Silent()
    {
        var limit = TimeSpan.FromMilliseconds(20);
        using var cancel = new CancellationTokenSource(limit);

        Assert.ThrowsAny<OperationCanceledException>(() => TcpConnector.Connect([Dropping, Dropping], _port, TimeSpan.Zero, cancel.Token));
        var late = Assert.Throws<TimeoutException>(() => TcpConnector.Connect($"{Dropping}", _port, limit, TimeProvider.System));
        Assert.StartsWith("no connection within", late.GetBaseException().Message);
    }
}

using System.Net;
using System.Net.Sockets;

namespace Checkpoint.Tests.Transport;

/// <summary>A port on loopback whose backlog is full, so that the kernel drops the packets of each new connection.</summary>
internal sealed class DroppingPort : IDisposable
{
    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket _waiting = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public DroppingPort(IPAddress address, int port)
    {
        _listener.Bind(new IPEndPoint(address, port));
        _listener.Listen(0);
        _waiting.Connect(address, port);
        _listener.Poll(-1, SelectMode.SelectRead);
    }

    public void Dispose()
    {
        _waiting.Dispose();
        _listener.Dispose();
    }
}

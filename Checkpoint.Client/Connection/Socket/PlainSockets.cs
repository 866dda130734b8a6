using System.Net.Sockets;
using Checkpoint.Transport.Tcp;

namespace Checkpoint.Client.Connection;

/// <summary>TCP connections to servers that are no hosts, for the command line, which reaches the transport only through the client.</summary>
internal static class PlainSockets
{
    /// <inheritdoc cref="TcpConnector.Connect(string, int, TimeSpan, TimeProvider, CancellationToken)"/>
    public static Socket Connect(string host, int port, TimeSpan limit, TimeProvider clock, CancellationToken cancel) =>
        TcpConnector.Connect(host, port, limit, clock, cancel);
}

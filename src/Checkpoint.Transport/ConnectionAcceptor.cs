using System.Net.Sockets;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Links;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Transport;

/// <summary>
/// Runs the handshake of a connection to the remoting port and waits for its first frame. Only then does Akka get the connection, since it
/// would keep actors for a silent one for 15 s. Gateway clients may use this port too, because it is the one that users know.
/// </summary>
/// <param name="threads">Null: connections share the thread pool.</param>
internal sealed class ConnectionAcceptor(Security security, ConnectionOptions options, WorkerThreads? threads, TimeProvider clock)
{
    /// <summary>Receives the gateway's clients; null if there is no gateway.</summary>
    public ThreadSockets? Gateway { get; set; }

    /// <returns>
    /// Null if the connection is not for Akka: it was a probe by another host or by monitoring, or it was for the gateway.
    /// </returns>
    public async Task<(IFrameConnection Connection, Role? Peer)?> AcceptAsync(Socket socket, CancellationToken stop)
    {
        if (threads is not null)
            return AcceptBlocking(socket, threads, stop);
        if (await socket.ReceiveAsync(new byte[1], SocketFlags.Peek, stop).ConfigureAwait(false) == 0)
            return Close(socket);
        var raw = new ThreadStream(socket, options.HandshakeTimeout, clock) { Awaits = true };
        var (stream, role) = await security.AsServerAsync(socket, stop, raw).ConfigureAwait(false);
        var connection = new FrameConnection(socket, stream, options, clock);
        try
        {
            return await connection.FirstFrameAsync(stop).ConfigureAwait(false) ? (connection, role) : Close(connection);
        }
        catch (FrameException other) when (IsForGateway(other))
        {
            return HandOver(new ThreadSocket(socket, raw, stream, role), other, connection);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    private static (IFrameConnection, Role?)? Close(IDisposable connection)
    {
        connection.Dispose();
        return null;
    }

    private (IFrameConnection Connection, Role? Peer)? AcceptBlocking(Socket socket, WorkerThreads own, CancellationToken stop)
    {
        using var end = stop.UnsafeRegister(static socket => ((Socket)socket!).Dispose(), socket);
        try
        {
            if (socket.Receive(new byte[1], SocketFlags.Peek) == 0)
                return Close(socket);
            var secured = ThreadSocket.Accept(security, socket, options.HandshakeTimeout, clock);
            var connection = new ThreadConnection(secured, options, own, clock);
            try
            {
                return connection.ReadFirstFrame() ? (connection, secured.Peer) : Close(connection);
            }
            catch (FrameException other) when (IsForGateway(other))
            {
                return HandOver(secured, other, connection);
            }
        }
        catch (Exception e) when (ThreadSocket.Ends(e) && stop.IsCancellationRequested)
        {
            throw new OperationCanceledException(e.Message, e, stop);
        }
    }

    /// <summary>As a frame's length, the gateway's preamble would be 1.4 GB.</summary>
    private static bool IsForGateway(FrameException other) => other.Unread.Span.StartsWith("CKPT"u8);

    /// <summary>Relays and clients also greet a starting host. They report the closed connection themselves, and try again.</summary>
    private (IFrameConnection, Role?)? HandOver(ThreadSocket client, FrameException other, IFrameConnection unused)
    {
        (client.Heard, client.Raw.Awaits) = (other.Unread.ToArray(), false);
        return Gateway?.TryAdopt(client) == true ? null : Close(unused);
    }
}

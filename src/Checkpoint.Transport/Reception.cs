using System.Net.Sockets;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Links;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Transport;

/// <summary>
/// The handshake and the first words of a connection to the remoting port. Akka gives who connects 15 s to say something, and has actors for each: it hears
/// only of those that have. Clients of the gateway may come to this port too, since it is the one that users know.
/// </summary>
/// <param name="threads">Null: connections share the thread pool.</param>
internal sealed class Reception(Security security, ConnectionOptions options, WorkerThreads? threads, TimeProvider clock)
{
    /// <summary>Takes the clients of the gateway; null: nobody does.</summary>
    public ThreadSockets? Gateway { get; set; }

    /// <returns>
    /// Null: it is not for Akka, and needs no more care. Hosts among each other, and monitoring, only ask whether somebody listens or lets them in.
    /// </returns>
    public async Task<(IFrameConnection Connection, Role? Peer)?> HearAsync(Socket socket, CancellationToken stop)
    {
        if (threads is not null)
            return HearBlocking(socket, threads, stop);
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

    private (IFrameConnection Connection, Role? Peer)? HearBlocking(Socket socket, WorkerThreads own, CancellationToken stop)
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
    private bool IsForGateway(FrameException other) => Gateway is not null && other.Unread.Span.StartsWith("CKPT"u8);

    private (IFrameConnection, Role?)? HandOver(ThreadSocket client, FrameException other, IFrameConnection unused)
    {
        (client.Heard, client.Raw.Awaits) = (other.Unread.ToArray(), false);
        return Gateway!.TryAdopt(client) ? null : Close(unused);
    }
}

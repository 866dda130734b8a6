using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Tcp;

namespace Checkpoint.Transport.Links;

/// <summary>
/// A connection for threads that block: one reads <see cref="Stream"/>, and one at a time writes to it. Over TCP its sides have proved to each other
/// what remoting asks for.
/// </summary>
internal sealed class ThreadSocket : IDisposable
{
    internal ThreadSocket(Socket socket, ThreadStream raw, Stream stream, Role? peer) => (Socket, Raw, Stream, Peer) = (socket, raw, stream, peer);

    /// <summary>The connected socket.</summary>
    public Socket Socket { get; }

    /// <summary>Of the socket: itself, or what TLS makes of it.</summary>
    public Stream Stream { get; }

    /// <summary>What the other side says that it is; null where nothing is asked for.</summary>
    public Role? Peer { get; }

    /// <summary>What was read from <see cref="Stream"/> before the connection was handed over.</summary>
    public ReadOnlyMemory<byte> Heard { get; internal set; }

    /// <summary>Bytes wait in the kernel to be read.</summary>
    public bool HasInput
    {
        get
        {
            try
            {
                return Socket.Available > 0;
            }
            catch (Exception e) when (Ends(e))
            {
                return false;
            }
        }
    }

    internal ThreadStream Raw { get; }

    /// <summary>Whatever a socket, TLS or garbage throws ends this connection and nothing else.</summary>
    public static bool Ends(Exception e) =>
        e is IOException or SocketException or TimeoutException or AuthenticationException or ObjectDisposedException or InvalidOperationException
            or OperationCanceledException;

    /// <summary>One between processes of this machine, of which nothing is asked.</summary>
    public static ThreadSocket Of(Socket socket)
    {
        var raw = new ThreadStream(socket);
        return new ThreadSocket(socket, raw, raw, null);
    }

    /// <summary>Sends what the kernel takes at once.</summary>
    /// <returns>
    /// How many bytes it did not take. They go out with the next write, or flush, which waits for the other side. None when the connection has ended: its reader
    /// learns of that and says so.
    /// </returns>
    public int WritePromptly(ReadOnlySpan<byte> bytes)
    {
        Raw.IsPrompt = true;
        try
        {
            Stream.Write(bytes);
            return Raw.WaitingBytes;
        }
        catch (Exception e) when (Ends(e))
        {
            Dispose();
            return 0;
        }
        finally
        {
            Raw.IsPrompt = false;
        }
    }

    /// <summary>The handshake is over: from now on reads and writes may take their time.</summary>
    public void EndLimit() => Raw.EndLimit();

    /// <summary>Ends it at once; a thread that reads or writes wakes up.</summary>
    public void Dispose()
    {
        try
        {
            Socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // It has ended by itself.
        }

        Socket.Dispose();
    }

    /// <summary>Blocks until both sides know each other. The limit goes on until <see cref="EndLimit"/>.</summary>
    /// <exception cref="Exception">Of <see cref="Ends"/>: there is no connection.</exception>
    /// <param name="known">If it is given, the name is not looked up, and serves only to check the certificate.</param>
    internal static ThreadSocket Connect(Security security, string host, int port, TimeSpan limit, TimeProvider clock, IPAddress? known = null)
    {
        var began = clock.GetTimestamp();
        var socket = TcpConnector.Connect(known?.ToString() ?? host, port, limit, clock);
        try
        {
            var raw = new ThreadStream(socket, limit, clock, began);
            // Done when it returns, as the stream is.
            var (stream, peer) = security.AsClientAsync(socket, host, CancellationToken.None, raw).GetAwaiter().GetResult();
            return new ThreadSocket(socket, raw, stream, peer);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>The other half of <see cref="Connect(Security, string, int, TimeSpan, TimeProvider, IPAddress)"/>.</summary>
    internal static ThreadSocket Accept(Security security, Socket socket, TimeSpan limit, TimeProvider clock)
    {
        var raw = new ThreadStream(socket, limit, clock);
        var (stream, peer) = security.AsServerAsync(socket, CancellationToken.None, raw).GetAwaiter().GetResult();
        return new ThreadSocket(socket, raw, stream, peer);
    }
}

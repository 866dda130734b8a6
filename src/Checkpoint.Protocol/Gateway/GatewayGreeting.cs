using System.Net.Sockets;

namespace Checkpoint.Protocol;

/// <summary>A connection on which a host has taken a client: the first of both sides' words are said.</summary>
/// <param name="Stream">Of the socket, which it does not own.</param>
/// <param name="Reader">Has what came behind the welcome.</param>
public sealed record GatewayGreeting(Socket Socket, Stream Stream, FrameReader Reader, SessionProtocol.Welcome Welcome)
{
    /// <summary>One attempt to connect to a host that is full of strangers; nothing ends it sooner.</summary>
    private const int ConnectMilliseconds = 100;

    /// <summary>What the host shows to programs of its machine; null: nothing.</summary>
    public ShownReader? Shown { get; init; }

    /// <summary>On the thread pool.</summary>
    /// <inheritdoc cref="Connect(string, SessionProtocol.Hello, long, CancellationToken, bool)"/>
    public static Task<GatewayGreeting> ConnectAsync(
        string path, SessionProtocol.Hello hello, long answerBytesMax, CancellationToken cancel, bool takesShown = true) =>
        Task.Run(() => Connect(path, hello, answerBytesMax, cancel, takesShown), cancel);

    /// <summary>Blocks.</summary>
    /// <param name="answerBytesMax">Bytes of unfinished large answers at a time.</param>
    /// <param name="takesShown">False: <see cref="Shown"/> stays null, which saves a program that ends at once some milliseconds.</param>
    /// <exception cref="SocketException">No host listens at <paramref name="path"/>, or it may not be reached.</exception>
    /// <exception cref="GatewayRefusedException">The host does not take this client: its Farewell says why.</exception>
    /// <exception cref="WireFormatException">What listens there is no host of ours.</exception>
    /// <exception cref="IOException">The connection failed in the handshake.</exception>
    /// <exception cref="ArgumentException">No path of a socket.</exception>
    public static GatewayGreeting Connect(string path, SessionProtocol.Hello hello, long answerBytesMax, CancellationToken cancel, bool takesShown = true)
    {
        var socket = Connect(path, cancel);
        try
        {
            using var stop = cancel.UnsafeRegister(static state => ((Socket)state!).Dispose(), socket);
            return Greet(socket, new NetworkStream(socket, ownsSocket: false), hello, answerBytesMax, takesShown);
        }
        catch (Exception) when (cancel.IsCancellationRequested)
        {
            socket.Dispose();
            throw new OperationCanceledException(cancel);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>A host that hangs takes only so many connections; who comes then waits in the kernel, whatever becomes of the socket here.</summary>
    private static Socket Connect(string path, CancellationToken cancel)
    {
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { SendTimeout = ConnectMilliseconds };
            try
            {
                socket.Connect(new UnixDomainSocketEndPoint(path));
                socket.SendTimeout = 0;
                return socket;
            }
            catch (SocketException full) when (full.SocketErrorCode == SocketError.WouldBlock)
            {
                socket.Dispose();
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }
    }

    /// <summary>On a connection that exists; blocks.</summary>
    /// <exception cref="GatewayRefusedException">The host does not take this client: its Farewell says why.</exception>
    /// <exception cref="WireFormatException">What listens there is no host of ours.</exception>
    /// <exception cref="IOException">The connection failed in the handshake, or what else its stream throws.</exception>
    public static GatewayGreeting Greet(Socket socket, Stream stream, SessionProtocol.Hello hello, long answerBytesMax, bool takesShown = true)
    {
        var refused = Say(stream, hello);

        var preamble = new byte[GatewayFrame.PreambleBytes];
        ShownReader? shown = null;
        try
        {
            if (takesShown && socket.AddressFamily == AddressFamily.Unix && DescriptorMessage.IsSupported)
                shown = ShownFile.ReceiveWith(socket, preamble);
            else
                stream.ReadExactly(preamble);
        }
        catch (Exception e) when (e is IOException or SocketException && refused is not null)
        {
            throw new IOException(refused.Message, e);
        }

        try
        {
            return Welcomed(socket, stream, GatewayFrame.ReadPreamble(preamble), answerBytesMax) with { Shown = shown };
        }
        catch
        {
            shown?.Dispose(); // Who is refused tries again and again, faster than the collector looks.
            throw;
        }
    }

    private static GatewayGreeting Welcomed(Socket socket, Stream stream, int version, long answerBytesMax)
    {
        var reader = new FrameReader(stream, answerBytesMax);
        return reader.Read()?.Message switch
        {
            SessionProtocol.Welcome { VersionRefusal: { } old } => throw new GatewayRefusedException(old.Status, old.Reason),
            SessionProtocol.Welcome welcome => new GatewayGreeting(socket, stream, reader, welcome),
            SessionProtocol.Farewell farewell => throw new GatewayRefusedException(farewell.Status, farewell.Reason),
            null => throw new EndOfStreamException($"the host (protocol {version}) ended the connection in the handshake"),
            var other => throw new WireFormatException($"{other.GetType().Name} instead of a welcome"),
        };
    }

    /// <returns>Why the host did not take it. A host that refuses a connection may have closed it by then; what it said can still be read.</returns>
    private static Exception? Say(Stream stream, SessionProtocol.Hello hello)
    {
        try
        {
            stream.Write(GatewayFrame.Preamble(SessionProtocol.Version));
            new FrameWriter(stream).Write(hello);
            return null;
        }
        catch (Exception e) when (e is IOException or SocketException)
        {
            return e;
        }
    }
}

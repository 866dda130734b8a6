using System.Net;
using System.Net.Sockets;
using Checkpoint.Protocol;
using Checkpoint.Transport;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Links;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Relay;

/// <param name="Address">As <c>host:port</c>.</param>
/// <param name="Known">The IP address to use; null if the name has to be looked up.</param>
internal sealed record HostRoute(string Address, IPAddress? Known = null)
{
    /// <summary>For the connection and all its handshakes.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromSeconds(2);
}

/// <summary>A relay's session at a host. R1: a read fails when the host is silent for its detection time.</summary>
internal sealed class HostConnection : IDisposable
{
    public static readonly byte[] HeartbeatFrame = FrameOf(Heartbeat.OfRelay);

    private readonly ThreadSocket _socket;
    private readonly Lock _writing = new();

    private HostConnection(ThreadSocket socket, Hello hello)
    {
        (_socket, Frames) = (socket, new FrameBuffer(socket.Stream));
        var peer = ((IPEndPoint)socket.Socket.RemoteEndPoint!).Address;
        Peer = peer.IsIPv4MappedToIPv6 ? peer.MapToIPv4() : peer;
        var preamble = GatewayFrame.Preamble(SessionProtocol.Version);
        Write([.. preamble, .. FrameOf(hello)]);
        socket.Stream.ReadExactly(preamble);
        GatewayFrame.ReadPreamble(preamble);
        Welcome = MessageOf(Frames.Read(framesMax: 1)) switch
        {
            Welcome { VersionRefusal: { } old } => throw new GatewayRefusedException(old.Status, old.Reason),
            Welcome welcome => welcome,
            Farewell refusal => throw new GatewayRefusedException(refusal.Status, refusal.Reason),
            var other => throw new WireFormatException($"{other.GetType().Name} instead of a welcome"),
        };
        socket.EndLimit();
        socket.Socket.ReceiveTimeout = (int)AisTime.ToTimeSpan(Welcome.SilenceMax).TotalMilliseconds;
    }

    public Welcome Welcome { get; }

    public IPAddress Peer { get; }

    public FrameBuffer Frames { get; }

    public TimeSpan HeartbeatInterval => AisTime.ToTimeSpan(Welcome.HeartbeatInterval);

    public static byte[] FrameOf(IMessage message) => new FrameEncoder().Encode(message).ToArray();

    public static IMessage MessageOf(ReadOnlyMemory<byte> frame) => SessionCodec.Read(frame[GatewayFrame.HeaderBytes..]);

    /// <summary>Whether the exception concerns only one connection.</summary>
    public static bool Ends(Exception e) => ThreadSocket.Ends(e) || e is WireFormatException or GatewayRefusedException;

    public static string CauseOf(Exception e) => e.GetBaseException() switch
    {
        SocketException { SocketErrorCode: SocketError.TimedOut } => "it is silent",
        SocketException cause => cause.Message, // TLS wraps it in "see inner exception".
        _ => e.Message.ReplaceLineEndings(" "),
    };

    /// <summary>Why a host that has a control session gave a client none.</summary>
    public static string RefusalOf(Exception e) =>
        IsClosedByPeer(e) ? "it closes new connections: it is stopping, is overloaded, or no longer accepts the relay's certificate" : CauseOf(e);

    public static bool IsClosedByPeer(Exception e) =>
        e.GetBaseException() is EndOfStreamException or SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.Shutdown };

    /// <exception cref="Exception">One for which <see cref="Ends"/> is true.</exception>
    public static HostConnection Open(Security security, HostRoute route, Hello hello)
    {
        var (host, port) = HostNames.ParseEndpoint(route.Address) ?? throw new WireFormatException($"{route.Address} is not host:port");
        var socket = ThreadSocket.Connect(security, host, port, route.Limit, TimeProvider.System, route.Known);
        try
        {
            return new(socket, hello);
        }
        catch
        {
            socket.Dispose();
            socket.Stream.Dispose();
            throw;
        }
    }

    /// <summary>Any thread may write whole frames.</summary>
    public void Write(ReadOnlySpan<byte> frames)
    {
        lock (_writing)
            _socket.Stream.Write(frames);
    }

    /// <summary>Wakes the threads that use it. Nothing more is sent.</summary>
    public void Abort() => _socket.Dispose();

    /// <summary>Only for the thread that reads.</summary>
    public void Dispose()
    {
        Abort();
        lock (_writing)
            _socket.Stream.Dispose();
    }
}

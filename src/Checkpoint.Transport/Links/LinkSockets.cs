using System.Net.Sockets;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Tcp;

namespace Checkpoint.Transport.Links;

/// <summary>The connections that hosts make beside remoting's, by its rules.</summary>
internal sealed class LinkSockets : IDisposable
{
    private readonly ThreadSockets _sockets;
    private readonly Func<string, int, ThreadSocket> _connect;
    private readonly int _frameMaxBytes;

    /// <param name="connect">Makes a connection to a name or address, and a port.</param>
    internal LinkSockets(ThreadSockets sockets, Func<string, int, ThreadSocket> connect, int frameMaxBytes) =>
        (_sockets, _connect, _frameMaxBytes) = (sockets, connect, frameMaxBytes);

    /// <inheritdoc cref="ThreadSockets.Say"/>
    public Action<string> Say => _sockets.Say;

    /// <summary>That is listened on.</summary>
    public int Port => _sockets.Port;

    /// <summary>Takes connections in, until this is disposed of.</summary>
    /// <param name="serve">Called on each one's own thread with its first frame; takes the connection over.</param>
    public void Accept(Action<LinkSocket, byte[]> serve) => _sockets.Accept(Hear, (_, heard) => serve(heard.Link, heard.First));

    /// <summary>Blocks until both sides know each other. The first frame is still to be sent, and its answer to be read.</summary>
    /// <exception cref="Exception">Of <see cref="LinkSocket.Ends"/>: there is no connection.</exception>
    public LinkSocket Connect(string host, int port)
    {
        var connection = _connect(host, port);
        try
        {
            return Between(connection);
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Ends the listener; links that it made live on.</summary>
    public void Dispose() => _sockets.Dispose();

    /// <summary>Whoever connects has to say who it is within the handshake's time.</summary>
    private (LinkSocket Link, byte[] First) Hear(ThreadSocket connection)
    {
        var link = Between(connection);
        return (link, link.ReadFrame() ?? throw new FrameException("the connection ended before the first message"));
    }

    private LinkSocket Between(ThreadSocket connection)
    {
        if (connection.Peer is not (null or Role.Host))
            throw new FrameException($"the other side is a {connection.Peer.ToString()!.ToLowerInvariant()}, and links are between hosts");
        TcpKeepAlive.Enable(connection.Socket, TcpKeepAlive.LongTimeout);
        return new LinkSocket(connection.Socket, connection.Raw, connection.Stream, _frameMaxBytes);
    }
}

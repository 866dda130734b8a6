using System.Net.Sockets;
using Checkpoint.Transport.Connections;

namespace Checkpoint.Transport.Links;

/// <summary>
/// A port beside remoting's, by its rules: its address, certificates, secret and limits of handshakes. Each connection has a thread of its own from the
/// beginning, so whoever stalls holds up nobody else.
/// </summary>
internal sealed class ThreadSockets : IDisposable
{
    private readonly Listener? _listener;
    private readonly Security _security;
    private readonly TimeSpan _limit;
    private readonly TimeProvider _clock;
    private readonly Handshakes _handshakes;
    private readonly string _kind;
    private volatile Action<ThreadSocket>? _adopt;

    /// <param name="listener">Null: it only adopts connections.</param>
    /// <param name="kind">What connects here, for the log.</param>
    /// <param name="say">Logs a line, the same one once a minute.</param>
    internal ThreadSockets(Listener? listener, Security security, ConnectionOptions options, TimeProvider clock, string kind, Action<string> say)
    {
        (_listener, _security, _limit, _clock, _kind, Say) = (listener, security, options.HandshakeTimeout, clock, kind, say);
        _handshakes = new Handshakes(options.HandshakesMax, options.HandshakeTimeout, clock);
    }

    /// <summary>Logs what went wrong with a connection, the same line once a minute.</summary>
    public Action<string> Say { get; }

    /// <summary>That is listened on; 0: none.</summary>
    public int Port => _listener?.Port ?? 0;

    /// <summary>Takes connections in, until this is disposed of.</summary>
    /// <param name="hear">
    /// Called on each one's own thread: reads what the other side has to say first, within the handshake's time. What it throws of
    /// <see cref="ThreadSocket.Ends"/> ends the connection.
    /// </param>
    /// <param name="serve">Called on the same thread after that; takes the connection over.</param>
    public void Accept<T>(Func<ThreadSocket, T> hear, Action<ThreadSocket, T> serve)
    {
        _adopt = connection => Start(connection.Socket, () => connection, hear, serve);
        _ = _listener?.AcceptAsync(
            socket => Start(socket, () => ThreadSocket.Accept(_security, socket, _limit, _clock), hear, serve), e => Say($"a {_kind} could not be accepted: {e.Message}"));
    }

    /// <summary>Ends the listening, and no connection.</summary>
    public void Dispose()
    {
        _adopt = null;
        _listener?.Dispose();
    }

    /// <summary>Takes over a connection that has come to another port, and whose sides know each other.</summary>
    /// <returns>False: nobody accepts connections now.</returns>
    internal bool TryAdopt(ThreadSocket connection)
    {
        var adopt = _adopt;
        adopt?.Invoke(connection);
        return adopt is not null;
    }

    private void Start<T>(Socket socket, Func<ThreadSocket> secure, Func<ThreadSocket, T> hear, Action<ThreadSocket, T> serve)
    {
        try
        {
            new Thread(() => Serve(socket, secure, hear, serve)) { IsBackground = true, Name = $"{_kind} in" }.Start();
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            socket.Dispose();
            Say($"a {_kind} was refused: no thread is left for it");
        }
    }

    private void Serve<T>(Socket socket, Func<ThreadSocket> secure, Func<ThreadSocket, T> hear, Action<ThreadSocket, T> serve)
    {
        try
        {
            socket.NoDelay = true;
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true); // A machine that is gone closes nothing.
            var (connection, first) = _handshakes.RunAsync(socket, _ => Task.FromResult(Hear(secure(), hear)), CancellationToken.None).GetAwaiter().GetResult();
            serve(connection, first);
        }
        catch (Exception e) when (ThreadSocket.Ends(e))
        {
            socket.Dispose();
            Say($"a {_kind} was refused: {e.Message}");
        }
    }

    private static (ThreadSocket Connection, T First) Hear<T>(ThreadSocket connection, Func<ThreadSocket, T> hear)
    {
        var first = hear(connection);
        connection.EndLimit();
        return (connection, first);
    }
}

using System.Net;
using System.Net.Sockets;

namespace Checkpoint.Host.Http;

/// <summary>
/// Answers what an operator's monitoring asks: a GET or a HEAD, one a connection. One thread waits for connections, and each has one while it lasts, so that
/// it costs a host nothing at rest. A small process with ASP.NET Core has 34 MB more of memory at rest, with prometheus-net 24, with OpenTelemetry's exporter 20; with
/// this 3, which a host's other sockets have cost already.
/// </summary>
public sealed class HttpEndpoint : IDisposable
{
    /// <summary>Connections at a time; one more costs the oldest its place, so slow ones keep nobody out.</summary>
    public const int ConnectionsMax = 16;

    private const int HeadMaxBytes = 8 * 1024;
    private const int StackBytes = 256 * 1024;

    /// <summary>For the request and the answer together.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly Socket _listener;
    private readonly HttpReaders _readers;
    private readonly Func<HttpRequest, HttpAnswer> _answer;
    private readonly TimeProvider _clock;
    private readonly object _gate = new();
    private readonly LinkedList<Socket> _connections = new();
    private readonly ManualResetEventSlim _stopping = new();

    /// <param name="answer">Called on the connections' threads; may wait for as long as a request may take.</param>
    /// <exception cref="SocketException">The address is not this machine's, or its port is in use.</exception>
    /// <exception cref="OutOfMemoryException">No thread is left.</exception>
    public HttpEndpoint(IPEndPoint at, IReadOnlyList<IPNetwork> readers, Func<HttpRequest, HttpAnswer> answer, TimeProvider clock)
    {
        (_readers, _answer, _clock) = (new HttpReaders(readers), answer, clock);
        _listener = new Socket(at.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            _listener.Bind(at);
            _listener.Listen(ConnectionsMax);
            Address = (IPEndPoint)_listener.LocalEndPoint!;
            new Thread(Accept, StackBytes) { IsBackground = true, Name = "http" }.Start();
        }
        catch
        {
            _listener.Dispose();
            throw;
        }
    }

    /// <summary>With the port that was free.</summary>
    public IPEndPoint Address { get; }

    public void Dispose()
    {
        _stopping.Set();
        _listener.Dispose(); // Wakes the thread that accepts.
        lock (_gate)
            foreach (var connection in _connections)
                connection.Dispose();
    }

    private void Accept()
    {
        while (!_stopping.IsSet)
        {
            try
            {
                Begin(_listener.Accept());
            }
            catch (ObjectDisposedException)
            {
                return;
            }
            catch (Exception e) when (e is SocketException or OutOfMemoryException or ThreadStartException)
            {
                _stopping.Wait(Pause); // No descriptor or thread is left; the next one may have more luck.
            }
        }
    }

    private void Begin(Socket connection)
    {
        lock (_gate)
        {
            if (_connections.Count == ConnectionsMax)
                _connections.First!.Value.Dispose();
            while (_connections.Count == ConnectionsMax)
                Monitor.Wait(_gate); // Its thread ends when it finds that, or has its answer.
            _connections.AddLast(connection);
        }

        try
        {
            new Thread(() => Serve(connection), StackBytes) { IsBackground = true, Name = "http connection" }.Start();
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            End(connection);
            throw;
        }
    }

    private void Serve(Socket connection)
    {
        var since = _clock.GetTimestamp();
        try
        {
            var (request, refusal) = Receive(connection, since);
            var answer = refusal ?? (request!.Method is "GET" or "HEAD"
                ? AnswerPeer(connection, request with { At = (IPEndPoint?)connection.LocalEndPoint })
                : new HttpAnswer(405, "only GET and HEAD\n"));
            Send(connection, answer.Encode(withBody: request?.Method != "HEAD"), since);
            connection.Shutdown(SocketShutdown.Send);
            Drain(connection, since);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException or TimeoutException)
        {
            // Whoever it was is gone, too slow, or had to make room.
        }
        finally
        {
            End(connection);
        }
    }

    private HttpAnswer AnswerPeer(Socket connection, HttpRequest request)
    {
        var peer = ((IPEndPoint)connection.RemoteEndPoint!).Address;
        return _readers.Contains(peer) ? Answer(request) : HttpReaders.AnswerStranger(peer, request.Path, () => Answer(request));
    }

    private HttpAnswer Answer(HttpRequest request)
    {
        try
        {
            return _answer(request);
        }
        catch (Exception e) // Nobody above would catch it, and a page that fails is no reason to end a host.
        {
            return new HttpAnswer(500, $"{e.GetType().Name}: {e.Message}\n");
        }
    }

    private (HttpRequest? Request, HttpAnswer? Refusal) Receive(Socket connection, long since)
    {
        var buffer = new byte[HeadMaxBytes];
        for (var filled = 0; filled < buffer.Length;)
        {
            connection.ReceiveTimeout = Left(since);
            var count = connection.Receive(buffer.AsSpan(filled));
            if (count == 0)
                throw new TimeoutException("it ended before its request did");
            filled += count;
            var end = buffer.AsSpan(0, filled).IndexOf("\r\n\r\n"u8);
            if (end >= 0)
                return HttpRequest.Parse(buffer.AsSpan(0, end)) is { } request ? (request, null) : (null, new HttpAnswer(400, "no request of HTTP 1.1\n"));
        }

        return (null, new HttpAnswer(431, $"a request has at most {HeadMaxBytes} bytes\n"));
    }

    private void Send(Socket connection, ReadOnlySpan<byte> bytes, long since)
    {
        while (!bytes.IsEmpty)
        {
            connection.SendTimeout = Left(since);
            bytes = bytes[connection.Send(bytes)..];
        }
    }

    /// <summary>What the client still sends is taken: if it were not, the kernel would throw away the answer with it.</summary>
    private void Drain(Socket connection, long since)
    {
        var buffer = new byte[1024];
        for (var rest = 64; rest > 0; rest--)
        {
            connection.ReceiveTimeout = Left(since);
            if (connection.Receive(buffer) == 0)
                return;
        }
    }

    /// <summary>Milliseconds.</summary>
    private int Left(long since)
    {
        var left = (int)(Patience - _clock.GetElapsedTime(since)).TotalMilliseconds;
        return left > 0 ? left : throw new TimeoutException();
    }

    private void End(Socket connection)
    {
        lock (_gate)
        {
            _connections.Remove(connection);
            Monitor.Pulse(_gate);
        }

        connection.Dispose();
    }
}

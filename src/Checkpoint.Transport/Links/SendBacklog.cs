using System.Net.Sockets;

namespace Checkpoint.Transport.Links;

/// <summary>
/// What the kernel does not take at once waits here, in order, for the one thread in <see cref="Run"/>; who writes never waits. The socket does not
/// block. Thread-safe.
/// </summary>
internal sealed class SendBacklog(Socket socket, long bytesMax)
{
    /// <summary>How long a closed connection's last bytes may take; a peer that takes none is waited for no longer.</summary>
    private static readonly TimeSpan ClosePatience = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly Queue<byte[]> _waiting = new();
    private int _sentOfFirst;
    private long _bytes;
    private bool _isClosed;

    /// <exception cref="SocketException">The connection has ended.</exception>
    /// <exception cref="IOException">More than the limit would wait.</exception>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        lock (_gate)
        {
            if (_waiting.Count == 0)
                bytes = bytes[Send(bytes)..];
            if (bytes.IsEmpty)
                return;
            if (_bytes + bytes.Length > bytesMax)
                throw new IOException($"the other side does not take what is sent: {_bytes} bytes wait, {bytesMax} may");
            _waiting.Enqueue(bytes.ToArray());
            _bytes += bytes.Length;
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Both in one call of the kernel, unless that leaves a rest.</summary>
    /// <inheritdoc cref="Write(ReadOnlySpan{byte})"/>
    public void Write(ArraySegment<byte> first, ArraySegment<byte> second)
    {
        lock (_gate)
        {
            // An error sends nothing, and comes again for the rest.
            var sent = _waiting.Count == 0 ? socket.Send([first, second], SocketFlags.None, out _) : 0;
            var sentOfFirst = Math.Min(sent, first.Count);
            Write(first.AsSpan(sentOfFirst));
            Write(second.AsSpan(sent - sentOfFirst));
        }
    }

    /// <summary>Sends what waits until the backlog is closed.</summary>
    /// <exception cref="SocketException">The connection has ended.</exception>
    public void Run()
    {
        while (HasMore(out var isClosed))
        {
            if (!socket.Poll(ClosePatience, SelectMode.SelectWrite) && isClosed)
                return;
            lock (_gate)
                SendFirst();
        }
    }

    /// <summary>What waits is still sent.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Monitor.Pulse(_gate);
        }
    }

    private bool HasMore(out bool isClosed)
    {
        lock (_gate)
        {
            while (_waiting.Count == 0 && !_isClosed)
                Monitor.Wait(_gate);
            isClosed = _isClosed;
            return _waiting.Count > 0;
        }
    }

    private void SendFirst()
    {
        var first = _waiting.Peek();
        var sent = Send(first.AsSpan(_sentOfFirst));
        _sentOfFirst += sent;
        _bytes -= sent;
        if (_sentOfFirst < first.Length)
            return;
        _waiting.Dequeue();
        _sentOfFirst = 0;
    }

    private int Send(ReadOnlySpan<byte> bytes)
    {
        var sent = 0;
        while (sent < bytes.Length)
        {
            var count = socket.Send(bytes[sent..], SocketFlags.None, out var error);
            if (error == SocketError.WouldBlock)
                break;
            if (error != SocketError.Success)
                throw new SocketException((int)error);
            sent += count;
        }

        return sent;
    }
}

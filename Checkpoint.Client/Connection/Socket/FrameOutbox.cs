using System.Net.Sockets;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Client.Connection;

/// <summary>
/// What is on its way to a host's socket. Frames gather while one thread sends: the one that brought the first of them as long as the kernel takes
/// them at once, else a thread that may wait. A large message goes in pieces, heartbeats between them. Thread-safe.
/// </summary>
/// <param name="stream">Of the socket: itself, or what TLS makes of it.</param>
internal sealed class FrameOutbox(Socket socket, Stream stream)
{
    /// <summary>Above it nothing more is gathered.</summary>
    private const int GatheredMaxBytes = 64 * 1024;

    /// <summary>
    /// So much never blocks once the kernel calls the socket writable. A new TCP connection has room for 46 KiB, a third of which is free then, and counts
    /// more than the bytes.
    /// </summary>
    private readonly int _promptMaxBytes = socket.AddressFamily == AddressFamily.Unix ? GatheredMaxBytes : 8 * 1024;

    private readonly object _gate = new();
    private readonly Queue<(SessionProtocol.IMessage Message, ReadOnlyMemory<byte> Bytes)> _behind = new();
    private WireWriter _next = new(4096);
    private WireWriter _leaving = new(4096);
    private IEnumerator<Parcel>? _pieces;
    private ulong _lastParcel;
    private bool _isSending;
    private bool _hasThread;
    private bool _isHandedOver;
    private bool _hasEnded;

    /// <inheritdoc cref="ISessionLink.Send"/>
    public void Add(SessionProtocol.IMessage message, ReadOnlyMemory<byte> bytes)
    {
        lock (_gate)
        {
            if (message is SessionProtocol.Heartbeat || (_pieces is null && _behind.Count == 0 && _next.Length < GatheredMaxBytes))
                Append(message, bytes);
            else
                _behind.Enqueue((message, bytes));
        }
    }

    /// <summary>Sends what was added, unless somebody does so already: that one takes it along.</summary>
    public void Flush()
    {
        lock (_gate)
        {
            if (_isSending || _hasEnded || !Take())
                return;
            _isSending = true;
        }

        do
        {
            if (_leaving.Length <= _promptMaxBytes && IsWritable())
                Send();
            else if (HandOver())
                return;
            else
                Send();
        }
        while (HasMore());
    }

    /// <summary>The connection is over; nothing more is sent.</summary>
    public void End()
    {
        lock (_gate)
        {
            _hasEnded = true;
            _behind.Clear();
            _pieces = null;
            Monitor.Pulse(_gate);
        }
    }

    private void Append(SessionProtocol.IMessage message, ReadOnlyMemory<byte> bytes)
    {
        if (!ParcelSplitter.Fits(bytes.Length))
        {
            _pieces = ParcelSplitter.Split(++_lastParcel, bytes).GetEnumerator();
            return;
        }

        var start = _next.Length;
        _next.Space(GatewayFrame.HeaderBytes).Clear();
        if (bytes.IsEmpty)
            SessionCodec.Write(_next, message);
        else
            _next.Raw(bytes.Span);
        EndFrame(start, FrameType.Message);
    }

    private void AppendPiece(Parcel piece)
    {
        var start = _next.Length;
        piece.WriteHeader(_next.Space(GatewayFrame.HeaderBytes + Parcel.HeaderBytes)[GatewayFrame.HeaderBytes..]);
        _next.Raw(piece.Bytes.Span);
        EndFrame(start, FrameType.Piece);
    }

    private void EndFrame(int start, FrameType type)
    {
        _next.PatchU32(start, (uint)(_next.Length - start - GatewayFrame.HeaderBytes));
        _next.PatchU32(start + sizeof(uint), (uint)type); // And no flags.
    }

    /// <summary>What goes out next stands in <see cref="_leaving"/> then. Under the lock.</summary>
    private bool Take()
    {
        while (_next.Length < GatheredMaxBytes)
        {
            if (_pieces is not null)
            {
                if (_pieces.MoveNext())
                    AppendPiece(_pieces.Current);
                else
                    _pieces = null;
            }
            else if (_behind.TryDequeue(out var waiting))
                Append(waiting.Message, waiting.Bytes);
            else
                break;
        }

        if (_next.Length == 0)
            return false;
        (_leaving, _next) = (_next, _leaving);
        _next.Clear();
        return true;
    }

    private bool HasMore()
    {
        lock (_gate)
            return _isSending = !_hasEnded && Take();
    }

    private bool IsWritable()
    {
        try
        {
            return socket.Poll(0, SelectMode.SelectWrite);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return true; // The send finds out.
        }
    }

    private void Send()
    {
        try
        {
            stream.Write(_leaving.Written.Span);
        }
        catch (Exception e) when (ThreadSocket.Ends(e))
        {
            End(); // The thread that reads learns of it, too, and says so.
        }
    }

    /// <returns>False: this process has no thread left, so the caller's has to wait.</returns>
    private bool HandOver()
    {
        lock (_gate)
        {
            try
            {
                if (!_hasThread)
                    new Thread(SendForOthers, 256 * 1024) { IsBackground = true, Name = "checkpoint client out" }.Start();
                _hasThread = true;
            }
            catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
            {
                return false;
            }

            _isHandedOver = true;
            Monitor.Pulse(_gate);
            return true;
        }
    }

    private void SendForOthers()
    {
        while (WaitForWork())
        {
            do
                Send();
            while (HasMore());
        }
    }

    private bool WaitForWork()
    {
        lock (_gate)
        {
            while (!_isHandedOver && !_hasEnded)
                Monitor.Wait(_gate);
            _isHandedOver = false;
            return !_hasEnded;
        }
    }
}

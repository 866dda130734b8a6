using System.Buffers;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Actors.Replication.Links;

/// <summary>
/// The connection on which this host sends frames of one kind to one run of another host. Who sends never waits: what comes too early waits here, and
/// what the kernel does not take at once is sent by the connection's own thread.
/// <code>
///   early --Dial--> dialling --admitted--> open --Close, an error, too much waits--> over
///                       `----refused, no answer------------------------------------^
/// </code>
/// </summary>
internal sealed class LinkSender(LinkSockets sockets, LinkHello hello) : IOutlet
{
    /// <summary>Frames from before the connection; the oldest make room, since what is sent again and again is best when new.</summary>
    private const int EarlyMax = 64;

    /// <summary>
    /// A window of parcels, and more small messages than ever wait for a host that takes them. One that does not is silent soon anyway, and the
    /// replication repeats what it misses.
    /// </summary>
    private const long WaitingMaxBytes = 16 * 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly Queue<byte[]> _early = new();
    private LinkSocket? _socket;
    private long _bytesSent;
    private bool _isDialled;
    private volatile bool _isOver;

    /// <summary>In nanoseconds of the monotonic clock.</summary>
    public long MadeAt { get; init; }

    /// <summary>It tries the port of a connection that has ended. That fails whenever the other host has stopped, so it is not logged.</summary>
    public bool IsRetry { get; init; }

    public bool WasOpen => Volatile.Read(ref _socket) is not null;

    /// <summary>It takes no more: another one is to be made.</summary>
    public bool IsOver => _isOver;

    /// <summary>It takes frames, and does not keep them for later.</summary>
    public bool IsOpen
    {
        get
        {
            lock (_gate)
                return _socket is not null && !_isOver;
        }
    }

    /// <summary>In frames that were given to the connection.</summary>
    public long BytesSent
    {
        get
        {
            lock (_gate)
                return _bytesSent;
        }
    }

    /// <summary>One frame, in two parts.</summary>
    /// <param name="mayWait">It leaves with the next frame, or the next <see cref="Flush"/>.</param>
    public void Send(ReadOnlySpan<byte> head, in ReadOnlySequence<byte> body, bool mayWait = false)
    {
        lock (_gate)
        {
            if (_isOver)
                return;
            if (_socket is null)
            {
                if (_early.Count == EarlyMax && hello.Kind == LinkKind.Control) // The window limits the chunks.
                    _early.Dequeue();
                _early.Enqueue([.. head, .. body.ToArray()]);
                return;
            }

            Add(_socket, head, body);
        }

        if (!mayWait)
            InputThread.Flush(this);
    }

    public void Flush()
    {
        lock (_gate)
            if (_socket is { } socket && !_isOver)
                Send(socket);
    }

    /// <summary>Connects, on a thread of its own; only the first call counts.</summary>
    public void Dial(int port)
    {
        if (_isDialled)
            return;
        _isDialled = true;
        try
        {
            new Thread(() => Run(port)) { IsBackground = true, Name = "link out" }.Start();
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            _isOver = true;
        }
    }

    /// <summary>What waits is still sent.</summary>
    public void Close()
    {
        lock (_gate)
        {
            if (_socket is { } socket && !_isOver)
                Send(socket);
            _isOver = true;
            _socket?.Close();
        }
    }

    /// <summary>What waits is discarded.</summary>
    public void Abort()
    {
        lock (_gate)
        {
            _isOver = true;
            _early.Clear();
            _socket?.Reset();
            _socket?.Close();
        }
    }

    private void Run(int port)
    {
        try
        {
            using var socket = sockets.Connect(hello.To.Address[..hello.To.Address.LastIndexOf(':')], port);
            if (_isOver && hello.Kind == LinkKind.Bulk)
                return; // Its hello would end the connection that has replaced it.
            socket.WriteFrame(LinkHelloCodec.Encode(hello));
            if (LinkHelloCodec.DecodeAnswer(socket.ReadFrame() ?? throw new IOException("it ended without an answer")) is { } refusal)
                throw new IOException($"refused, {refusal}");
            Open(socket);
            if (hello.Kind != LinkKind.Control)
                TimeSlice.Lengthen();
            socket.SendRest();
        }
        catch (Exception e) when (LinkSocket.Ends(e) || e is WireFormatException)
        {
            if (!_isOver && !IsRetry)
                sockets.Say($"there is no link to {hello.To.Address}: {e.Message}");
        }
        finally
        {
            _isOver = true;
        }
    }

    private void Open(LinkSocket socket)
    {
        lock (_gate)
        {
            socket.BeginSending(WaitingMaxBytes);
            while (_early.TryDequeue(out var frame))
                Add(socket, frame, default);
            Send(socket);
            _socket = socket;
            if (_isOver)
                socket.Close();
        }
    }

    private void Send(LinkSocket socket)
    {
        try
        {
            socket.Flush();
        }
        catch (Exception e) when (LinkSocket.Ends(e))
        {
            Fail(socket);
        }
    }

    private void Add(LinkSocket socket, ReadOnlySpan<byte> head, in ReadOnlySequence<byte> body)
    {
        try
        {
            socket.AddFrame(head, body);
            _bytesSent += head.Length + body.Length;
        }
        catch (Exception e) when (LinkSocket.Ends(e))
        {
            Fail(socket);
        }
    }

    /// <summary>Its thread finds it closed.</summary>
    private void Fail(LinkSocket socket)
    {
        _isOver = true;
        socket.Dispose();
        socket.Close();
    }
}

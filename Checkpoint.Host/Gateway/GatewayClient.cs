using Akka.Actor;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Host.Gateway;

/// <summary>
/// One client, of the local socket or over TCP. Who reads answers what this host alone decides (<see cref="DirectAnswers"/>) and tells the Session
/// everything else: the <see cref="EventLoop"/> where a client of this machine asks small things, else a thread of the client's own, which may wait.
/// The Session's answers go out on its thread while the socket takes them, else on a writing thread that is started when it is first needed. Reading
/// stops while the client has too much on its way or does not take its answers, so nothing here grows with what a client sends. The client ends with its
/// connection or with its process, whichever ends first (ais-ckpt 2.10); its Session ends one of another machine that is silent, too.
/// </summary>
internal sealed partial class GatewayClient : IClientLink, IOutlet
{
    /// <summary>Frames gather up to so many bytes, which have room for a section of 64 KiB. A larger one is the writing thread's.</summary>
    private const int DirectMaxBytes = 80 * 1024;

    /// <summary>Bytes that wait for a client before its requests are no longer read.</summary>
    private const long QueuedMaxBytes = 4 * 1024 * 1024;

    /// <summary>
    /// How long a large request may wait for room before it is refused: others that keep it without need are cut off earlier. Who knows other hosts
    /// takes a host that does not read for a dead one, so its requests wait as little as over the network.
    /// </summary>
    private static readonly TimeSpan RoomPatience = 2 * ByteBudget.Patience;

    /// <summary>Only what is touched is memory. The reading thread runs actors (<see cref="Checkpoint.Actors.Dispatch.InputThread"/>).</summary>
    private const int StackBytes = 1024 * 1024;

    /// <summary>How long a client that is said farewell to may take its last messages.</summary>
    private static readonly TimeSpan FarewellPatience = TimeSpan.FromSeconds(1);

    private readonly GatewayServer _server;
    private readonly PeerIdentity _peer;
    private readonly ThreadSocket _connection;
    private readonly Stream _stream;
    private readonly ReadOnlyMemory<byte> _readAhead;
    private readonly FrameEncoder _encoder = new();
    private readonly DirectAnswers? _answers;
    private readonly Func<ReadOnlyMemory<byte>, bool>? _shortcut;
    private readonly SessionOptions _limits;
    private readonly TimeProvider _clock;
    private readonly object _gate = new();
    private readonly Queue<Outgoing> _queue = new();
    private readonly WireWriter _gathered = new(4096);
    private IActorRef _session = ActorRefs.Nobody;
    private SessionRoom? _room;
    private RequestRoom? _requests;
    private FrameReader? _reader;
    private long _queuedBytes;
    private long _bytesHeard;
    private int _unanswered;
    private bool _isHeldUp;
    private bool _hasWriter;
    private bool _isWriting;
    private bool _isClosing;
    private bool _hasEnded;
    private ITimer? _closingTimer;
    private IDisposable? _process;
    private IDisposable? _watched;
    private FrameArrival? _heldUp;

    /// <param name="machine">Null: the Session answers everything.</param>
    /// <param name="calls">Counts what is answered without the Session.</param>
    public GatewayClient(GatewayServer server, Stranger stranger, SessionOptions limits, MachineGate? machine, CallTimes? calls, TimeProvider clock)
    {
        (_server, _peer, _connection, _limits, _clock) = (server, stranger.Peer, stranger.Connection, limits, clock);
        _stream = _connection.Stream;
        _readAhead = stranger.Rest;
        if (machine is null)
            return;
        Direct = new DirectHandles();
        _answers = new DirectAnswers(machine, Direct, (int)Math.Min(DirectMaxBytes, limits.InFlightBytesMax), calls);
        _shortcut = TryAnswer;
    }

    /// <summary>As its Hello says.</summary>
    public bool KnowsOtherHosts { get; init; }

    public DirectHandles? Direct { get; }

    public long QueuedBytes => Volatile.Read(ref _queuedBytes);

    public bool IsRemote => _peer.Address is not null;

    public string Address => $"{(_peer.Address is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : _peer.Address)}";

    /// <summary>Nothing waits for the writing thread, so frames gather.</summary>
    private bool CanSend => !_hasEnded && !_isClosing && _queue.Count == 0 && !_isWriting;

    public void Opened(IActorRef session, SessionRoom room)
    {
        (_session, _room) = (session, room);
        _requests = new RequestRoom(room.Requests, KnowsOtherHosts ? default : RoomPatience);
        _reader = new FrameReader(_stream, _limits.InFlightBytesMax, _requests, reusesMemory: true);
        _reader.Feed(_readAhead.Span);
        WatchProcess();
        if (!_readAhead.IsEmpty || !TryWatch())
            ReadApart();
    }

    public void Send(SessionProtocol.IMessage message)
    {
        lock (_gate)
        {
            if (_hasEnded || _isClosing)
                return;
            if (message is SessionProtocol.Answer answer)
                Answered(answer.Id);
            if (!CanSend || SessionCodec.SizeHint(message) > DirectMaxBytes)
            {
                Enqueue(message);
                return;
            }

            Gather(_encoder.Encode(message).Span);
            _room?.Answers.Release(SessionRoom.BytesOf(message));
        }

        InputThread.Flush(this);
    }

    public void Flush()
    {
        lock (_gate)
            FlushGathered();
    }

    public void Abort() => End("it does not move");

    public void Close()
    {
        lock (_gate)
        {
            if (_isClosing || _hasEnded)
                return;
            FlushGathered();
            _isClosing = true;
            Monitor.PulseAll(_gate);
            if (_queue.Count > 0 || _isWriting)
            {
                _closingTimer = _clock.CreateTimer(_ => End(null), null, FarewellPatience, Timeout.InfiniteTimeSpan);
                return;
            }
        }

        End(null);
    }

    /// <summary>The connection has failed. Another machine's client may live: while its Session waits for its silence to last, it attaches elsewhere what it has open.</summary>
    private void Break(Exception why) => End(why.Message, isLost: !IsRemote);

    /// <summary>The connection is over, whoever says so first.</summary>
    /// <param name="fault">What the client did wrong, or null.</param>
    /// <param name="isLost">The client is, too.</param>
    public void End(string? reason, string? fault = null, bool isLost = true)
    {
        lock (_gate)
        {
            if (_hasEnded)
                return;
            _hasEnded = true;
            _queue.Clear();
            _queuedBytes = 0;
            Monitor.PulseAll(_gate);
        }

        _watched?.Dispose();
        _room?.Close();
        _closingTimer?.Dispose();
        _process?.Dispose();
        _connection.Dispose(); // Wakes the threads that wait in the kernel, which still sends what is in its buffer.
        _server.Ended(this, _peer, fault);
        if (isLost)
            _session.Tell(new SessionRegistry.ClientLost(fault ?? reason ?? "the host ended the session"), ActorRefs.NoSender);
    }

    private void WatchProcess()
    {
        var process = _server.WatchProcess(_peer, () => End("the client's process has ended"));
        lock (_gate)
        {
            if (!_hasEnded)
            {
                _process = process;
                return;
            }
        }

        process?.Dispose();
    }

    private void Enqueue(SessionProtocol.IMessage message)
    {
        FlushGathered();
        Enqueue(new Outgoing(message, default, SessionCodec.SizeHint(message)));
    }

    private void Enqueue(Outgoing next)
    {
        _queue.Enqueue(next);
        _queuedBytes += next.Bytes;
        _room?.Answers.Waits();
        if (!_hasWriter && !(_hasWriter = TryStart(WriteAll, " out")))
            ThreadPool.UnsafeQueueUserWorkItem(_ => End(null, "no thread is left for its answers"), null); // Not under the lock.
        Monitor.PulseAll(_gate);
    }

    /// <summary>A machine that has no thread left refuses this client, and nothing else.</summary>
    private bool TryStart(ThreadStart work, string name)
    {
        try
        {
            new Thread(work, StackBytes) { IsBackground = true, Name = $"gateway {_peer.Pid}{name}" }.Start();
            return true;
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            return false;
        }
    }

    private void Refuse()
    {
        Send(new SessionProtocol.Farewell(AisStatus.NoResources, "this host has no thread left for another client"));
        Flush();
        End(null, "no thread is left for it");
    }

    private void Gather(ReadOnlySpan<byte> frame)
    {
        if (_gathered.Length + frame.Length > DirectMaxBytes)
            FlushGathered();
        if (CanSend)
            _gathered.Raw(frame);
        else
            Enqueue(new Outgoing(null, frame.ToArray(), frame.Length));
    }

    /// <summary>While the kernel has room no other thread is needed. Under the lock.</summary>
    private void FlushGathered()
    {
        if (_gathered.Length == 0 || _hasEnded)
            return;
        var waiting = _connection.WritePromptly(_gathered.Written.Span);
        if (waiting > 0)
            Enqueue(new Outgoing(null, default, waiting));
        _gathered.Clear();
    }

    private void WriteAll()
    {
        var writer = new FrameWriter(_stream);
        Action? moved = _room is null ? null : _room.Answers.Moved;
        while (Next() is { } next)
        {
            try
            {
                if (next.Message is { } message)
                {
                    writer.Write(message, moved);
                    _room?.Answers.Release(SessionRoom.BytesOf(message));
                }
                else if (!next.Frames.IsEmpty)
                    _stream.Write(next.Frames.Span);
                else
                    _stream.Flush();
            }
            catch (Exception e) when (ThreadSocket.Ends(e))
            {
                Break(e);
                return;
            }
        }
    }

    /// <summary>What to write next; null when there will be nothing.</summary>
    private Outgoing? Next()
    {
        lock (_gate)
        {
            _isWriting = false;
            Monitor.PulseAll(_gate);
            if (_queue.Count == 0)
                _room?.Answers.IsIdle();
            else
                _room?.Answers.Moved();
            while (_queue.Count == 0 && !_isClosing && !_hasEnded)
                Monitor.Wait(_gate);
            if (_queue.TryDequeue(out var next))
            {
                _queuedBytes -= next.Bytes;
                _isWriting = true;
                return next;
            }
        }

        End(null);
        return null;
    }

    /// <param name="Message">Null: it is encoded already.</param>
    /// <param name="Frames">Empty: what the stream still holds of frames before.</param>
    private sealed record Outgoing(SessionProtocol.IMessage? Message, ReadOnlyMemory<byte> Frames, int Bytes);
}

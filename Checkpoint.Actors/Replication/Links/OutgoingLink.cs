using System.Buffers;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication.Links;

/// <summary>
/// The sending half of the link to one host; pure. Small messages go at once; bigger ones go as parcels, on a connection of their own, lane by lane in
/// turn, while the window of unacknowledged bytes is open.
/// Within a lane order is kept: while parcels of a lane wait or travel, its small messages are parcels too, since the other connection might be
/// faster. Lane <see cref="Guid.Empty"/> has no order: its small messages never wait.
/// A message is kept until its last chunk is acknowledged, so that a reset connection does not make the machine send all of it again.
/// </summary>
public sealed class OutgoingLink(long acknowledgeTimeout, int windowMaxBytes = OutgoingLink.WindowMaxBytes, long queueMaxBytes = OutgoingLink.QueueMaxBytes)
{
    /// <summary>Four parcels: enough for a gigabit link at 4 ms, few enough that lanes take turns within milliseconds.</summary>
    public const int WindowMaxBytes = 4 * LinkCodec.ParcelMaxBytes;

    /// <summary>What waits for one peer at most; the orderer's credits keep it far below this.</summary>
    public const long QueueMaxBytes = 512L * 1024 * 1024;

    /// <summary>Messages being cut at the same time: the receiver holds one buffer for each.</summary>
    public const int StreamsMax = 8;

    /// <summary>The timeout doubles up to this many nanoseconds, so that a narrow link makes progress.</summary>
    private const long TimeoutMax = 8 * AisTime.NanosecondsPerSecond;

    /// <summary>After so many nanoseconds without progress all messages are given up, because the machine assumes that none is very old.</summary>
    private const long GiveUpAfter = 20 * AisTime.NanosecondsPerSecond;

    private readonly Dictionary<Guid, Lane> _lanes = [];
    private readonly LinkedList<Lane> _turn = new();
    private readonly Queue<(ulong Number, int Bytes, Guid Lane, Message? Completes)> _travelling = new();
    private ulong _number;
    private ulong _stream;
    private int _travellingBytes;
    private long _progressAt;
    private long _restartedAt;
    private long _timeout;

    /// <summary>How long the messages that were given up had waited, unless a chunk has been acknowledged since.</summary>
    private long _earlierStall;

    /// <summary>Bytes that wait for the window.</summary>
    public long QueuedBytes { get; private set; }

    /// <summary>Messages given up: the queue was full or the link silent.</summary>
    public long Lost { get; private set; }

    /// <summary>True when something waits for the window, or for its acknowledgement.</summary>
    public bool IsBusy => _travelling.Count > 0 || _turn.Count > 0;

    /// <summary>Only while it <see cref="IsBusy"/>.</summary>
    public LinkBacklog Backlog(long now)
    {
        var held = _turn.Select(lane => lane.Messages.First!.Value).Concat(_travelling.Select(chunk => chunk.Completes).OfType<Message>());
        return new(held.Min(message => message.SentAt), _earlierStall + now - _progressAt);
    }

    /// <summary>The connection has acknowledged no chunk within the timeout.</summary>
    public bool IsOverdue(long now) => IsBusy && now - Math.Max(_progressAt, _restartedAt) >= _timeout;

    /// <summary>Sends or queues <paramref name="message"/>. False: given up, because it or the queue is above its limit.</summary>
    /// <param name="message">Not written to by anyone afterwards.</param>
    /// <param name="pieces">What goes out now is appended here, in order.</param>
    public bool Send(Guid lane, ReadOnlySequence<byte> message, long now, List<LinkPiece> pieces)
    {
        var waits = _lanes.GetValueOrDefault(lane);
        var isHeld = TryHold(message);
        if (isHeld && message.Length <= LinkCodec.WholeMaxBytes && (lane == Guid.Empty || (waits is null && !Travels(lane))))
        {
            pieces.Add(new LinkPiece.Whole(Joined(message)));
            Release(message);
            return true;
        }

        if (!isHeld || message.Length > LinkCodec.MessageMaxBytes || QueuedBytes + message.Length > queueMaxBytes)
        {
            Lost++;
            return false;
        }

        if (!IsBusy)
        {
            _progressAt = now;
            _timeout = acknowledgeTimeout;
        }

        LaneOf(lane).Messages.AddLast(new Message(message, now));
        QueuedBytes += message.Length;
        Pump(pieces);
        return true;
    }

    /// <summary>The receiver has, or will never have, everything up to <paramref name="number"/>.</summary>
    public void Arrived(ulong number, long now, List<LinkPiece> pieces)
    {
        while (_travelling.TryPeek(out var oldest) && oldest.Number <= number)
        {
            _travelling.Dequeue();
            _travellingBytes -= oldest.Bytes;
            if (oldest.Completes is { } message)
                Release(message.Bytes);
            _progressAt = now;
            _earlierStall = 0;
        }

        Pump(pieces);
    }

    /// <summary>Sends every unacknowledged message from its beginning, for a new connection.</summary>
    public void Restart(long now, List<LinkPiece> pieces)
    {
        if (IsOverdue(now))
            _timeout = Math.Max(_timeout, Math.Min(2 * _timeout, TimeoutMax));
        _restartedAt = now;
        Requeue();
        if (now - _progressAt >= GiveUpAfter)
            GiveUp(now);
        Pump(pieces);
    }

    /// <summary>This host has stood still, so acknowledgements may wait unread. That time is no fault of the connection.</summary>
    public void OnStoodStill(long duration, long now)
    {
        _progressAt = Math.Min(now, _progressAt + duration);
        _restartedAt = Math.Min(now, _restartedAt + duration);
    }

    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    internal void Verify()
    {
        if (QueuedBytes != _turn.Sum(lane => lane.Messages.Sum(message => message.Bytes.Length) - lane.Cut))
            throw new InvalidOperationException("The queued bytes differ from what the lanes hold.");
        if (_travellingBytes != _travelling.Sum(chunk => chunk.Bytes))
            throw new InvalidOperationException("The unacknowledged bytes differ from those of the chunks.");
    }

    private void Requeue()
    {
        foreach (var lane in _turn)
        {
            QueuedBytes += lane.Cut;
            lane.Cut = 0;
        }

        foreach (var chunk in _travelling.Reverse())
        {
            if (chunk.Completes is not { } message)
                continue;
            LaneOf(chunk.Lane).Messages.AddFirst(message);
            QueuedBytes += message.Bytes.Length;
        }

        _travelling.Clear();
        _travellingBytes = 0;
    }

    private void GiveUp(long now)
    {
        _earlierStall += now - _progressAt;
        Lost += _turn.Sum(lane => lane.Messages.Count);
        QueuedBytes = 0;
        _turn.Clear();
        _lanes.Clear();
    }

    private Lane LaneOf(Guid id)
    {
        if (_lanes.TryGetValue(id, out var lane))
            return lane;
        lane = new Lane(id);
        _lanes.Add(id, lane);
        _turn.AddLast(lane);
        return lane;
    }

    private void Pump(List<LinkPiece> pieces)
    {
        var streams = _turn.Count(lane => lane.Cut > 0);
        var passed = 0;
        while (_turn.First is { } node && passed < _turn.Count)
        {
            var lane = node.Value;
            var fresh = lane.Cut == 0;
            if (_travellingBytes >= windowMaxBytes)
                return;
            if (fresh && streams >= StreamsMax)
            {
                passed++; // This lane's turn comes when a message before it is through.
                _turn.RemoveFirst();
                _turn.AddLast(node);
                continue;
            }

            passed = 0;
            streams += fresh ? 1 : 0;
            if (SendNext(lane, pieces))
                streams--;
            _turn.RemoveFirst();
            if (lane.Messages.Count == 0)
                _lanes.Remove(lane.Id);
            else
                _turn.AddLast(node);
        }
    }

    /// <summary>Some parcels at the most.</summary>
    private bool Travels(Guid lane)
    {
        foreach (var parcel in _travelling)
            if (parcel.Lane == lane)
                return true;
        return false;
    }

    /// <summary>One parcel from the head of the lane. True when the head is through.</summary>
    private bool SendNext(Lane lane, List<LinkPiece> pieces)
    {
        var head = lane.Messages.First!.Value;
        var message = head.Bytes;
        if (lane.Cut == 0)
            (lane.Stream, lane.Rest) = (++_stream, message);
        var length = (int)Math.Min(LinkCodec.ParcelMaxBytes, lane.Rest.Length);
        pieces.Add(new LinkPiece.Parcel(++_number, lane.Stream, lane.Cut, (int)message.Length, lane.Rest.Slice(0, length)));
        lane.Rest = lane.Rest.Slice(length);
        _travelling.Enqueue((_number, length, lane.Id, lane.Rest.IsEmpty ? head : null));
        _travellingBytes += length;
        QueuedBytes -= length;
        lane.Cut += length;
        if (lane.Cut < message.Length)
            return false;
        (lane.Cut, lane.Rest) = (0, default);
        lane.Messages.RemoveFirst();
        return true;
    }

    /// <returns>False if the step that has sent an update has also taken it out of the log. Nobody waits for such a message.</returns>
    private static bool TryHold(in ReadOnlySequence<byte> message)
    {
        foreach (var part in message)
            if (ReusedBuffer.Of(part)?.TryHold() == false)
                return false;
        return true;
    }

    private static void Release(in ReadOnlySequence<byte> message)
    {
        foreach (var part in message)
            ReusedBuffer.Of(part)?.Release();
    }

    /// <summary>A copy only where it lies in several places.</summary>
    private static ReadOnlyMemory<byte> Joined(ReadOnlySequence<byte> bytes) => bytes.IsSingleSegment ? bytes.First : bytes.ToArray();

    private sealed record Message(ReadOnlySequence<byte> Bytes, long SentAt);

    private sealed class Lane(Guid id)
    {
        public Guid Id { get; } = id;

        public LinkedList<Message> Messages { get; } = new();

        /// <summary>Bytes of the first message that are on their way; 0 when it is not begun.</summary>
        public int Cut { get; set; }

        /// <summary>The bytes of it that are not; empty when it is not begun.</summary>
        public ReadOnlySequence<byte> Rest { get; set; }

        public ulong Stream { get; set; }
    }
}

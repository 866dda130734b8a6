using Checkpoint.Actors.Content;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// The one that numbers the updates of an incarnation, while this host is named to. It sends each update to every host that counts or is being
/// filled, and finds out what is stable: what every full host has in its log.
/// <code>
///   behind (START rolls more forward than we hold) --fetched--> ordering --hand-over or deletion ordered--> closing --stable--> gone
/// </code>
/// </summary>
internal sealed class Orderer
{
    /// <summary>The updates of one round of expiry, beyond those that make up for writes.</summary>
    private const int ExpiryUpdatesMin = 8;

    /// <summary>While sections are overdue, this many are deleted for each one that is written, so that the backlog shrinks.</summary>
    private const int ExpiriesPerWrite = 2;

    /// <summary>One round makes up for the largest transaction at most, so that its step stays short. The rest is left to the next one.</summary>
    private const int ExpiryDebtPerRoundMax = ExpiriesPerWrite * ContentOp.Transaction.CountMax;

    private readonly MachineContext _context;
    private readonly Replicas _replicas;
    private readonly Replica _replica;
    private readonly View _view;
    private readonly Gathering _gathering;
    private (long From, LogEntry[] Entries) _batch = (0, []);
    private HostMessage.Append? _append;
    private long _markDueAt = long.MaxValue;
    private long _fetchAt = long.MinValue;
    private long _expirySequence;

    /// <summary>Sections that expiry has to delete to make up for the writes since its last round.</summary>
    private long _expiryDebt;

    /// <param name="fullHosts">The other hosts that count, with what they have.</param>
    /// <param name="holder">Who has what START rolls forward, when this host has it not.</param>
    /// <param name="markKnown">Everybody knows that everything up to here is stable.</param>
    public Orderer(
        MachineContext context, Replicas replicas, Replica replica, View view, IEnumerable<FullHost> fullHosts, HostId? holder, long markKnown)
    {
        (_context, _replicas, _replica, _view, Holder) = (context, replicas, replica, view, holder);
        foreach (var full in fullHosts)
            if (full.Host != context.Self)
                Peers.Add(new OrdererPeer(full.Host, true, full.LogEnd) { MarkSent = markKnown, MarkAcked = markKnown });
        MayHaveOrphans = replica.Log.End > 0;
        _gathering = new Gathering(context);
        Fills = new OrdererFills(context, replicas, replica, this, view.Number);
        Aside = new OrdererAside(context, replicas, replica, this);
    }

    public List<OrdererPeer> Peers { get; } = [];

    public OrdererFills Fills { get; }

    public OrdererAside Aside { get; }

    public HostId? Holder { get; }

    /// <summary>See <see cref="DeleteOrphans"/>.</summary>
    public bool MayHaveOrphans { get; private set; }

    /// <summary>The hand-over or the deletion is in the log: nothing follows.</summary>
    public bool IsClosing { get; private set; }

    /// <summary>Everything that START rolls forward is here.</summary>
    public bool IsCurrent => _replica.Log.End >= _replica.StartEnd;

    public bool CanOrder => IsCurrent && !IsClosing;

    /// <summary>The next primary has to know which hosts count.</summary>
    public bool CanHandOver => CanOrder && !_replica.IsInBatchTransfer;

    /// <summary>Room in the log for what is not stable yet; an empty log takes an update of any size.</summary>
    public bool HasRoom
    {
        get
        {
            foreach (var peer in Peers)
                if (peer.Fill is { IsComplete: false } fill && fill.BacklogBytes >= _context.Options.BacklogBytesMax)
                    return false;
            var pending = _replica.Log.End - _replica.Mark;
            return pending == 0
                || (pending < _context.Options.LogEntriesMax && _replica.Log.Bytes < _context.Options.LogBytesMax);
        }
    }

    /// <summary>Nothing to send, nothing awaited: no tick needed.</summary>
    public bool IsQuiet
    {
        get
        {
            if (!IsCurrent || IsClosing || _markDueAt != long.MaxValue || Aside.IsUndecided || MayHaveOrphans)
                return false;
            foreach (var peer in Peers)
                if (peer.Acked < _replica.Log.End || peer.MarkAcked < _replica.Mark || peer.Fill is not null)
                    return false;
            return _replica.StableTo >= _replica.Log.End;
        }
    }

    /// <summary>Entries above this must stay in the log: a newcomer does not have them, even one that counts already.</summary>
    public long RetainAbove
    {
        get
        {
            var least = long.MaxValue;
            foreach (var peer in Peers)
                least = Math.Min(least, peer.Acked);
            return least;
        }
    }

    /// <inheritdoc cref="OrdererPeer.Verify"/>
    public void Verify()
    {
        if (!IsCurrent)
            return;
        foreach (var peer in Peers)
            peer.Verify(_replica);
    }

    /// <summary>Numbers an update, takes it into the own log and sends it. The caller has checked it and <see cref="CanOrder"/>.</summary>
    public LogEntry Order(LogBody body)
    {
        if (!CanOrder)
            throw new InvalidOperationException($"{_replica.Id}: nothing can be ordered after {_replica.Log.End} in tenure {_replica.Tenure}");
        var entry = new LogEntry(_replica.Log.End + 1, _view.Number, _context.Wall, body);
        _replicas.Append(_replica, entry);
        _replicas.Count(entry);
        if (body is LogBody.Content { Op: not ContentOp.ExpireSections and var op } && _replica.Table?.NextExpiration <= _context.Wall)
            _expiryDebt += ExpiriesPerWrite * ContentWork.ElementsOf(op);
        foreach (var peer in Peers)
            peer.Fill?.BacklogBytes += entry.Bytes;
        IsClosing = body is LogBody.HandOver or LogBody.Deleted;
        if (body is LogBody.Full full)
            Fills.Count(full.Host);
        _replicas.Busy.Add(_replica);
        if (_replica.AcknowledgesAtCommit || body is not LogBody.Content || !_gathering.TryAdd(entry, Peers.Count))
            SendGathered();
        return entry;
    }

    /// <summary>To be called when somebody begins to wait for the mark. Else what has gathered leaves with the next tick at the latest.</summary>
    public void SendGathered()
    {
        _gathering.Clear();
        foreach (var peer in Peers)
            SendEntries(peer);
    }

    /// <summary>Applies what is stable by now. Apart from <see cref="Order"/>, so that a caller can be put on the list of waiters in between.</summary>
    public void Settle()
    {
        var stable = _replicas.SurvivesKillUpTo(_replica);
        foreach (var peer in Peers)
            if (peer.IsFull && peer.Acked < stable)
                stable = peer.Acked;
        if (stable <= _replica.Mark || !IsCurrent)
            return;
        _replicas.Advance(_replica, stable);
    }

    /// <summary>The others are told within the delay.</summary>
    public void OnMarkMoved()
    {
        if (_markDueAt == long.MaxValue)
            _markDueAt = _context.Now + _context.Options.MarkDelay;
        _replicas.Busy.Add(_replica);
        foreach (var peer in Peers)
            SendAwaitedCommit(peer);
    }

    public void OnCommitAwaited(HostId from, long sequence)
    {
        if (PeerOf(from) is not { } peer)
            return;
        peer.AwaitedCommit = Math.Max(peer.AwaitedCommit, sequence);
        SendAwaitedCommit(peer);
    }

    public void OnAck(HostId from, HostMessage.Ack ack)
    {
        var peer = PeerOf(from);
        if (peer is null || ack.Tenure != _replica.Tenure)
            return;
        var end = Math.Min(ack.LogEnd, _replica.Log.End);
        if (end > peer.Acked)
        {
            peer.Acked = end;
            peer.Sent = Math.Max(peer.Sent, end);
            peer.Backoff = 0;
            while (peer.Rounds.TryPeek(out var round) && round <= end)
                peer.Rounds.Dequeue();
        }

        if (ack.Mark > peer.MarkAcked && peer.Acked == peer.Sent)
            peer.Backoff = 0;
        peer.MarkAcked = Math.Max(peer.MarkAcked, Math.Min(ack.Mark, _replica.Mark));
        peer.IsSetAside = ack.IsSetAside || peer.IsSetAside == true;
        if (ack.HasGap && ack.LogEnd == peer.Acked && !peer.HasRewound(_context.Now, _context.Options.Resend / 8))
            peer.Rewind(_context.Now);
        Settle();
        if (_replica.Orderer != this)
            return; // Handed over or deleted by what has just become stable.
        SendEntries(peer);
        Fills.Advance(peer);
        Aside.Advance();
    }

    public void Tick()
    {
        if (!IsCurrent)
        {
            Fetch();
            return;
        }

        Settle();
        if (_replica.Orderer != this)
            return;
        Aside.Advance();
        if (_replica.Orderer != this)
            return;
        if (MayHaveOrphans)
        {
            DeleteOrphans();
            Settle();
        }

        var isMarkDue = _context.Now >= _markDueAt;
        _gathering.Clear(); // Its time is over.
        foreach (var peer in Peers)
        {
            if (peer.Acked < peer.Sent && _context.IsResendDue(peer.Host, peer.ResendAt))
            {
                BackOff(peer);
                peer.Rewind(_context.Now);
            }

            SendEntries(peer);
            var isMarkLost = peer.Acked == _replica.Log.End && peer.MarkAcked < _replica.Mark && _context.Now >= peer.ResendAt;
            if (isMarkLost && peer.MarkSent == _replica.Mark)
                BackOff(peer);
            if ((isMarkDue && peer.MarkSent < _replica.Mark) || isMarkLost)
                Send(peer, []);
        }

        if (isMarkDue)
            _markDueAt = long.MaxValue;
        Fills.Tick();
    }

    /// <summary>
    /// Ephemeral sections of sessions whose host is not in this view are deleted before any other change of content in this tenure. A view does not
    /// change, and it takes nothing from a host that it has not: so one look that finds none is enough.
    /// </summary>
    /// <returns>True when nothing is left, and other changes may follow.</returns>
    public bool DeleteOrphans()
    {
        if (!MayHaveOrphans)
            return true;
        if (!CanOrder || !HasRoom || _replica.Pending is not { IsOpaque: false } pending || _replica.Job is { HoldsOrder: true })
            return false;
        var orphans = pending.EphemeralOf(host => !_view.Contains(host));

        // R5: the view has not waited for the lease of a host that is known to be dead, and a stalled relay hides that death from its client.
        if (_context.Now < _context.AdoptedAt + _context.Options.LeaseWithMargin && orphans.Any(id => pending.Outline(id)?.Owner?.Session.IsRelayed == true))
            return false;
        if (orphans.Count > 0)
            Order(new LogBody.Content(new ContentOp.DeleteEphemeral(default, orphans), default, 0, 0));
        MayHaveOrphans = orphans.Count == ContentLimits.EphemeralAtOnceMax;
        return !MayHaveOrphans;
    }

    /// <summary>Monotonic time before which only a transaction expires sections. See <see cref="RetryPriority"/>.</summary>
    public long ExpiryPausedUntil { get; set; } = long.MinValue;

    /// <summary>Expiry is an ordered delete by this host's clock, a batch of sections in one update, and one round of updates at a time.</summary>
    public void Expire()
    {
        if (TryOrderExpiry())
            Settle();
    }

    /// <summary>Called before a change is checked. A stream of long changes could keep every tick from finding its turn.</summary>
    public void ExpireIfBehind()
    {
        if (_expiryDebt >= ExpiryUpdatesMin * _context.Options.BatchMax)
            TryOrderExpiry();
    }

    private bool TryOrderExpiry()
    {
        if (!CanOrder || !HasRoom || _replica.Pending is not { IsOpaque: false } || _replica.Job is { HoldsOrder: true })
            return false;
        if (_replica.Table is not { } table || _replica.Mark < _expirySequence || _context.Now < ExpiryPausedUntil)
            return false;
        var paid = (int)Math.Min(_expiryDebt, ExpiryDebtPerRoundMax);
        var most = (ExpiryUpdatesMin * _context.Options.BatchMax) + paid;
        var due = table.NextExpiration > _context.Wall ? [] : Due(table, most);
        _expiryDebt = due.Count < most ? 0 : _expiryDebt - paid;
        foreach (var batch in due.Chunk(_context.Options.BatchMax))
            _expirySequence = Order(new LogBody.Content(new ContentOp.ExpireSections(batch, _context.Wall), default, 0, 0)).Sequence;
        return due.Count > 0;
    }

    private IReadOnlyList<SectionId> Due(SectionTable table, int most)
    {
        try
        {
            _context.Options.ContentFault?.Invoke(ContentStep.Expire, _replica.Name, null);
            return table.DueAt(_context.Wall, most);
        }
        catch (Exception e)
        {
            _replicas.SetAside(_replica, _replica.Mark, SetAsideText.Of(e)); // It would throw at every tick, and the table is no better than its queue.
            return [];
        }
    }

    /// <summary>The order up to START's end comes from the host that holds it.</summary>
    public void OnFetched(IReadOnlyList<LogEntry> entries)
    {
        foreach (var entry in entries)
            if (entry.Sequence == _replica.Log.End + 1 && entry.Sequence <= _replica.StartEnd)
                _replicas.Append(_replica, entry);
        _fetchAt = long.MinValue;
        Tick();
    }

    public void SendEntries(OrdererPeer peer)
    {
        if (peer.Fill is { IsAccepted: false } || !IsCurrent)
            return;
        while (peer.Sent < _replica.Log.End - _gathering.Count && peer.Rounds.Count < _context.Options.RoundsMax)
        {
            var entries = Batch(peer.Sent + 1);
            peer.Sent += entries.Length;
            peer.Rounds.Enqueue(peer.Sent);
            Send(peer, entries);
        }
    }

    /// <summary>Makes the host say how far it is, and whether it has the content.</summary>
    public void SendMark(OrdererPeer peer) => Send(peer, []);

    private void SendAwaitedCommit(OrdererPeer peer)
    {
        if (peer.MarkSent < Math.Min(peer.AwaitedCommit, _replica.Mark) && IsCurrent)
            SendMark(peer);
    }

    private OrdererPeer? PeerOf(HostId host)
    {
        foreach (var peer in Peers)
            if (peer.Host == host)
                return peer;
        return null;
    }

    /// <summary>A host that is merely behind would otherwise get the repeats of thousands of checkpoints faster than it can answer.</summary>
    private void BackOff(OrdererPeer peer) =>
        peer.Backoff = Math.Min(_context.Options.ResendMax, Math.Max(_context.Options.Resend, peer.Backoff * 2));

    private void Send(OrdererPeer peer, LogEntry[] entries)
    {
        var bytes = 0L;
        foreach (var entry in entries)
            bytes += entry.Bytes;
        if (entries.Length > 0 || peer.Acked == peer.Sent) // A mark does not put off what is to be sent again.
            peer.ResendAt = _context.Now + Math.Max(_context.Options.Resend, peer.Backoff) + (bytes * _context.Options.ResendPerByte);
        peer.MarkSent = _replica.Mark;
        if (_append is null || _append.Entries != entries || _append.Mark != _replica.Mark)
            _append = new HostMessage.Append(_view.Number, _replica.Id, _replica.Tenure, _replica.Mark, entries);
        _context.Send(peer.Host, _append); // The links encode one object once.
    }

    /// <summary>Hosts that are equally far get the same array.</summary>
    private LogEntry[] Batch(long from)
    {
        if (_batch.From != from || _batch.Entries.Length == 0 || _batch.From + _batch.Entries.Length - 1 != _replica.Log.End)
            _batch = (from, _replica.Log.Slice(from, _context.Options.RoundBytesMax));
        return _batch.Entries;
    }

    private void Fetch()
    {
        if (_context.Now < _fetchAt)
            return;
        _fetchAt = _context.Now + _context.Options.Resend;
        _context.Send(Holder!, new HostMessage.Fetch(_view.Number, _replica.Id, _replica.Log.End + 1));
    }
}

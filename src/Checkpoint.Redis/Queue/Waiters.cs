using static Checkpoint.Protocol.Invariant;

namespace Checkpoint.Redis;

/// <summary>
/// Decides when the blocking commands of a <see cref="CommitQueue"/> look at their keys. A waiter is listed under its keys
/// before its first look, and keeps its places until its reply.
/// <code>
///   arrival --> Looking --an element, or an error--> reply
///                ^   `--nothing--> Asleep, Delayed --timeout, close--> reply
///                `--------a change, or its alarm--'
/// </code>
/// </summary>
/// <remarks>
/// No wake-up is lost, because of one invariant: if a key may have an element, its first waiter is not asleep. So a change wakes only that
/// one, which wakes the next when it leaves. A stream wakes each XREAD, and the first waiter of each consumer group.
/// </remarks>
/// <param name="queue">Gets the commands that are to look.</param>
internal sealed class Waiters(WorkQueue queue, Action<QueueEffect> emit)
{
    private readonly Dictionary<Work, Waiter> _all = [];
    private readonly SortedSet<Waiter> _alarms = new(Waiter.ByAlarm);
    private readonly HostTurns _turns = new();

    /// <summary>For each key and kind, the oldest waiter first.</summary>
    private readonly Dictionary<SectionId, Dictionary<(KeyType Type, string? Group), LinkedList<Waiter>>> _byKey = [];

    private long _lastNumber;

    public int Count => _all.Count;

    /// <summary>From when on <see cref="OnTime"/> has something to do.</summary>
    public long DueAt => _alarms.Min?.Alarm ?? long.MaxValue;

    public void Add(Work work)
    {
        _lastNumber++;
        var waiter = new Waiter(work, _lastNumber);
        _all.Add(work, waiter);
        foreach (var key in work.Blocking!.Keys.Where(Keyspace.IsName).Select(name => new SectionId(name)).Distinct())
        {
            _byKey.TryAdd(key, []);
            _byKey[key].TryAdd(waiter.Kind, new());
            waiter.Places.Add((key, _byKey[key][waiter.Kind].AddLast(waiter)));
        }

        LookInTurn(waiter, work.BeganAt);
    }

    /// <summary>A key has been written.</summary>
    public void OnChanged(SectionId key, long now)
    {
        if (!_byKey.TryGetValue(key, out var byKind))
        {
            _turns.OnChanged(key, ownLosses: 0, now);
            return;
        }

        foreach (var waiters in byKind.Values)
        {
            var first = waiters.First!.Value;
            first.ChangedKey = key;
            _turns.OnChanged(key, first.Losses, now);
            Wake(waiters, now);
        }
    }

    /// <summary>The groups of a stream end with it, so their waiters get an error.</summary>
    public void OnDeleted(SectionId key, long now)
    {
        _turns.OnEmptied(key);
        if (!_byKey.TryGetValue(key, out var byKind))
            return;
        foreach (var (kind, waiters) in byKind)
            if (kind.Group is not null)
                Wake(waiters, now);
    }

    /// <summary>Any key may have been written.</summary>
    public Handled OnGap(long now)
    {
        foreach (var waiters in _byKey.Values.SelectMany(byKind => byKind.Values))
            Wake(waiters, now);
        return Handled.Yes;
    }

    public void OnTurnAsked(SectionId key, int losses) => _turns.OnAsked(key, losses);

    /// <summary>A pop in flight cannot be withdrawn, so a waiter that is looking ends only after that.</summary>
    public Handled OnClosed(Work work, long now)
    {
        if (_all.GetValueOrDefault(work) is { State: not WaiterState.Looking } waiter)
            End(waiter, now);
        return Handled.Yes;
    }

    /// <summary>It serves only as many alarms as a batch has commands, so that the step stays short.</summary>
    public void OnTime(long now)
    {
        for (var count = 0; count < Batch.CountMax && DueAt <= now; count++)
        {
            var waiter = _alarms.Min!;
            if (waiter.State == WaiterState.Delayed)
                Look(waiter, now);
            else
                End(waiter, now);
        }
    }

    /// <summary>The command has left the queue with a reply.</summary>
    public void OnLooked(Work work, long now)
    {
        var waiter = _all[work];
        if (work.Reply is not Reply.Null)
        {
            Leave(waiter, now);
            return;
        }

        work.BeginWait();
        CountLoss(waiter);
        if (IsOver(waiter, now))
            End(waiter, now);
        else if (waiter.MustLookAgain)
            LookInTurn(waiter, now);
        else
            SetAlarm(waiter, WaiterState.Asleep, waiter.Deadline);
    }

    /// <summary>The command has left the queue without a result or an effect, as during a long failover.</summary>
    public void OnLookFailed(Work work, long now)
    {
        var waiter = _all[work];
        if (IsOver(waiter, now))
            End(waiter, now);
        else
            SetAlarm(waiter, WaiterState.Delayed, now + CommitQueue.Pause);
    }

    /// <summary>Checks that the indexes and the queue agree with the state of each waiter.</summary>
    public void Verify()
    {
        var looking = _all.Values.Where(waiter => waiter.State == WaiterState.Looking).Select(waiter => waiter.Work).ToHashSet();
        var queued = queue.Works.Where(work => work.Blocking is not null).ToList();
        Require(queued.Count == looking.Count && looking.SetEquals(queued), "the queue has just the waiters that look, once each");
        Require(_alarms.Count == _all.Count - looking.Count, "each alarm belongs to a waiter");
        foreach (var waiter in _all.Values)
            Verify(waiter);

        var lists = _byKey.Values.SelectMany(byKind => byKind.Values).ToList();
        Require(_byKey.Values.All(byKind => byKind.Count > 0), "a key without waiters is forgotten");
        Require(lists.TrueForAll(list => list.Count > 0), "a kind without waiters is forgotten");
        Require(lists.Sum(list => list.Count) == _all.Values.Sum(waiter => waiter.Places.Count), "each place belongs to a waiter");
    }

    private void Verify(Waiter waiter)
    {
        var needsAlarm = waiter.State != WaiterState.Looking;
        var isAsleep = waiter.State == WaiterState.Asleep;
        Require(_alarms.Contains(waiter) == needsAlarm, "a waiter has an alarm unless it is looking");
        Require(!isAsleep || waiter.Alarm == waiter.Deadline, "a sleep ends at the timeout");
        Require(!isAsleep || !waiter.MustLookAgain, "no waiter sleeps after a change that it has not seen");
        foreach (var (key, node) in waiter.Places)
        {
            var listed = _byKey.GetValueOrDefault(key)?.GetValueOrDefault(waiter.Kind);
            Require(listed is not null && node.List == listed, "a waiter is listed under each of its keys");
            Require(node.Previous is null || node.Previous.Value.Number < waiter.Number, "the oldest waiter of a key is its first");
        }
    }

    private static bool IsOver(Waiter waiter, long now) => waiter.Work.Source.IsAbandoned || now >= waiter.Deadline;

    private void CountLoss(Waiter waiter)
    {
        // Each acknowledgement changes a stream too, so a look in vain is no sign of a lost race.
        if (waiter.Type == KeyType.Stream || waiter.ChangedKey is not { } key)
            return;
        waiter.ChangedKey = null;
        waiter.Losses++;
        if (waiter.Losses >= HostTurns.LossesBeforeAsking)
            emit(new QueueEffect.AskTurn(key, waiter.Losses));
    }

    private void Wake(LinkedList<Waiter> waiters, long now)
    {
        foreach (var waiter in waiters)
        {
            waiter.MustLookAgain = true;
            if (waiter.State != WaiterState.Looking)
                LookInTurn(waiter, now);
            if (waiter.Takes)
                return;
        }
    }

    private void LookInTurn(Waiter waiter, long now)
    {
        // One step can wake a waiter for each of its keys, so they are not searched again while the same turn lasts.
        if (_turns.FreeAt(waiter.YieldedKey) <= now)
            waiter.YieldedKey = waiter.Places.Find(place => _turns.FreeAt(place.Key) > now).Key;
        var freeAt = _turns.FreeAt(waiter.YieldedKey);
        if (freeAt > now)
            SetAlarm(waiter, WaiterState.Delayed, freeAt);
        else
            Look(waiter, now);
    }

    private void Look(Waiter waiter, long now)
    {
        _alarms.Remove(waiter);
        waiter.State = WaiterState.Looking;
        waiter.MustLookAgain = false;
        waiter.Work.EndWait(now);
        queue.Add(waiter.Work);
    }

    private void SetAlarm(Waiter waiter, WaiterState state, long alarm)
    {
        _alarms.Remove(waiter);
        waiter.State = state;
        waiter.Alarm = alarm;
        _alarms.Add(waiter);
    }

    /// <summary>Its time is over, or its connection is closed.</summary>
    private void End(Waiter waiter, long now)
    {
        waiter.Work.EndWait(now);
        waiter.Work.Refuse(waiter.Work.Source.IsAbandoned ? Reply.None : Reply.NilList);
        Leave(waiter, now);
    }

    private void Leave(Waiter waiter, long now)
    {
        _all.Remove(waiter.Work);
        _alarms.Remove(waiter);
        var mayLeaveElements = waiter.Takes && waiter.State != WaiterState.Asleep;
        foreach (var (key, node) in waiter.Places)
        {
            var waiters = node.List!;
            var wasFirst = node.Previous is null;
            waiters.Remove(node);
            if (waiters.Count == 0)
                Forget(key, waiter.Kind);
            else if (wasFirst && mayLeaveElements)
                Wake(waiters, now);
        }

        emit(new QueueEffect.Finish([waiter.Work]));
    }

    private void Forget(SectionId key, (KeyType, string?) kind)
    {
        _byKey[key].Remove(kind);
        if (_byKey[key].Count == 0)
            _byKey.Remove(key);
    }
}

using Checkpoint.Actors.Content;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Every incarnation that this host knows in the present view, and the one place where what is in a log and stable is applied.</summary>
internal sealed partial class Replicas(MachineContext context, ContentMemory memory, ShownSections? shown = null)
{
    private readonly Dictionary<IncarnationId, Replica> _all = [];
    private readonly Dictionary<CheckpointName, Replica> _byName = [];
    private bool _isStale;
    private (long Calm, bool IsFull) _fullIn;

    /// <summary>Idle ones too. Periodic work uses <see cref="Active"/>.</summary>
    public Dictionary<IncarnationId, Replica>.ValueCollection All
    {
        get
        {
            _deferred?.Finish();
            return _all.Values;
        }
    }

    public int Total => _all.Count;

    /// <summary>How many have the level fsync.</summary>
    public int FsyncCount { get; private set; }

    /// <summary>Those that have something under way which time may move on.</summary>
    public HashSet<Replica> Busy { get; } = [];

    public Tombstones Dropped { get; } = new(context);

    public RaisedLimits RaisedLimits { get; } = new();

    /// <summary>For a mirror's sender: those whose logs have grown, or that are gone. Null while nobody asks, and after a view change.</summary>
    public HashSet<IncarnationId>? Changed { get; set; }

    /// <summary>Those whose store level is not the one that this host's configuration gives their names.</summary>
    public HashSet<Replica> OfOtherLevel { get; } = [];

    /// <summary>Bytes of data and logs, exact at each heartbeat and an upper bound in between.</summary>
    public long BytesUsed { get; private set; }

    /// <summary>Bytes of data without the logs, as of the last heartbeat: what a joining host has to hold.</summary>
    public long ContentBytes { get; private set; }

    /// <summary>Told of every entry of a log as it is applied: for those who judge.</summary>
    public Action<Replica, LogEntry>? Applied { get; set; }

    /// <summary>A hand-over that acts has become stable here.</summary>
    public Action<Replica, LogEntry> HandedOver { get; set; } = (_, _) => { };

    /// <summary>The deletion has become stable here, and the replica is gone.</summary>
    public Action<Replica, bool> Deleted { get; set; } = (_, _) => { };

    /// <summary>The mark moved, so reads that waited for it may be served.</summary>
    public Action<Replica> MarkMoved { get; set; } = _ => { };

    /// <summary>What looked at the content of the replica in slices has been stopped.</summary>
    public Action<Replica> Stopped { get; set; } = _ => { };

    /// <summary>The replica is gone; what its own host still has under way for it has to be answered.</summary>
    public Action<Replica> Gone { get; set; } = _ => { };

    /// <summary>Answers a request whose update is committed. Where the level asks for it, that waits for the stores.</summary>
    public Action<Replica, Waiter> Acknowledge { get; set; } = (_, waiter) => waiter.Request.Answer(waiter.Result);

    /// <summary>For invariants. <see cref="All"/> would finish a deferred view change, and so hide its bugs from the tests.</summary>
    public Dictionary<IncarnationId, Replica>.ValueCollection AllAsTheyAre => _all.Values;

    public void Verify()
    {
        foreach (var replica in AllAsTheyAre)
            replica.Verify(context.Self);
    }

    /// <summary>An idle replica becomes active.</summary>
    public Replica? Find(IncarnationId id)
    {
        if (!_all.TryGetValue(id, out var replica))
            return null;
        Activate(replica);
        return replica;
    }

    /// <summary>An idle replica stays so, and may only be looked at.</summary>
    public Replica? Peek(IncarnationId id)
    {
        if (_all.TryGetValue(id, out var replica))
            _deferred?.CatchUp(replica);
        return replica;
    }

    /// <summary>The incarnations of one name, deleted ones too as long as they are here. Their number is small: the linked one, and unlinked ones still open.</summary>
    public IReadOnlyList<Replica> Named(CheckpointName name)
    {
        List<Replica> named = [];
        for (var replica = _byName.GetValueOrDefault(name); replica is not null; replica = replica.Namesake)
        {
            _deferred?.CatchUp(replica);
            named.Insert(0, replica);
        }

        return named;
    }

    /// <summary>The newest linked incarnation of a name. An idle replica stays so, and only its content may be looked at.</summary>
    public Replica? Linked(CheckpointName name)
    {
        var replica = _byName.GetValueOrDefault(name);
        while (replica is { State.Unlinked: true })
            replica = replica.Namesake;
        return replica;
    }

    public Replica Add(IncarnationState state)
    {
        var replica = AddIdle(state);
        Enlist(replica);
        return replica;
    }

    /// <summary>An incarnation of which this host holds nothing yet.</summary>
    public Replica AddIdle(IncarnationState state)
    {
        var replica = new Replica(Shared(state))
        {
            StepWorkMax = context.Options.StepWorkMax, Shown = state.Incarnation == JournalCheckpoint.Id ? null : shown, Namesake = _byName.GetValueOrDefault(state.Name),
            RaisedLimits = RaisedLimits,
        };
        _all.Add(replica.Id, replica);
        _byName[replica.Name] = replica;
        _idleLacking++;
        FsyncCount += state.Level == SaveLevel.Fsync ? 1 : 0;
        RaisedLimits.Update(state);
        CheckLevel(replica);
        return replica;
    }

    /// <summary>J2: a host gets no other checkpoint before it has the journal, so it cannot be left with content of which the journal's rows are lost.</summary>
    public bool LacksJournal(HostId host) =>
        context.Options.HoldsJournal && Peek(JournalCheckpoint.Id) is { } journal && (!journal.FullHosts.Contains(host) || journal.StillBehind().Contains(host));

    /// <summary>A new incarnation, full from its first update on.</summary>
    public Replica Create(IncarnationState state, IEnumerable<HostId> fullHosts)
    {
        var replica = Add(state);
        replica.Stage = ReplicaStage.Full;
        replica.FullHosts = [.. fullHosts];
        Hold(replica, () => new SectionTable(replica.State.Attributes, state.CreationTime, memory));
        return replica;
    }

    /// <summary>The next entry of the order is here, for good; what cannot take in its content is set aside.</summary>
    public void Append(Replica replica, LogEntry entry)
    {
        replica.Append(entry);
        Changed?.Add(replica.Id);
        if (entry.Body is LogBody.Content { Writer: var writer } && writer != default)
        {
            replica.WrittenAt = context.Now;
            replica.Writes = replica.Writes.After(writer, entry.Time);
        }

        if (entry.Body is LogBody.Created)
            replica.Writes = WriteHistory.Unwritten;
        if (replica.Mark < replica.StableTo)
            context.Jobs.KeepPace(WorkOf(replica, entry));
        if (entry.Body is LogBody.Noted noted)
            replica.TakeNote(noted.Term, noted.Note, context.Now);
        if (replica.Outgoing.IsAnySent && entry.Body is LogBody.Content update)
            replica.Outgoing.See(entry, update);
        try
        {
            if (entry.Body is LogBody.Content content)
                context.Options.ContentFault?.Invoke(ContentStep.TakeIn, replica.Name, content.Op);
            var before = replica.PendingGrowth;
            replica.TakeIn(entry);
            CountHoles(entry, replica.PendingGrowth - before);
        }
        catch (Exception e) when (e is not BrokenOrderException)
        {
            SetAside(replica, entry.Sequence, SetAsideText.Of(e));
        }
    }

    /// <summary>Those who wait for what is stable by now. Not while it is open whether any host has the content of it.</summary>
    public void TellWaiters(Replica replica)
    {
        if (replica.Orderer is { Aside.IsUndecided: true })
            return;
        var isLost = replica.Orderer is { Aside.IsForAll: true };
        while (replica.Waiters.TryPeek(out var waiter) && waiter.Sequence <= replica.Mark)
        {
            replica.Waiters.Dequeue();
            context.Rounds.Record(context.Now - waiter.Since);
            Acknowledge(replica, isLost && waiter.Request is ChangeRequest ? waiter with { Result = SetAsideText.Result(replica) } : waiter);
        }
    }

    /// <summary>This copy does not count any more: what its log had beyond the others' never becomes stable.</summary>
    public static void EndWaiters(Replica replica, string why)
    {
        while (replica.Waiters.TryDequeue(out var waiter))
            waiter.Request.OnUnstable(waiter.Result, why);
    }

    public void Count(LogEntry entry)
    {
        BytesUsed += entry.Bytes * 2; // In the log, and soon in the table.
        _isStale = true;
    }

    /// <summary>A long vector counts with all that it adds from now on, and not only once it is applied.</summary>
    public void ForeseeGrowth(Replica replica, LogEntry entry, long growth)
    {
        replica.ForeseenGrowth = (entry.Sequence, growth);
        CountHoles(entry, growth);
    }

    /// <summary>What an update adds beyond its own bytes: the zeros between a section's end and a write behind it.</summary>
    private void CountHoles(LogEntry entry, long growth)
    {
        BytesUsed += Math.Max(0, growth - entry.Bytes);
        _isStale = true;
    }

    /// <summary>What is in the table has left the log soon: an update is not refused for what was counted twice. Costs once an update at most.</summary>
    /// <returns><see cref="BytesUsed"/>.</returns>
    public long RecountIfStale()
    {
        if (_isStale)
            Recount();
        return BytesUsed;
    }

    public void Recount()
    {
        _isStale = false;
        BytesUsed = _idleBytes;
        var content = _idleBytes;
        foreach (var replica in _active)
        {
            BytesUsed += replica.FootprintBytes;
            content += replica.Table?.FootprintBytes ?? 0;
        }

        ContentBytes = content;
    }

    public bool IsFullForAll()
    {
        if (context.Calm == 0 || _fullIn.Calm != context.Calm)
            _fullIn = (context.Calm, AreAllFull());
        return _fullIn.IsFull;
    }

    private bool AreAllFull()
    {
        if (_idleLacking > 0)
            return false;
        foreach (var replica in _active)
            if (!replica.IsFull)
                return false;
        return true;
    }

    /// <summary>
    /// Everything up to <paramref name="mark"/> is stable: applied in order, told to trackers, the map and those who wait. A large update is
    /// applied in slices, and what comes after it when that is done.
    /// </summary>
    public void Advance(Replica replica, long mark)
    {
        mark = Math.Min(mark, replica.Log.End);
        if (replica.Table is null || mark <= replica.Mark)
            return;
        replica.StableTo = Math.Max(replica.StableTo, mark);
        if (replica.Job is null)
            GoOn(replica);
    }

    /// <summary>A job of the replica has ended that was no update: whoever waited for it goes on.</summary>
    public void OnJobEnded(Replica replica)
    {
        if (replica.Job is null && Find(replica.Id) == replica)
            GoOn(replica);
    }

    private void GoOn(Replica replica)
    {
        for (var work = context.Options.SliceWork; replica.Job is null && replica.Mark < replica.StableTo;)
        {
            var entry = replica.Log[replica.Mark + 1];
            var cost = WorkOf(replica, entry);
            if (work <= 0)
                context.Jobs.Begin(replica.Job = new AdvanceJob(replica, OnJobEnded));
            else if (!BeginLarge(replica, entry, cost) && TakeEffect(replica, entry, null))
                return;
            work -= cost;
        }

        TellWaiters(replica); // After a hand-over they hear what they could not before.
        replica.Log.Truncate(Math.Min(replica.Mark, replica.Orderer?.RetainAbove ?? long.MaxValue));
        replica.Orderer?.OnMarkMoved();
        MarkMoved(replica);
    }

    private static long WorkOf(Replica replica, LogEntry entry) =>
        entry.Body is LogBody.Content content && replica is { IsSetAside: false, Table: { } table } ? table.WorkOf(content.Op) : ContentWork.PerElement;

    /// <returns>False when it may be applied in one step.</returns>
    private bool BeginLarge(Replica replica, LogEntry entry, long work)
    {
        if (entry.Body is not LogBody.Content content || replica.IsSetAside || work <= context.Options.StepWorkMax)
            return false;
        var update = replica.Table!.Begin(content.Op, entry.Sequence, entry.Time);
        var before = replica.Table.BytesUsed;
        replica.Job = new ApplyJob(replica, update, context.Options.SliceWork, failure =>
        {
            if (failure is not null)
                SetAside(replica, entry.Sequence, SetAsideText.Of(failure));
            CountHoles(entry, replica.Table.BytesUsed - before); // A long vector was not taken in.
            if (!TakeEffect(replica, entry, failure is null ? update : null))
                GoOn(replica);
        });
        context.Jobs.Begin(replica.Job);
        return true;
    }

    /// <param name="made">Set when it was applied in slices.</param>
    /// <returns>True when the replica is gone.</returns>
    private bool TakeEffect(Replica replica, LogEntry entry, TableUpdate? made)
    {
        replica.Mark++;
        Apply(replica, entry, made);
        Applied?.Invoke(replica, entry);
        SaverOf(replica)?.OnChanged(replica);
        TellWaiters(replica);
        if (entry.Body is LogBody.Unlinked)
            TellOfUnlink(replica);
        return entry.Sequence > replica.StartEnd && Act(replica, entry);
    }

    /// <summary>Forgets an incarnation.</summary>
    /// <param name="isForGood">Deleted or lost, rather than to be told anew by START.</param>
    public void Drop(Replica replica, bool isForGood)
    {
        if (_all.Remove(replica.Id))
        {
            RemoveName(replica);
            FsyncCount -= replica.State.Level == SaveLevel.Fsync ? 1 : 0;
            RaisedLimits.Remove(replica.Id);
            OfOtherLevel.Remove(replica);
            Digest.Remove(replica);
            Enlist(replica);
            Delist(replica);
        }

        Busy.Remove(replica);
        Changed?.Add(replica.Id);
        if (Changed?.Count > 2 * Total)
            Changed = null; // The sender may have ended, and a list of all is now the shorter one.
        if (isForGood)
            Dropped.Add(replica.Id);
        EndTracking(replica);
        TakeFromMap(replica);
        if (Serving is not null)
            SaverOf(replica)?.OnDeleted(replica); // That a START does not list it proves no deletion.
        replica.StopJob();
        replica.Table?.Release();
        replica.Fill?.GiveUp();
        replica.Orderer = null;
        EndWaiters(replica, "the checkpoint is gone");
        Gone(replica);
    }

    private void RemoveName(Replica replica)
    {
        var before = _byName[replica.Name];
        if (before != replica)
        {
            while (before.Namesake != replica)
                before = before.Namesake!;
            before.Namesake = replica.Namesake;
        }
        else if (replica.Namesake is { } next)
            _byName[replica.Name] = next;
        else
            _byName.Remove(replica.Name);
    }

    private void Apply(Replica replica, LogEntry entry, TableUpdate? made)
    {
        if (entry.Body is not LogBody.Content content || replica.IsSetAside)
        {
            Advance(replica, replica.Table!, entry);
            return;
        }

        try
        {
            context.Options.ContentFault?.Invoke(ContentStep.Apply, replica.Name, content.Op);
            Apply(replica, replica.Table!, entry, content, made);
        }
        catch (Exception e) when (e is not BrokenOrderException)
        {
            SetAside(replica, entry.Sequence, SetAsideText.Of(e));
        }
    }

    private void Apply(Replica replica, SectionTable table, LogEntry entry, LogBody.Content content, TableUpdate? made)
    {
        var changes = made?.Changes ?? table.Apply(content.Op, entry.Sequence, entry.Time);
        replica.Pending!.Remove(entry.Sequence);
        if (made is null)
            context.Jobs.OnSmallUpdate();
        NoteForMap(replica);
        var messages = (content.Op as ContentOp.Transaction)?.Messages ?? [];
        var announcing = content.Op is ContentOp.Transaction { Events: not null } transaction ? transaction : null;
        if (changes.Count == 0 && messages.Count == 0 && announcing is null)
            return;
        foreach (var (tracker, track) in replica.Trackers)
            if (!track.OnlyForWaiters || table.StreamEndedAt == entry.Sequence || AwaitedCommits.ConcernsWaiters(content.Op))
                context.Out(new MachineOutput.Push(
                    tracker,
                    new ReplicaAgentProtocol.Update(replica.Id, entry.Sequence, content.Writer, content.Handle, changes)
                    {
                        Messages = messages,
                        Announcing = announcing,
                        IsUnlisted = made is { IsUnlisted: true },
                    }));
    }

    private void Advance(Replica replica, SectionTable table, LogEntry entry)
    {
        table.Advance(entry.Sequence);
        if (entry.Body is LogBody.Created)
            NoteForMap(replica); // The default section.
        if (entry.Body is LogBody.Compare compare)
            context.Out(new MachineOutput.Publish(new ReplicaAgentProtocol.ToCompare(
                compare, entry.Sequence, FullHostsAt(replica, entry.Sequence), replica.IsSetAside ? null : table.Snapshot())));
    }

    /// <summary>A host that a later update declares full may have got its snapshot after this one.</summary>
    private static List<HostId> FullHostsAt(Replica replica, long sequence)
    {
        var hosts = replica.FullHosts.ToList();
        for (var later = sequence + 1; later <= replica.Log.End; later++)
            if (replica.Log[later].Body is LogBody.Full full)
                hosts.Remove(full.Host);
        return hosts;
    }

    /// <returns>True when the replica is gone.</returns>
    private bool Act(Replica replica, LogEntry entry)
    {
        switch (entry.Body)
        {
            case LogBody.HandOver:
                HandedOver(replica, entry);
                return false;
            case LogBody.Deleted:
                var wasOrdered = replica.Orderer is not null;
                Drop(replica, isForGood: true);
                Deleted(replica, wasOrdered);
                return true;
            default:
                return false;
        }
    }
}

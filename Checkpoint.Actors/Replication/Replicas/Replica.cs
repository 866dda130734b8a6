using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

internal enum ReplicaStage
{
    /// <summary>Known to exist, nothing held.</summary>
    Absent,

    /// <summary>A newcomer's copy in the making. Does not count.</summary>
    Filling,

    /// <summary>Holds everything up to its log's end; counts.</summary>
    Full,
}

/// <summary>
/// One incarnation on one host: its ordered log, the table that the stable part of the log has made, and what is known besides.
/// <code>
///   table (1..Mark, applied)  |  log, pending (Mark+1..End)  |  what the orderer will send
/// </code>
/// </summary>
internal sealed class Replica(IncarnationState state)
{
    // Made when they are first needed, and given up when the replica becomes idle.
    private Queue<ChangeRequest>? _incoming;
    private PumpTurn? _incomingTurn;
    private PendingSections? _pending;
    private Queue<Waiter>? _waiters;
    private List<QueryRequest>? _waitingReads;
    private OutgoingChanges? _outgoing;
    private Dictionary<object, ReplicaAgentProtocol.Track>? _trackers;
    private Orderer? _orderer;

    public IncarnationId Id { get; } = state.Incarnation;

    /// <summary>Its index in <see cref="Replicas.Active"/>; -1 while it is idle.</summary>
    public int ActiveIndex { get; set; } = -1;

    public bool IsIdle => ActiveIndex < 0;

    /// <summary>Its share of the <see cref="IdleDigest"/>; 0 if it is not in it.</summary>
    public ulong Fingerprint { get; set; }

    /// <summary>When it was last looked up.</summary>
    public long UsedAt { get; set; }

    /// <summary>The last view whose START listed it, or in which it became idle.</summary>
    public long ListedIn { get; set; }

    /// <summary>The last view in which this host has wanted to be its primary. See <see cref="PrimaryClaims"/>.</summary>
    public long ClaimedIn { get; set; }

    /// <summary>The next incarnation of the same name.</summary>
    public Replica? Namesake { get; set; }

    /// <summary>The run of the entity that last left or removed a note; 0 if none has.</summary>
    public long NoteTerm { get; private set; }

    /// <summary>From the entity's note; null while there is none.</summary>
    public IReadOnlyList<NotedOpener>? NotedOpeners { get; private set; }

    /// <summary>From the entity's note: the end of the retention by this host's monotonic clock.</summary>
    public long WakeAt { get; private set; }

    /// <summary>Given at its creation, for good.</summary>
    public CheckpointName Name => State.Name;

    /// <summary>As of the log's end; on a host without a log, as last told.</summary>
    public IncarnationState State
    {
        get;
        set
        {
            var hasOtherLimits = value.Raised != field.Raised;
            field = value;
            if (!hasOtherLimits)
                return;
            Table?.Attributes = value.PresentAttributes;
            RaisedLimits?.Update(value);
        }
    } = state;

    /// <summary>Where the sessions of this host find its limits.</summary>
    public RaisedLimits? RaisedLimits { get; init; }

    public ReplicaStage Stage { get; set; }

    public bool IsFull => Stage == ReplicaStage.Full;

    public UpdateLog Log { get; } = new();

    /// <summary>Everything up to here is stable and applied.</summary>
    public long Mark { get; set; }

    /// <summary>When this host last got a write of a program for it, by the machine's clock; 0 if it has got none.</summary>
    public long WrittenAt { get; set; }

    /// <summary>It is valid while the replica is full.</summary>
    public WriteHistory Writes { get; set; } = WriteHistory.Unknown;

    /// <summary>Everything up to here is known to be stable. Above <see cref="Mark"/> while a large update is applied in slices.</summary>
    public long StableTo
    {
        get => Math.Max(field, Mark);
        set;
    }

    /// <summary>What works on this incarnation in slices: one at a time, and nothing is applied beside it.</summary>
    public MachineJob? Job { get; set; }

    public bool IsPublishing => Job is { IsPublishing: true };

    /// <summary>Changes of other hosts' sessions that wait until this orderer can look at them.</summary>
    public Queue<ChangeRequest> Incoming => _incoming ??= new();

    public PumpTurn IncomingTurn => _incomingTurn ??= new();

    /// <summary>More work than this is done in slices.</summary>
    public long StepWorkMax { get; init; } = long.MaxValue;

    /// <summary>Null unless the stage is Full, or the last piece of a fill has come.</summary>
    public SectionTable? Table { get; private set; }

    public PendingSections? Pending => _pending ??= Table is null ? null : new(Table, Saturating.ToInt32(StepWorkMax / ContentWork.PerElement), StepWorkMax);

    /// <summary>An update could not be taken in or applied here: the table is an empty one, and only the log and the control state go on.</summary>
    public bool IsSetAside { get; private set; }

    /// <summary>The update that could not.</summary>
    public long SetAsideAt { get; private set; }

    /// <summary>A call that threw is logged for the first time only.</summary>
    public bool HasFailedCall { get; set; }

    /// <summary>Who orders, as far as this host knows.</summary>
    public HostId OrdererHost { get; set; } = state.NamedOrderer;

    /// <summary>The sequence of the START or hand-over that named it.</summary>
    public long Tenure { get; set; }

    /// <summary>Entries up to here were rolled forward by START: they are history and act no more.</summary>
    public long StartEnd { get; set; }

    /// <summary>Hosts whose acknowledgement makes an update stable, as of the log's end. Replicas share these lists.</summary>
    public IReadOnlyList<HostId> FullHosts { get; set; } = [];

    /// <summary>Set while this host orders, unless the replica is idle.</summary>
    public Orderer? Orderer
    {
        get => _orderer;
        set
        {
            _orderer?.Fills.Release();
            _orderer = value;
            Shown?.HideAll(Id); // An asynchronous checkpoint is read where it is ordered.
        }
    }

    /// <summary>This host has sent it in a batch of idle replicas that some host has not confirmed yet.</summary>
    public bool IsInBatchTransfer { get; set; }

    /// <summary>Set while this host is being filled.</summary>
    public FillTarget? Fill { get; set; }

    /// <summary>Who waits for an entry of this log to become stable, by rising sequence.</summary>
    public Queue<Waiter> Waiters => _waiters ??= new();

    /// <summary>Reads that wait for the mark.</summary>
    public List<QueryRequest> WaitingReads => _waitingReads ??= [];

    /// <summary>A job goes on with them.</summary>
    public bool IsServing { get; set; }

    /// <summary>Changes of this host's sessions, on their way or not yet.</summary>
    public OutgoingChanges Outgoing => _outgoing ??= new(this);

    /// <summary>Each with what it has asked for.</summary>
    public Dictionary<object, ReplicaAgentProtocol.Track> Trackers => _trackers ??= [];

    public bool IsTracked => _trackers is { Count: > 0 };

    /// <summary>Its whole log is applied, and no request or job needs it.</summary>
    public bool IsSettled =>
        Stage != ReplicaStage.Filling && !IsSetAside && Log.IsEmpty && Mark == Log.End && Log.End >= (IsFull ? StartEnd : 0) && Job is null && !IsServing
        && _incoming is null or { Count: 0 } && _incomingTurn is null or { IsFree: true } && _waiters is null or { Count: 0 }
        && _waitingReads is null or { Count: 0 } && _outgoing is null or { IsAnySent: false, Held.Count: 0, Turn.IsFree: true };

    /// <summary>Where clients of this machine see sections of it; null: nowhere.</summary>
    public ShownSections? Shown { get; init; }

    /// <summary>Updates wait for these hosts already, but their "is full" is not stable: nobody can rely on their copies yet.</summary>
    public IEnumerable<HostId> StillBehind()
    {
        for (var sequence = Math.Max(StableTo + 1, Log.First); sequence <= Log.End; sequence++)
            if (Log[sequence].Body is LogBody.Full full)
                yield return full.Host;
    }

    /// <summary>See <see cref="JournalCheckpoint"/>.</summary>
    public bool IsJournal => Id == JournalCheckpoint.Id;

    public bool IsSaved => State.Level != SaveLevel.Memory;

    /// <summary>How far this host's store has it; null if the checkpoint is not saved, or nothing of it has come yet.</summary>
    public SaveProgress? Saving { get; set; }

    public bool IsSynchronous => State.Attributes.Flags.IsSynchronous();

    /// <summary>R6: a remote program has no replica of its own that could keep a write which only the primary has.</summary>
    public bool AcknowledgesAtCommit => IsSynchronous || State.IsRemoteActive;

    public bool IsCollocated => State.Attributes.Flags.IsCollocated();

    /// <summary>A collocated asynchronous checkpoint that no application has set active, or whose active replica is lost (ais-ckpt 2.5).</summary>
    public bool LacksActive => IsCollocated && !IsSynchronous && State.Active is null;

    /// <summary>The log ends in the deletion: nothing is shown any more, though it may not be stable yet.</summary>
    public bool IsDeleted => Log.End >= Log.First && Log[Log.End].Body is LogBody.Deleted;

    /// <summary>Bytes that this incarnation costs this host.</summary>
    public long FootprintBytes => (Table?.FootprintBytes ?? Fill?.BytesTaken ?? 0) + (Table?.DeletionsBytes ?? 0) + Math.Max(Log.Bytes, PendingGrowth);

    /// <summary>At the primary: the last long vector, which is not taken in, and the bytes that it adds by its check.</summary>
    public (long Sequence, long Bytes) ForeseenGrowth { get; set; }

    /// <summary>Bytes by which what is taken in will make the sections longer. A write far beyond a section's end adds more than it has.</summary>
    public long PendingGrowth => (_pending?.Growth ?? 0) + (IsFull && Mark < ForeseenGrowth.Sequence ? ForeseenGrowth.Bytes : 0);

    /// <summary>What holds between two steps of its host.</summary>
    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    public void Verify(HostId self)
    {
        Invariant.Require(Mark <= Log.End, "only updates that the log has had are applied");
        Invariant.Require(Log.First <= Mark + 1, "the log keeps every update that is not applied");
        Invariant.Require(!IsFull || Table is not null, "a full replica has a table");
        Invariant.Require(Stage != ReplicaStage.Absent || (Table is null && Log.IsEmpty), "an absent replica has no content");
        Invariant.Require(Fill is null || Stage == ReplicaStage.Filling, "only a replica that is catching up gets a state transfer");
        Invariant.Require(!IsIdle || (IsSettled && Orderer is null), "an idle replica has no work");
        Invariant.Require(Orderer is null || (IsFull && OrdererHost == self), "only the full replica of the primary's host orders");
        Invariant.Require(AreWaitersInOrder(), "calls wait for their commits in the order of the log");
        Orderer?.Verify();
    }

    /// <summary>The next entry of the order enters the log, and what it says of the state counts at once; content waits to be taken in, and for the mark.</summary>
    public void Append(LogEntry entry)
    {
        Log.Append(entry);
        if (entry.Body is LogBody.Content)
            return;
        if (entry.Body is not (LogBody.Noted or LogBody.Compare))
            Shown?.HideAll(Id);
        Learn(entry);
    }

    /// <summary>The orderer checks against what is in the log, and the active replica reads it.</summary>
    public void TakeIn(LogEntry entry)
    {
        if (entry.Body is not LogBody.Content content || IsSetAside)
            return;
        Shown?.Hide(Id, content.Op);
        Pending?.Add(content.Op, entry.Sequence, entry.Time);
    }

    /// <summary>A table came into being beneath entries that are in the log already.</summary>
    public void Hold(SectionTable table)
    {
        StopJob();
        Shown?.HideAll(Id);
        Table = table;
        table.Attributes = State.PresentAttributes;
        Mark = table.Sequence;
        _pending = null;
        for (var sequence = Math.Max(Log.First, Mark + 1); sequence <= Log.End; sequence++)
            if (Log[sequence].Body is LogBody.Content content)
                Pending!.Add(content.Op, sequence, Log[sequence].Time);
    }

    /// <summary>The content is lost here, at <see cref="Mark"/>: its memory is given back.</summary>
    /// <param name="sequence">The update that could not be taken in or applied.</param>
    public void SetAside(long sequence, ContentMemory memory)
    {
        StopJob();
        Shown?.HideAll(Id);
        Table?.Release();
        Fill?.GiveUp(); // Its last piece would bring a table that is behind the log.
        (IsSetAside, SetAsideAt) = (true, sequence);
        Table = SectionTable.Empty(State.Attributes, Mark, memory);
        _pending = new PendingSections(Table);
    }

    /// <summary>Throws away a partial copy, or what a lost one left.</summary>
    public void Empty()
    {
        StopJob();
        Outgoing.LoseSight();
        Shown?.HideAll(Id);
        StableTo = 0;
        Table?.Release();
        Fill?.GiveUp();
        (Table, _pending, Fill, Orderer) = (null, null, null, null);
        (IsSetAside, SetAsideAt) = (false, 0);
        Stage = ReplicaStage.Absent;
        Log.Reset(0);
        Mark = 0;
        FullHosts = [];
    }

    /// <summary>Gives up all that only a replica in use needs. This host remains the primary if it was, so cached sections stay valid.</summary>
    public void Shrink()
    {
        (_incoming, _incomingTurn, _pending, _waiters, _waitingReads, _outgoing, _orderer) = (null, null, null, null, null, null, null);
        if (!IsTracked)
            _trackers = null;
        Log.Trim();
    }

    /// <summary>The primary of a replica that was idle goes on ordering.</summary>
    public void Resume(Orderer orderer) => _orderer = orderer;

    public void TakeNote(long term, EntityNote? note, long now) =>
        (NoteTerm, NotedOpeners, WakeAt) = (term, note?.Openers, note is null ? 0 : Remaining.From(note.WakeAfter, now));

    /// <summary>The note as it is sent to another host now.</summary>
    public EntityNote? NoteAt(long now) => NotedOpeners is null ? null : new(Remaining.Of(WakeAt, now), NotedOpeners);

    /// <summary>
    /// Between a view and its START nothing more is begun: a hand-over would act in a view that did not write it. What is being applied goes on, since it is
    /// stable in every view; START says the rest again.
    /// </summary>
    public void StopOrdering()
    {
        Orderer = null;
        StableTo = Mark;
        if (Job is { HoldsOrder: true })
            StopJob();
    }

    public void StopJob()
    {
        Job?.Cancel();
        Job = null;
    }

    private bool AreWaitersInOrder() =>
        _waiters is not { Count: > 1 } || _waiters.Zip(_waiters.Skip(1)).All(pair => pair.First.Sequence <= pair.Second.Sequence);

    private void Learn(LogEntry entry)
    {
        if (entry.Sequence <= StartEnd)
            return; // START told the state as of there.
        if (entry.Body is LogBody.Full full && !FullHosts.Contains(full.Host))
            FullHosts = [.. FullHosts, full.Host];
        State = entry.Body switch
        {
            LogBody.ReplicaAdded added when State.Replicas.Contains(added.Host) => State,
            LogBody.ReplicaAdded added => State with { Replicas = [.. State.Replicas, added.Host] },
            LogBody.RemoteActive => State with { Active = HostId.Remote, Replicas = [.. State.Replicas.Union([HostId.Remote])] },
            LogBody.HandOver over => State.After(over),
            LogBody.Retention or LogBody.Raised or LogBody.Unlinked => State.WithStored(entry.Body)!,
            LogBody.Content or LogBody.Created or LogBody.Deleted or LogBody.Noted or LogBody.Compare or LogBody.Full => State,
        };
    }
}

internal static class IncarnationStateRules
{
    /// <summary>A drain leaves a collocated asynchronous checkpoint without an active replica; an application's choice makes one.</summary>
    public static IncarnationState After(this IncarnationState state, LogBody.HandOver over)
    {
        var hasActive = state.Attributes.Flags.IsCollocated() && !state.Attributes.Flags.IsSynchronous();
        return state with { NamedOrderer = over.To, Active = over.MakesActive && hasActive ? over.To : state.LastingActive() };
    }

    /// <summary>The active replica that is left when the primary moves.</summary>
    public static HostId? LastingActive(this IncarnationState state) => state.IsRemoteActive ? HostId.Remote : null;

    /// <summary>Whether the checkpoint is lost with the last host that opened it. A saved one is meant to outlive that host.</summary>
    public static bool EndsWithItsHosts(this IncarnationState state) =>
        state.Attributes.Flags.IsCollocated() && state.Level == SaveLevel.Memory && !state.HasRemoteReplica;

    /// <summary>The same list if the view has all of them.</summary>
    public static IReadOnlyList<HostId> ReplicasIn(this IncarnationState state, View view) =>
        state.Replicas.Count == 0 || state.Replicas.All(view.Keeps) ? state.Replicas : [.. state.Replicas.Where(view.Keeps)];

    private static bool Keeps(this View view, HostId replica) => replica == HostId.Remote || view.Contains(replica);
}

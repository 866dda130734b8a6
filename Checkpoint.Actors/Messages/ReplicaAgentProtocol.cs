using Akka.Event;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// What the actors of one host ask of that host's ReplicaAgent. These messages never leave the process: the agent itself
/// talks to the agents of other hosts. Every command gets exactly one reply, told to the command's sender and carrying its
/// <c>Number</c>. Deadlines are monotonic (<see cref="TimeProvider.GetTimestamp"/> of the node's clock); past it the reply is
/// TIMEOUT when anything was sent, else TRY_AGAIN. An incarnation that this view does not have is NOT_EXIST.
/// Any reply may be TRY_AGAIN (no lease, no START yet, drained away: nothing was applied) or UNAVAILABLE (left out for good).
/// </summary>
public static class ReplicaAgentProtocol
{
    /// <param name="Number">Chosen by the sender to match the reply.</param>
    public closed record AgentCommand(ulong Number);

    /// <summary>A host that is out of the view, or has long had none, answers it with UNAVAILABLE.</summary>
    public closed record ServedCommand(ulong Number) : AgentCommand(Number);

    public interface IReply
    {
        ulong Number { get; }

        AisStatus Status { get; }

        string? Reason { get; }
    }

    internal static RefusalCause CauseOf(IReply? reply) => reply switch
    {
        ChangeAnswer answer => answer.Result.Cause,
        QueryAnswer { Result: QueryResult.Refused refused } => refused.Cause,
        Done done => done.Cause,
        _ => RefusalCause.None,
    };

    // ---- content: from Sessions ----

    /// <summary>Orders a change; <see cref="ChangeAnswer"/> when the creation flags' promise is kept. A session's numbers only rise.</summary>
    /// <param name="Handle">Whose change it is, for tracking: the writing handle is not told its own changes.</param>
    public sealed record Change(
        ulong Number, IncarnationId Incarnation, SessionId Session, ulong Handle, ContentOp Op, long Deadline) : ServedCommand(Number)
    {
        public PastExpiration Past { get; init; }

        /// <summary>It is ordered even if the checkpoint has no active replica.</summary>
        public bool NeedsNoActive { get; init; }

        /// <summary>If this host is the first of the view, where Sentinel sends Redis clients, it becomes the checkpoint's primary.</summary>
        public bool WantsPrimary { get; init; }

        /// <inheritdoc cref="HostMessage.Change.Term"/>
        internal Term? Term { get; init; }

        /// <inheritdoc cref="HostMessage.Change.WantsSequence"/>
        internal bool WantsSequence { get; init; }

        /// <inheritdoc cref="HostMessage.Change.FollowsName"/>
        internal bool FollowsName { get; init; }
    }

    public sealed record ChangeAnswer(ulong Number, ContentResult Result) : IReply
    {
        /// <summary>Of the update that the change became; 0 if this host has not seen it, and the change has not asked for it.</summary>
        public long Sequence { get; init; }

        public AisStatus Status => Result.Status;

        public string? Reason => Result.Reason;
    }

    /// <summary>One state of the replica (synchronous: local; asynchronous: at the active). Answered by <see cref="QueryAnswer"/>.</summary>
    /// <param name="Room">
    /// Where the bytes of a read or a list are reserved before they are made; it goes back with the answer, and holds what an Ok answer has. Where it
    /// refuses them the answer is NO_MEMORY, to a list NO_RESOURCES. Null: not counted.
    /// </param>
    public sealed record Query(ulong Number, IncarnationId Incarnation, QueryBody Body, long Deadline, Reservation? Room = null)
        : ServedCommand(Number)
    {
        /// <inheritdoc cref="HostMessage.Change.FollowsName"/>
        internal bool FollowsName { get; init; }
    }

    public sealed record QueryAnswer(ulong Number, QueryResult Result, Reservation? Room = null) : IReply
    {
        public AisStatus Status => Result is QueryResult.Refused refused ? refused.Status : AisStatus.Ok;

        public string? Reason => (Result as QueryResult.Refused)?.Reason;
    }

    /// <summary>The whole table of this host's replica, with all that is in its log. It is never sent to another host.</summary>
    public sealed record TakeSnapshot : QueryBody;

    /// <summary>See <see cref="SessionProtocol.ScanLocal"/>. It is never sent to another host either.</summary>
    internal sealed record ScanLocal(uint Cursor) : QueryBody;

    /// <summary>See <see cref="SessionProtocol.LoadLocal"/>. It is never sent to another host either.</summary>
    internal sealed record LoadLocal(uint Cursor, long After) : QueryBody;

    /// <summary>See <see cref="SessionProtocol.LookupLocal"/>. It is never sent to another host either.</summary>
    internal sealed record LookupLocal(IReadOnlyList<ReadElement> Elements) : QueryBody.Read(Elements);

    /// <summary>Answered by <see cref="CaughtUp"/> when the trackers have been told all that is in this host's log now.</summary>
    internal sealed record CatchUp : QueryBody;

    internal sealed record CaughtUp(bool IsUnlinked) : QueryResult;

    /// <summary>The result of a <see cref="TakeSnapshot"/>. Its receiver disposes of the table.</summary>
    public sealed record SnapshotTaken(IncarnationState State, TableSnapshot Table) : QueryResult;

    /// <summary>
    /// Which mirrored checkpoints have new updates in their logs, or are gone, since the last such question? Only the host's one sender may
    /// ask. Answered by <see cref="MirroredList"/>, or by <see cref="Done"/> with a refusal.
    /// </summary>
    internal sealed record ListMirrored(ulong Number, bool WantsAll) : ServedCommand(Number);

    /// <summary>Which of these has this host seen unlinked or deleted? Answered by <see cref="DeletedList"/>, or by a refusal.</summary>
    internal sealed record ListDeleted(ulong Number, IReadOnlyList<IncarnationId> Candidates) : ServedCommand(Number);

    internal sealed record DeletedList(ulong Number, IReadOnlyList<IncarnationId> Deleted) : IReply
    {
        public AisStatus Status => AisStatus.Ok;

        public string? Reason => null;
    }

    /// <param name="Gone">Null if all checkpoints are listed.</param>
    internal sealed record MirroredList(ulong Number, IReadOnlyDictionary<IncarnationId, long> LogEnds, IReadOnlyList<IncarnationId>? Gone) : IReply
    {
        public AisStatus Status => AisStatus.Ok;

        public string? Reason => null;
    }

    public sealed record Done(ulong Number, AisStatus Status, string? Reason = null) : IReply
    {
        internal RefusalCause Cause { get; init; }

        public static Done Ok(ulong number) => new(number, AisStatus.Ok);
    }

    /// <summary>
    /// The sender gets an <see cref="Update"/> for each stable update of the incarnation from now on, until it untracks or stops
    /// (the agent watches it). Answered by <see cref="Done"/>.
    /// </summary>
    public record Track(ulong Number, IncarnationId Incarnation) : ServedCommand(Number)
    {
        /// <inheritdoc cref="SessionProtocol.Track.OnlyForWaiters"/>
        public bool OnlyForWaiters { get; init; }

        /// <inheritdoc cref="HostMessage.Change.FollowsName"/>
        internal bool FollowsName { get; init; }
    }

    /// <summary>The same for who has been told everything up to a position, on whatever host. Answered by <see cref="Tracked"/>.</summary>
    /// <param name="After">Null: it has missed nothing.</param>
    public sealed record TrackFrom(ulong Number, IncarnationId Incarnation, long? After) : Track(Number, Incarnation);

    /// <param name="Position">Every <see cref="Update"/> after it follows.</param>
    /// <param name="Missed">What came up to there, each section once. Null: this host cannot tell.</param>
    public sealed record Tracked(ulong Number, long Position, IReadOnlyList<MissedChange>? Missed) : IReply
    {
        public AisStatus Status => AisStatus.Ok;

        public string? Reason => null;
    }

    public sealed record Untrack(ulong Number, IncarnationId Incarnation) : AgentCommand(Number);

    /// <summary>A session has refused a write that needs a higher limit. Answered by <see cref="Done"/>.</summary>
    internal sealed record ReportRefusal(ulong Number, IncarnationId Incarnation, LimitSet Needed) : AgentCommand(Number);

    /// <summary>A session's C program misses callbacks. Answered by <see cref="Done"/>.</summary>
    /// <param name="Client">The program's name and process id.</param>
    internal sealed record ReportMissedChanges(ulong Number, CheckpointName Name, string Client, MissedChangesCause Cause)
        : AgentCommand(Number);

    /// <summary>Pushed to trackers, in order of <paramref name="Position"/>; a hole in the positions was an update without section changes.</summary>
    public sealed record Update(
        IncarnationId Incarnation, long Position, SessionId Writer, ulong WriterHandle, IReadOnlyList<SectionChange> Changes)
    {
        public IReadOnlyList<ChannelMessage> Messages { get; init; } = [];

        /// <summary>The update, if it has keyspace events.</summary>
        internal ContentOp.Transaction? Announcing { get; init; }

        /// <summary>It has too many changes to list them, so a tracker that needs those gets a gap.</summary>
        internal bool IsUnlisted { get; init; }
    }

    /// <summary>Pushed to trackers when the incarnation no longer exists here.</summary>
    public sealed record Gone(IncarnationId Incarnation)
    {
        /// <summary>It is gone only for the handles that follow its name.</summary>
        internal bool IsUnlinked { get; init; }
    }

    // ---- existence: from CheckpointActors ----

    /// <summary>Done for every host of the view before it is answered by <see cref="Done"/>. Idempotent: a repeated one is Ok.</summary>
    public sealed record Control(ulong Number, IncarnationId Incarnation, ControlBody Body, long Deadline) : ServedCommand(Number)
    {
        /// <summary>
        /// Set on a <see cref="ControlBody.SetActive"/> that no program has asked for: the view in which the entity found no active
        /// replica. In a later view it ends in TRY_AGAIN, because another run of the entity may have set one.
        /// </summary>
        public long? RestoresActiveIn { get; init; }
    }

    /// <summary>Which incarnations of this name this view has (full somewhere). Answered by <see cref="Live"/>, TRY_AGAIN before START.</summary>
    public sealed record GetLive(ulong Number, CheckpointName Name) : ServedCommand(Number);

    /// <param name="Hosts">The hosts of that view: whom an entity's roll call asks. Empty when the status is not Ok.</param>
    public sealed record Live(
        ulong Number,
        AisStatus Status,
        string? Reason,
        long ViewNumber,
        IReadOnlyList<HostId> Hosts,
        IReadOnlyList<IncarnationId> Incarnations) : IReply
    {
        /// <summary>What the replicas know of each, for an entity whose journal has lost rows.</summary>
        public IReadOnlyList<HeldIncarnation> Held { get; init; } = [];
    }

    /// <param name="IsEmpty">This host knows that it has no content.</param>
    /// <param name="IsCatchingUp">This host has no table of it yet, so it cannot tell.</param>
    public sealed record HeldIncarnation(IncarnationState State, bool IsEmpty, bool IsCatchingUp = false)
    {
        /// <summary>Null if no passivated entity has left one, or this host cannot be sure of it.</summary>
        public HeldNote? Note { get; init; }

        /// <summary>Commits wait for this host, so its state has every committed update.</summary>
        public bool IsFull { get; init; }
    }

    /// <summary>An <see cref="EntityNote"/>, with times of this host's monotonic clock.</summary>
    /// <param name="Term">Of the run that left it.</param>
    /// <param name="LostAt">The latest loss of an opener's host; null if all of them are in the view.</param>
    public sealed record HeldNote(long Term, long WakeAt, IReadOnlyList<NotedOpener> Openers, long? LostAt);

    /// <summary>Which entities of the incarnations that are ordered here have to run before that time? Answered by <see cref="WakeUps"/>.</summary>
    public sealed record GetWakeUps(ulong Number, long Before) : AgentCommand(Number);

    public sealed record WakeUps(ulong Number, IReadOnlyList<WakeUp> Due) : IReply
    {
        public AisStatus Status => AisStatus.Ok;

        public string? Reason => null;
    }

    /// <summary>A name's entity has to run at that time. Also on the EventStream of the primary's host, when an entity passivates during a retention.</summary>
    /// <param name="HasLostOpeners">The time is that of the loss of their host, and the grace for lost openers has to pass first.</param>
    public sealed record WakeUp(CheckpointName Name, long At, bool HasLostOpeners = false)
    {
        /// <summary>A lost host whose handles keep the checkpoint, if that host has stopped cleanly.</summary>
        public HostId? KeptBy { get; init; }
    }

    // ---- administration ----

    /// <summary>Answered by <see cref="AgentStatus"/>.</summary>
    /// <param name="ListsAll">Every incarnation is listed, which takes long where there are many.</param>
    /// <param name="Name">Otherwise only its incarnations are listed. The answer then lacks the alarms, the hosts' reports and the primaries' counts.</param>
    public sealed record GetAgentStatus(ulong Number, bool ListsAll = true, CheckpointName? Name = null) : AgentCommand(Number);

    /// <param name="JournalAway">The last attempt at the journal failed: what needs it waits.</param>
    public sealed record AgentStatus(
        ulong Number,
        long ViewNumber,
        IReadOnlyList<HostId> ViewHosts,
        bool Serving,
        bool JournalAway,
        IReadOnlyList<HostId> Unheard,
        IReadOnlyList<IncarnationStatus> Incarnations,
        long BytesUsed,
        long BytesMax) : IReply
    {
        /// <summary>The stores that a restore waits for.</summary>
        public IReadOnlyList<RequiredStore> MissingStores { get; init; } = [];

        internal IReadOnlyList<MirrorReport> Mirrors { get; init; } = [];

        /// <summary>Incarnations, listed or not.</summary>
        public int Count { get; init; }

        /// <summary>How many of them each host of the view orders.</summary>
        public IReadOnlyDictionary<HostId, int> Ordered { get; init; } = System.Collections.ObjectModel.ReadOnlyDictionary<HostId, int>.Empty;

        /// <summary>Of each other host of the view whose wall clock was compared with this one's.</summary>
        public IReadOnlyList<SessionProtocol.ClockRow> Clocks { get; init; } = [];

        /// <summary>To each other host of the view and of the cluster. The machine knows of heartbeats only; its agent adds what it knows of connections.</summary>
        public IReadOnlyList<SessionProtocol.LinkRow> Links { get; init; } = [];

        public IReadOnlyList<Alarm> Alarms { get; init; } = [];

        public IReadOnlyList<SessionProtocol.LinkDelay> Delays { get; init; } = [];

        public SessionProtocol.NodeHosts Hosts { get; init; } = new(0, []);

        /// <summary>Null on a host without a store.</summary>
        public SessionProtocol.StoreFigures? Store { get; init; }

        public AisStatus Status => AisStatus.Ok;

        public string? Reason => null;
    }

    /// <summary>See <see cref="SessionProtocol.Upgrade"/>. Answered by <see cref="Done"/>.</summary>
    public sealed record RaiseProtocol(ulong Number, long Deadline) : ServedCommand(Number);

    /// <summary>An operator knows that these hosts are dead, or gives up the missing stores of these hosts. Answered by <see cref="Done"/>.</summary>
    public sealed record DeclareDead(ulong Number, IReadOnlyList<HostId> Hosts) : AgentCommand(Number);

    /// <summary>The same in figures, for who asks all the time: it costs no more with many checkpoints. Answered by <see cref="AgentFigures"/>.</summary>
    public sealed record GetAgentFigures(ulong Number) : AgentCommand(Number);

    /// <param name="Unheard">Hosts of the view of which nothing was heard for the detection time.</param>
    /// <param name="SetAside">Checkpoints of which this host has no content any more.</param>
    /// <param name="Ordered">Checkpoints that this host orders.</param>
    /// <param name="Rounds">From the ordering of an update here until it is stable, where somebody waits for that.</param>
    /// <param name="Decided">From the last word of a host that went until there was a view without it.</param>
    /// <param name="Started">From there until that view served.</param>
    public sealed record AgentFigures(
        ulong Number,
        long ViewNumber,
        IReadOnlyList<HostId> ViewHosts,
        IReadOnlyList<HostId> Unheard,
        bool Serving,
        bool JournalAway,
        int Checkpoints,
        int Ordered,
        int SetAside,
        long Sections,
        long BytesUsed,
        long BytesMax,
        Spread Rounds,
        Spread Decided,
        Spread Started,
        IReadOnlyList<LinkFigures> Links) : IReply
    {
        /// <summary>The view is started on this host, and its lease has been over for so long (nanoseconds); null: neither is so.</summary>
        public long? WithoutLease { get; init; }

        public IReadOnlyList<Alarm> Alarms { get; init; } = [];

        public IReadOnlyList<SessionProtocol.LinkDelay> Delays { get; init; } = [];

        public SessionProtocol.NodeHosts Hosts { get; init; } = new(0, []);

        /// <summary>Null on a host without a store.</summary>
        public SessionProtocol.StoreFigures? Store { get; init; }

        /// <summary>The hosts for which commits are stuck.</summary>
        public IReadOnlyList<HostId> Awaited { get; init; } = [];

        /// <summary>Another host of the view has finished its start.</summary>
        public bool HasArrivedPeer { get; init; }

        /// <summary>How often this host has found that the journal lost its view.</summary>
        public long JournalLosses { get; init; }

        /// <summary>The highest share of its MaxSections that a checkpoint uses, leaving out caches and full checkpoints.</summary>
        public double SectionsFill { get; init; }

        internal IReadOnlyList<MirrorReport> Mirrors { get; init; } = [];

        public AisStatus Status => AisStatus.Ok;

        public string? Reason => null;
    }

    /// <param name="QueuedBytes">Of large messages that wait until the other host has taken what is on its way.</param>
    /// <param name="Gaps">Between two heartbeats from there.</param>
    public sealed record LinkFigures(SessionProtocol.LinkRow Row, long QueuedBytes, Spread Gaps);

    /// <param name="Active">The active replica's host, or null when there is none (synchronous, or collocated and not set).</param>
    /// <param name="IsSetAside">This host could not apply an update, and has no content of it any more.</param>
    /// <param name="ReplicaHosts">AIS replicas: full hosts; collocated, only those that opened it.</param>
    public sealed record IncarnationStatus(
        IncarnationId Incarnation,
        CheckpointName Name,
        CreationAttributes Attributes,
        long CreationTime,
        long RetentionDuration,
        bool Unlinked,
        HostId Orderer,
        HostId? Active,
        IReadOnlyList<HostId> ReplicaHosts,
        long Position,
        int Sections,
        int CorruptSections,
        long BytesUsed,
        bool IsSetAside = false)
    {
        /// <summary>Those of <see cref="ReplicaHosts"/> whose copy is quarantined, where this host is the primary and has the content.</summary>
        public IReadOnlyList<HostId> Quarantined { get; init; } = [];

        public SaveLevel Level { get; init; }

        /// <summary>Null unless they were raised.</summary>
        internal LimitSet? LimitsAtCreation { get; init; }

        /// <inheritdoc cref="Replica.WrittenAt"/>
        internal long WrittenAt { get; init; }

        internal WriteHistory Writes { get; init; } = WriteHistory.Unknown;
    }

    /// <summary>Hands every orderer of this host over (graceful leave). Answered by <see cref="Done"/> when none is left, or at the deadline.</summary>
    public sealed record DrainHost(ulong Number, long Deadline) : AgentCommand(Number)
    {
        /// <summary>
        /// The active replicas that programs have set here only need a host that could take them over. Without the role, those programs
        /// would get NOT_EXIST until their sessions end.
        /// </summary>
        public bool KeepsActiveReplicas { get; init; }
    }

    /// <summary>Answered by <see cref="Done"/> when this host's store has all that the host has applied, or when a commit has failed.</summary>
    public sealed record SaveAll(ulong Number) : AgentCommand(Number);

    /// <summary>On the EventStream: a view that is not recovering has started here, so this host knows which checkpoints exist.</summary>
    public sealed record KnowsAll(long ViewNumber);

    /// <summary>On the EventStream of each host, whenever a view serves here (after START) and when the host is left out.</summary>
    public sealed record ViewServing(long ViewNumber, IReadOnlyList<HostId> Hosts) : IDeadLetterSuppression
    {
        /// <summary>Why no entity can work in this view: a restore waits for a store. Null if they can.</summary>
        public string? Refusal { get; init; }
    }

    /// <summary>On the EventStream, once: this host holds every checkpoint of the view whole, so that the others may be lost.</summary>
    public sealed record HoldsAll(long ViewNumber);

    /// <summary>On the EventStream: this host is out of the view for good. Sessions say farewell, the process ends non-zero.</summary>
    public sealed record LeftOut(long ViewNumber, string Reason);

    /// <summary>On the EventStream: another host has said that it stops cleanly.</summary>
    public sealed record HostStopped(HostId Host);

    /// <summary>On the EventStream, once: all other hosts find this one slow, so it is to drain and exit.</summary>
    public sealed record FoundSlow(string Reason);

    /// <summary>On the EventStream, once, if this host started on probation: it joins now.</summary>
    public sealed record ProbationEnded;

    /// <summary>On the EventStream: this host has applied a <see cref="LogBody.Compare"/>.</summary>
    /// <param name="Content">As of <paramref name="Sequence"/>, for the receiver to dispose of; null if this host's copy is quarantined.</param>
    /// <param name="FullHosts">The hosts that will apply it too.</param>
    public sealed record ToCompare(LogBody.Compare Comparison, long Sequence, IReadOnlyList<HostId> FullHosts, Content.TableSnapshot? Content);
}

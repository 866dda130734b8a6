namespace Checkpoint.Protocol;

/// <summary>
/// What the ReplicaAgents of two hosts say to each other. Any message may be lost, delayed, repeated or overtaken; the links keep
/// the order of what they deliver to one host for one incarnation. A message may be of any size: the links cut it into parcels.
/// All byte buffers are immutable once sent. Times are the sender's monotonic nanoseconds unless said otherwise.
/// </summary>
/// <param name="View">The number of the view that the sender has adopted; 0 before the first.</param>
public closed record HostMessage(long View)
{
    /// <summary>It counts only if sender and receiver are in the same view.</summary>
    public closed record InView(long View) : HostMessage(View);

    /// <summary>The receiver holds it back until its view has started.</summary>
    public closed record InStartedView(long View) : InView(View);

    /// <summary>It catches a replica up, drops it, or makes it the primary.</summary>
    public closed record AboutReplica(long View) : InStartedView(View);

    // ---- the view ----

    /// <summary>To every known host at each heartbeat. Answered by <see cref="BeatAck"/> when the receiver has adopted the same view.</summary>
    /// <param name="SentAt">Gives the lease its start, and the receiver the offset between the clocks.</param>
    /// <param name="IsFull">The sender's start is over, and it is full for every checkpoint of the view.</param>
    /// <param name="IsStarted">The sender has the START of <see cref="HostMessage.View"/>.</param>
    /// <param name="IsRetired">The sender has stopped serving for good (graceful leave): it counts as known dead.</param>
    /// <param name="Heard">Whom the sender heard within its detection time.</param>
    /// <param name="KnownDead">Hosts of the present view that the sender knows to be dead.</param>
    /// <param name="Credit">Bytes of new data that the sender still takes from the receiver as orderer, counted from <paramref name="Received"/>.</param>
    /// <param name="IsOutOfMemory">The sender can hold no section that grows: nobody may order what makes or lengthens one.</param>
    /// <param name="Received">Bytes that the sender has taken from the receiver in this view.</param>
    public sealed record Beat(
        long View,
        long SentAt,
        bool IsFull,
        bool IsStarted,
        bool IsRetired,
        IReadOnlyList<HostId> Heard,
        IReadOnlyList<HostId> KnownDead,
        long Credit,
        bool IsOutOfMemory,
        long Received) : HostMessage(View)
    {
        /// <summary>The sender cannot run entities yet, so no view may take it in.</summary>
        public bool LacksShard { get; init; }

        /// <summary>Null if the sender has no store.</summary>
        public StoreMetadata? Store { get; init; }

        /// <summary>The last commit of its store failed: nobody may order what makes a saved checkpoint larger.</summary>
        public bool IsStoreFailing { get; init; }
    }

    /// <param name="SentAt">As in the beat that it answers: the clock of that beat's sender.</param>
    /// <param name="Wall">The wall clock of the host that answers, as it answers: nanoseconds since 1970 UTC.</param>
    public sealed record BeatAck(long View, long SentAt, long Wall) : InView(View);

    /// <summary>The newest row that the sender knows: told to all when adopted, and to whoever speaks of an older view. A newcomer that it leaves out answers with it, in view 0.</summary>
    public sealed record Row(long View, View Latest) : HostMessage(View);

    /// <summary>
    /// With each heartbeat: the sender's gossip has found this host unreachable for long, and reaches all others of the view.
    /// </summary>
    public sealed record GossipVerdict(long View, HostId Unreachable) : InView(View);

    // ---- Slow hosts. ----

    /// <summary>To each host of the view, about once per second.</summary>
    /// <param name="Delays">The sender's delay to each host, in the order of the view.</param>
    /// <param name="Awaited">The hosts for which the sender's commits have waited too long.</param>
    /// <param name="IsStoreBehind">The sender's store fails or hangs.</param>
    public sealed record Health(long View, IReadOnlyList<long> Delays, IReadOnlyList<HostId> Awaited, bool IsStoreBehind) : InView(View);

    /// <summary>The sender finds that the receiver slows the cluster. It is repeated while that holds.</summary>
    /// <param name="Reason">For the operator.</param>
    public sealed record SlowVerdict(long View, string Reason) : InView(View);

    /// <summary>A limit has refused a write at the sender. It is sent at most once per second for a checkpoint.</summary>
    /// <param name="Needed">The limit that the write would have needed; the others are 0.</param>
    internal sealed record LimitReached(long View, IncarnationId Incarnation, LimitSet Needed) : InView(View);

    /// <summary>It is sent with each <see cref="Health"/> by a host that has a certificate or Redis users.</summary>
    /// <param name="RenewAt">The operator is warned from this wall-clock time on.</param>
    /// <param name="ExpiresAt">The end of the sender's certificates; <see cref="AisTime.End"/> if it has none.</param>
    /// <param name="Users">A digest of its Redis users; 0 if it serves no Redis clients.</param>
    internal sealed record Credentials(long View, long RenewAt, long ExpiresAt, ulong Users) : InView(View);

    /// <summary>Tests a link, and renews no lease. A host in any view answers with <see cref="EchoAnswer"/>.</summary>
    /// <param name="Padding">Unless it is empty, it makes request and answer travel in chunks.</param>
    public sealed record Echo(long View, long SentAt, ReadOnlyMemory<byte> Padding) : HostMessage(View);

    /// <param name="SentAt">As in the request.</param>
    /// <param name="Slowest">The delay of the view's slowest link.</param>
    /// <param name="IsNeeded">The view has fewer than two full hosts, or a restore waits for a store.</param>
    public sealed record EchoAnswer(long View, long SentAt, long Slowest, bool IsNeeded, ReadOnlyMemory<byte> Padding) : HostMessage(View);

    /// <summary>From a host on probation to the hosts of the newest view, about once per second.</summary>
    /// <param name="State">For the operator: the reason, the delays and the time that is left.</param>
    public sealed record OnProbation(long View, string State) : HostMessage(View);

    // ---- The membership that programs see. The agent passes these on, and its machine never sees them. ----

    /// <summary>From the first host of a started view, until a <see cref="MemberReport"/> confirms it.</summary>
    /// <param name="Committed">The newest change that all hosts have accepted. Programs see no later one.</param>
    public sealed record MemberOffer(long View, MemberLog Log, long Committed) : HostMessage(View);

    /// <summary>To the first host of the view: after each offer and each change, and every second while there are member relays.</summary>
    /// <param name="Accepted">The sender's newest change; 0 while a session of a departed relay can still write there.</param>
    /// <param name="Relays">Those that have a control session at the sender.</param>
    public sealed record MemberReport(long View, long Accepted, long Committed, IReadOnlyList<MemberRelay> Relays) : HostMessage(View);

    // ---- START ----

    /// <summary>The first host of the view asks for everybody's logs. Answered by <see cref="Logs"/>; repeated until then.</summary>
    public sealed record Recover(long View, IdleForm Form = IdleForm.Digest) : InView(View)
    {
        /// <summary>For <see cref="IdleForm.NarrowedDigest"/>: these are to have a summary, and are left out of the digest.</summary>
        public IReadOnlyList<IncarnationId> Named { get; init; } = [];

        /// <summary>The first host may lack a saved checkpoint, so it asks what the stores have.</summary>
        public bool WantsInventory { get; init; }
    }

    /// <param name="Dropped">Incarnations whose deletion became stable here since the START before.</param>
    public sealed record Logs(long View, IReadOnlyList<LogSummary> Summaries, IReadOnlyList<IncarnationId> Dropped) : InView(View)
    {
        /// <summary>As asked for.</summary>
        public IdleForm Form { get; init; }

        /// <summary>In the two digest forms: stands for the full replicas that have no summary; 0 if there are none.</summary>
        public ulong Digest { get; init; }

        /// <summary>In <see cref="IdleForm.List"/>: the full replicas that have no summary.</summary>
        public IReadOnlyList<IdleLog> Idle { get; init; } = [];

        /// <summary>The sender has a full replica of every saved checkpoint.</summary>
        public bool IsWhole { get; init; }

        /// <summary>Null unless it was asked for, and the sender can restore all that its store has.</summary>
        public StoreInventory? Inventory { get; init; }

        /// <summary>Nanoseconds until no evicted host has a lease that the sender renewed; null if unknown.</summary>
        public long? LeasesLeft { get; init; }
    }

    /// <summary>The incarnations of the view. What is not listed is dropped. Repeated until the receiver's beat says that it has it.</summary>
    public sealed record Start(long View, IReadOnlyList<StartItem> Items, IReadOnlyList<IncarnationId> Deleted) : InView(View)
    {
        /// <summary>
        /// One bit for each host of the view whose digest is equal to the receiver's. The replicas in that digest belong to the view, and are not listed.
        /// 0 if the receiver's digest does not count.
        /// </summary>
        public ulong DigestHosts { get; init; }

        /// <summary>Incarnations whose full replicas are all idle at the same sequence. They have no item.</summary>
        public IReadOnlyList<IdleItem> Idle { get; init; } = [];

        /// <summary>The states of those of <see cref="Idle"/> for which the receiver is not full, in the same order.</summary>
        public IReadOnlyList<IncarnationState> States { get; init; } = [];

        /// <summary>The stores that a restore waits for. Unless it is empty the view is recovering: a checkpoint that is not listed may exist.</summary>
        public System.Collections.Immutable.ImmutableArray<RequiredStore> Missing { get; init; } = [];
    }

    // ---- updates ----

    /// <summary>From the orderer: entries in order, and how far everything is stable. Without entries it only tells the mark. Answered by <see cref="Ack"/>.</summary>
    /// <param name="Tenure">Which period of ordering: the sequence of the START or hand-over that named the orderer.</param>
    public sealed record Append(
        long View, IncarnationId Incarnation, long Tenure, long Mark, IReadOnlyList<LogEntry> Entries) : InStartedView(View);

    /// <param name="LogEnd">The last sequence in the sender's log; everything before is there too.</param>
    /// <param name="Mark">What the sender has applied.</param>
    /// <param name="HasGap">The sender saw entries above <paramref name="LogEnd"/> + 1: what is between should be sent again.</param>
    /// <param name="IsSetAside">The sender has the log, but could not apply an update and has no content any more.</param>
    public sealed record Ack(long View, IncarnationId Incarnation, long Tenure, long LogEnd, long Mark, bool HasGap, bool IsSetAside)
        : InStartedView(View);

    /// <summary>A client of the sender waits for this update, so the primary should tell of its commit without the usual delay.</summary>
    public sealed record AwaitsCommit(long View, IncarnationId Incarnation, long Sequence) : InStartedView(View);

    /// <summary>An orderer whose log is shorter than START said asks the holder. Answered by <see cref="Fetched"/>.</summary>
    /// <param name="From">First sequence wanted.</param>
    public sealed record Fetch(long View, IncarnationId Incarnation, long From) : AboutReplica(View);

    public sealed record Fetched(long View, IncarnationId Incarnation, IReadOnlyList<LogEntry> Entries) : AboutReplica(View);

    /// <summary>The hand-over of <paramref name="Sequence"/> is stable. From the old orderer to every host of the view, until each has answered <see cref="HandedOverAck"/>.</summary>
    public sealed record HandedOver(long View, IncarnationId Incarnation, long Sequence, HostId To, bool MakesActive) : AboutReplica(View);

    public sealed record HandedOverAck(long View, IncarnationId Incarnation, long Sequence) : AboutReplica(View);

    /// <summary>The deletion is stable. From the orderer to every host of the view, until each has answered <see cref="DropAck"/>.</summary>
    public sealed record Drop(long View, IncarnationId Incarnation) : AboutReplica(View);

    public sealed record DropAck(long View, IncarnationId Incarnation) : AboutReplica(View);

    /// <summary>Updates up to <paramref name="Sequence"/> are committed, and a caller waits until they are on disk. Repeated until answered by <see cref="Saved"/>.</summary>
    public sealed record Save(long View, IncarnationId Incarnation, long Sequence) : InStartedView(View);

    /// <summary>The sender's store has the updates up to <paramref name="Sequence"/>.</summary>
    /// <param name="IsDeferred">It will write them later, and nobody is to wait for that: the sender is still catching up.</param>
    public sealed record Saved(long View, IncarnationId Incarnation, long Sequence, bool IsDeferred) : InStartedView(View);

    // ---- filling ----

    /// <summary>A newcomer's copy begins: the state as of <paramref name="Sequence"/>, whose pieces and later updates follow. Answered by <see cref="FillAck"/>.</summary>
    /// <param name="Fill">A number that no other filling of this incarnation in this view has.</param>
    /// <param name="FullHosts">Who counts now.</param>
    /// <param name="IsSetAside">There is no content to be had: no piece follows, and the copy is set aside.</param>
    public sealed record FillStart(
        long View, IncarnationId Incarnation, long Tenure, long Fill, long Sequence, IncarnationState State, IReadOnlyList<HostId> FullHosts,
        bool IsSetAside) : AboutReplica(View)
    {
        /// <summary>As in <see cref="LogBody.Noted"/>.</summary>
        public long NoteTerm { get; init; }

        public EntityNote? Note { get; init; }
    }

    /// <param name="Index">From 0. At most a window of pieces is on its way.</param>
    /// <param name="IsLast">No piece follows.</param>
    /// <param name="Piece">One encoded piece of the table (its codec is the table's).</param>
    public sealed record FillPiece(long View, IncarnationId Incarnation, long Fill, int Index, bool IsLast, ReadOnlyMemory<byte> Piece)
        : AboutReplica(View);

    /// <param name="Pieces">So many pieces are there, in order: the credit for more.</param>
    public sealed record FillAck(long View, IncarnationId Incarnation, long Fill, int Pieces, bool IsComplete) : AboutReplica(View);

    /// <summary>Every host of the view counts as full for these from now on. Sent to all of them until each has answered with <see cref="IdleSnapshotsAck"/>.</summary>
    /// <param name="Number">Chosen by the sender; matches the answer.</param>
    public sealed record IdleSnapshots(long View, long Number, IReadOnlyList<IdleSnapshot> Snapshots) : AboutReplica(View);

    public sealed record IdleSnapshotsAck(long View, long Number) : AboutReplica(View);

    // ---- requests ----

    /// <summary>A change, from the session's host to the orderer's. Answered by <see cref="ChangeAnswer"/>.</summary>
    /// <param name="Id">Chosen by the sender; matches the answer.</param>
    /// <param name="Deadline">
    /// In the sender's clock, which the receiver knows from heartbeats: a copy that was long on its way must not be done, or it could be
    /// done twice. Of a sender that it has not heard yet it takes as much time as any change may have.
    /// </param>
    public sealed record Change(
        long View, IncarnationId Incarnation, long Tenure, ulong Id, SessionId Session, ulong Number, ulong Handle, long Deadline,
        PastExpiration Past, ContentOp Op)
        : InStartedView(View)
    {
        /// <summary>It is ordered even if the checkpoint has no active replica.</summary>
        public bool NeedsNoActive { get; init; }

        /// <summary>Its place among the unanswered changes of its session.</summary>
        internal ChangeWindow? Window { get; init; }

        /// <summary>It is ordered only during this term.</summary>
        internal Term? Term { get; init; }

        /// <summary>Its answer is to name its sequence.</summary>
        internal bool WantsSequence { get; init; }

        /// <summary>Its handle has <see cref="OwnOpenFlags.FollowsName"/>.</summary>
        internal bool FollowsName { get; init; }
    }

    /// <param name="WasMoved">Not executed, and never will be under this id: another host orders now.</param>
    public sealed record ChangeAnswer(long View, ulong Id, bool WasMoved, ContentResult Result) : HostMessage(View)
    {
        /// <summary>Of the update that the change became, if it has asked for that; else 0.</summary>
        internal long Sequence { get; init; }

        /// <summary>The cause of the refusal is encoded. This needs <see cref="ProtocolFor.RefusalCauses"/>.</summary>
        internal bool StatesCause { get; init; }
    }

    /// <summary>What became of changes that were sent to the receiver, and have no answer? Answered by <see cref="Fates"/>.</summary>
    public sealed record Inquire(long View, IReadOnlyList<ChangeKey> Changes) : InStartedView(View);

    public sealed record Fates(long View, IReadOnlyList<ChangeFate> Changes) : InStartedView(View);

    /// <summary>A read that this host cannot answer itself, to the orderer's host. Answered by <see cref="QueryAnswer"/>; may be repeated.</summary>
    /// <param name="Remaining">Nanoseconds until the deadline as it is sent, not negative; <see cref="AisTime.End"/> is without limit.</param>
    public sealed record Query(long View, IncarnationId Incarnation, ulong Id, long Remaining, QueryBody Body) : InStartedView(View);

    public sealed record QueryAnswer(long View, ulong Id, bool WasMoved, QueryResult Result) : InStartedView(View)
    {
        /// <inheritdoc cref="ChangeAnswer.StatesCause"/>
        internal bool StatesCause { get; init; }
    }

    /// <summary>A change of existence, to the orderer's host (a creation: to the creator's). Idempotent; repeated until answered by <see cref="ControlAnswer"/>.</summary>
    /// <param name="Remaining">As in <see cref="Query"/>.</param>
    public sealed record Control(long View, IncarnationId Incarnation, ulong Id, long Remaining, ControlBody Body) : InStartedView(View);

    public sealed record ControlAnswer(long View, ulong Id, bool WasMoved, AisStatus Status, string? Reason) : InStartedView(View)
    {
        internal RefusalCause Cause { get; init; }

        /// <inheritdoc cref="ChangeAnswer.StatesCause"/>
        internal bool StatesCause { get; init; }
    }

    // ---- entities ----

    /// <summary>
    /// A command for an entity of the receiver, or an entity's reply. The agents only carry it, in whatever view they are: its view is 0, and no machine sees it.
    /// </summary>
    /// <param name="Manifest">Which command or reply the body is (docs/WIRE.md).</param>
    public sealed record Letter(long View, string Manifest, ReadOnlyMemory<byte> Body) : HostMessage(View);
}

/// <summary>One incarnation as one host has it when a new view starts.</summary>
/// <param name="State">As of the log's end.</param>
/// <param name="IsFull">By the host's own log.</param>
/// <param name="IsDeleted">The log ends in the deletion.</param>
/// <param name="IsSetAside">The host could not apply an update and has no content any more.</param>
public sealed record LogSummary(IncarnationState State, bool IsFull, long LogEnd, long Mark, bool IsDeleted, bool IsSetAside);

/// <summary>One incarnation as the new view has it.</summary>
/// <param name="LogEnd">Everything up to here is rolled forward.</param>
/// <param name="Holder">Has it all.</param>
/// <param name="Full">Who counts, and how far each one's log reaches.</param>
public sealed record StartItem(IncarnationState State, HostId Orderer, long LogEnd, HostId Holder, IReadOnlyList<FullHost> Full);

/// <summary>How hosts report their idle replicas in a view change. The first host asks for the next form when one is not enough.</summary>
public enum IdleForm : byte
{
    /// <summary>One number for all of them.</summary>
    Digest,

    /// <summary>The same, without those that are active on any host.</summary>
    NarrowedDigest,

    /// <summary>An <see cref="IdleLog"/> for each.</summary>
    List,

    /// <summary>A <see cref="LogSummary"/> for each.</summary>
    Summaries,
}

/// <summary>A full replica that has applied its whole log.</summary>
public readonly record struct IdleLog(IncarnationId Incarnation, long LogEnd)
{
    public const int WireBytes = 24;
}

/// <summary>The short form of a <see cref="StartItem"/>. Hosts are named by their index in the view.</summary>
/// <param name="Full">One bit for each host that counts.</param>
/// <param name="IsActive">The orderer is the active replica that an application chose.</param>
public readonly record struct IdleItem(IncarnationId Incarnation, long LogEnd, ulong Full, byte Orderer, bool IsActive)
{
    public const int WireBytes = 34;

    public const int HostsMax = 64;

    public bool IsFullAt(int host) => (Full >> host & 1) != 0;
}

public readonly record struct FullHost(HostId Host, long LogEnd);

/// <summary>The numbers of a session's changes to one checkpoint that have no answer when another is sent.</summary>
/// <param name="Previous">The primary must have this one first; 0 if there is none.</param>
/// <param name="Oldest">The primary may forget its answers to those before this one.</param>
internal readonly record struct ChangeWindow(ulong Previous, ulong Oldest);

public readonly record struct ChangeKey(ulong Id, IncarnationId Incarnation, SessionId Session, ulong Number);

public enum Fate : byte
{
    /// <summary>Executed or not: nobody knows any more.</summary>
    Unknown = 1,

    /// <summary>Not executed. One of an earlier view never will be; one of this view may still arrive, and is executed once.</summary>
    NotExecuted = 2,

    /// <summary>In the log; its answer follows when it is stable.</summary>
    Ordered = 3,
}

public readonly record struct ChangeFate(ulong Id, Fate Fate);

/// <summary>What is read.</summary>
public abstract record QueryBody
{
    public record Read(IReadOnlyList<ReadElement> Elements) : QueryBody;

    /// <summary>A section from its start. Its result is a <see cref="QueryResult.Read"/> of two buffers: a <see cref="SectionHead"/> and the content.</summary>
    /// <param name="Size">Bytes at most, or <see cref="ReadElement.Whole"/>.</param>
    public sealed record ReadSection(SectionId Id, long Size) : Read([new ReadElement(Id, 0, Size)]);

    /// <summary>See <see cref="SessionProtocol.Lookup"/>.</summary>
    public sealed record Lookup(IReadOnlyList<ReadElement> Elements) : Read(Elements);

    /// <summary>See <see cref="SessionProtocol.Scan"/>.</summary>
    public sealed record Scan(uint Cursor) : QueryBody;

    public sealed record Describe : QueryBody;

    /// <summary>The ids that match, as of one sequence.</summary>
    /// <param name="Time">Nanoseconds since 1970 UTC, for the filters that compare.</param>
    public sealed record List(SectionsChosen Chosen, long Time) : QueryBody;

    /// <summary>One entry an id, null for a section that is gone.</summary>
    public sealed record DescribeSections(IReadOnlyList<SectionId> Ids) : QueryBody;

    /// <summary>Answered when everything ordered before it is stable.</summary>
    public sealed record Synchronize : QueryBody;

    /// <summary>Whose an ephemeral section is. NOT_EXIST; BAD_OPERATION for an ordinary section.</summary>
    public sealed record FindOwner(SectionId Id) : QueryBody;
}

/// <summary>What came of a read. A refusal of any query is a <see cref="Refused"/>.</summary>
public abstract record QueryResult
{
    public sealed record Refused(AisStatus Status, string? Reason, int ErroneousIndex = -1) : QueryResult
    {
        internal RefusalCause Cause { get; init; }
    }

    public sealed record Read(IReadOnlyList<ReadOnlyMemory<byte>> Data) : QueryResult;

    public sealed record Described(CheckpointDescriptor Descriptor) : QueryResult;

    public sealed record Listed(PackedIds Ids) : QueryResult;

    public sealed record SectionsDescribed(IReadOnlyList<SectionDescriptor?> Descriptors) : QueryResult;

    public sealed record Synchronized : QueryResult;

    public sealed record OwnerFound(SectionOwner Owner) : QueryResult
    {
        /// <value>Nanoseconds for which the host that answers its client still has its lease; between hosts nobody says it.</value>
        public long Lease { get; init; }
    }
}

/// <summary>A change of existence or of an incarnation's control state.</summary>
public closed record ControlBody
{
    /// <summary>Update 1: the incarnation is ordered by the named orderer, its creator's host, and full on every host of the view.</summary>
    public sealed record Create(IncarnationState State) : ControlBody;

    /// <summary>The last update. Also Ok when the incarnation is unknown in this view.</summary>
    public sealed record Delete : ControlBody;

    /// <summary>The replicas learn what StatusGet answers as retention duration.</summary>
    /// <param name="Duration">Nanoseconds.</param>
    public sealed record SetRetention(long Duration) : ControlBody;

    /// <summary>The replicas learn that the name is gone.</summary>
    public sealed record MarkUnlinked : ControlBody;

    /// <summary>Raises each limit to at least this. TRY_AGAIN while a host of the view has no full replica.</summary>
    internal sealed record Raise(LimitSet Limits) : ControlBody;

    /// <summary>
    /// Hands the orderer over to <paramref name="To"/>, drained, and makes it the active replica of a collocated asynchronous checkpoint.
    /// NOT_EXIST when <paramref name="To"/> is not full.
    /// </summary>
    public sealed record SetActive(HostId To) : ControlBody;

    /// <summary>Collocated: <paramref name="Host"/> becomes an AIS replica (its first open there).</summary>
    public sealed record AddReplica(HostId Host) : ControlBody;

    /// <summary>
    /// Without a note, a starting entity removes the present one and claims the next. With a note, an entity passivates; this is BAD_OPERATION if another run
    /// has the claim.
    /// </summary>
    /// <param name="Term">Names the run of the entity.</param>
    public sealed record SetNote(long Term, EntityNote? Note) : ControlBody;

    /// <summary>Orders a <see cref="LogBody.Compare"/>.</summary>
    public sealed record Compare(HostId Asker, ulong Number) : ControlBody;
}

/// <summary>What a host could restore from its store.</summary>
/// <param name="Checkpoints">Those of which it has no full replica.</param>
public sealed record StoreInventory(StoreMetadata Store, IReadOnlyList<InventoryEntry> Checkpoints);

/// <param name="Sequence">The last update that the stored checkpoint has.</param>
/// <param name="WrittenInView">The view in which it was last written. The checkpoint existed then.</param>
public sealed record InventoryEntry(IncarnationState State, long Sequence, long WrittenInView);

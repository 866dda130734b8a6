namespace Checkpoint.Protocol;

/// <summary>
/// What a client process and its Session say to each other, alike over the local socket, over TCP and over Akka.Remote.
/// Every <see cref="Request"/> gets exactly one <see cref="Answer"/>; pushes (<see cref="Changed"/>, <see cref="Gap"/>,
/// <see cref="Farewell"/>) carry no request id. Any request may be answered TRY_AGAIN (nothing was applied, transient),
/// TIMEOUT (unknown, at most once), UNAVAILABLE (the host lost its view) or NO_RESOURCES / NO_MEMORY (a quota, with limit and value).
/// </summary>
public static class SessionProtocol
{
    /// <summary>Bumped when a message changes its bytes; a peer that speaks another major is told so in the handshake.</summary>
    public const ushort Version = 1;

    public interface IMessage
    {
    }

    /// <summary>First message of a client. Answered by <see cref="Welcome"/>, or by <see cref="Farewell"/> when refused.</summary>
    /// <param name="ClientName">For logs and <c>status</c>: program and pid, at most 128 bytes.</param>
    /// <param name="RequestedVersion">AIS version as requested in Initialize; B.2 for .NET.</param>
    /// <param name="KnowsOtherHosts">
    /// Of the local socket: the client goes elsewhere when this host leaves, so it is told at once and answers the farewell. Others have this host only.
    /// </param>
    public sealed record Hello(
        ushort ProtocolVersion, string ClientName, AisVersion RequestedVersion, Profile Profile, bool KnowsOtherHosts = false) : IMessage
    {
        /// <summary>How the client name of the command line begins. Hosts keep places for it.</summary>
        internal const string CommandLine = "checkpoint-cli ";

        /// <summary>Set by a relay.</summary>
        public RelayHello? Relay { get; init; }

        internal bool IsCommandLine => ClientName.StartsWith(CommandLine, StringComparison.Ordinal);
    }

    /// <param name="Name">The relay's <c>node-name</c>.</param>
    /// <param name="Run">The fence key of all sessions of this relay process.</param>
    /// <param name="IsControl">The relay's own session, which has no client.</param>
    public sealed record RelayHello(string Name, ulong Run, bool IsControl)
    {
        /// <summary>Why a membership call fails behind a relay without <see cref="Member"/>.</summary>
        public const string NoMember = "this machine's relay is no member: set checkpoint.relay.member = on, or use 'checkpoint relay --member'";

        /// <summary>Null unless the relay wants to be a member.</summary>
        public RelayMembership? Member { get; init; }

        /// <summary>Names this run of the relay in the way that a host's run is named.</summary>
        internal HostId Id => new(Name, (long)Run);
    }

    /// <param name="BootTime">Of the relay's machine, in nanoseconds since 1970 UTC.</param>
    public sealed record RelayMembership(long BootTime);

    /// <summary>From a relay's control session: the program of that session has ended, so nobody will reattach its handles.</summary>
    public sealed record ProgramEnded(SessionId Session) : IMessage;

    /// <summary>From a relay's control session: programs that have lost their sessions still wait in line for new ones.</summary>
    public sealed record ProgramsMoving : IMessage;

    /// <summary>Sent to a relay's control session at its start and after each view change.</summary>
    /// <param name="Addresses">The remoting addresses of the view's hosts.</param>
    public sealed record ViewHosts(Guid Cluster, IReadOnlyList<string> Addresses) : IMessage;

    /// <param name="HostName">The <c>node-name</c> of the host that serves this session.</param>
    /// <param name="HeartbeatInterval">Nanoseconds between heartbeats that the session expects.</param>
    /// <param name="SilenceMax">Nanoseconds without a message after which either side gives the other up.</param>
    /// <param name="Profile">The profile that the session follows: the client's, unless the host's <c>gateway.profile</c> overrides it.</param>
    public sealed record Welcome(
        ushort ProtocolVersion,
        SessionId Session,
        string HostName,
        HostId Host,
        long HeartbeatInterval,
        long SilenceMax,
        int OutstandingMax,
        Profile Profile) : IMessage
    {
        /// <summary>Why no library, relay, mirror or command line uses this host; null if they do.</summary>
        internal Farewell? VersionRefusal =>
            Session.IsOfOldHost ? new(AisStatus.Version, $"{HostName} runs a release before 0.9: upgrade the hosts first") : null;
    }

    /// <summary>
    /// The host ends this session: it shuts down (reattach elsewhere), or refuses the client. From a client: it ends, and all it opened is
    /// closed; but as the answer to a host's farewell it says that the client goes elsewhere with all its opens.
    /// </summary>
    public sealed record Farewell(AisStatus Status, string Reason) : IMessage;

    /// <summary>Either direction; answered by <see cref="Heartbeat"/> with the same number when <paramref name="IsAnswer"/> is false.</summary>
    public sealed record Heartbeat(ulong Number, bool IsAnswer) : IMessage
    {
        /// <summary>
        /// Asks the host to end even a local session when its client falls silent. Its number is reserved for this.
        /// </summary>
        public static readonly Heartbeat EndWhenSilent = new(long.MaxValue, false);

        /// <summary>Relay and host send this to each other in every session. Nobody answers it.</summary>
        public static readonly Heartbeat OfRelay = new(long.MaxValue - 1, true);

        /// <summary>From a relay's control session: the relay stops cleanly.</summary>
        public static readonly Heartbeat RelayStops = new(long.MaxValue - 2, false);

        /// <summary>Asks the host to state the cause of each refusal. A host of 0.10 only answers it, like any heartbeat.</summary>
        internal static readonly Heartbeat WantsCauses = new(long.MaxValue - 3, false);

        /// <summary>
        /// R3: the number is the key of abandoned sessions. The answer comes when every host has ended them, and none of their updates can
        /// still be ordered.
        /// </summary>
        public bool IsFence => Number > long.MaxValue;
    }

    /// <param name="Id">Chosen by the client, never used twice in a session.</param>
    /// <param name="Budget">Nanoseconds that the client still waits; <see cref="AisTime.End"/> is without limit, 0 the host's <c>sessions.default-timeout</c>. Checked where the request is executed.</param>
    public sealed record Request(ulong Id, long Budget, Command Command) : IMessage;

    /// <param name="ErroneousIndex">First bad element of a vector, or -1.</param>
    /// <param name="Body">Null unless the command has a result; present only when <paramref name="Status"/> is Ok.</param>
    public sealed record Answer(ulong Id, AisStatus Status, string? Reason = null, int ErroneousIndex = -1, Result? Body = null) : IMessage
    {
        // Two bytes leave room for the cause, so that a success takes no more memory for it.
        private readonly ushort _status = (ushort)Status;

        /// <summary>What callers branch on.</summary>
        public AisStatus Status { get => (AisStatus)_status; init => _status = (ushort)value; }

        internal RefusalCause Cause { get; init; }

        /// <summary>The cause is encoded. Only for a refusal, and only after <see cref="Heartbeat.WantsCauses"/>.</summary>
        internal bool StatesCause { get; init; }
    }

    /// <summary>A tracked checkpoint changed: one stable update. In order, without gaps, else a <see cref="Gap"/> stands in between.</summary>
    /// <param name="Position">The update's sequence in the checkpoint's one order.</param>
    public sealed record Changed(ulong Handle, long Position, IReadOnlyList<SectionChange> Changes) : IMessage
    {
        /// <summary>Only for a <see cref="Track"/> with messages, and never encoded.</summary>
        public IReadOnlyList<ChannelMessage> Messages { get; init; } = [];

        /// <summary>The update, if it has keyspace events. Only for a <see cref="Track"/> with messages, and never encoded.</summary>
        internal ContentOp.Transaction? Announcing { get; init; }

        /// <summary>The handle has made the update itself. Only <see cref="TrackAndCompare"/> asks for those.</summary>
        internal bool IsOwn { get; init; }
    }

    /// <summary>
    /// The client was too slow: changes up to and including <paramref name="Position"/> were not told. Position
    /// <see cref="long.MaxValue"/>: the checkpoint is gone from here, nothing will follow.
    /// </summary>
    public sealed record Gap(ulong Handle, long Position) : IMessage;

    /// <summary>The client has consumed so many change events, gaps among them; the session keeps a bounded number outstanding.</summary>
    public sealed record ChangeCredit(ulong Handle, int Events) : IMessage;

    /// <summary>A call that somebody traces ended badly: the host's log names its trace, beside what went on there. Not answered.</summary>
    /// <param name="Call">What was called: ASCII letters.</param>
    /// <param name="Duration">Nanoseconds from the call to its answer, all hosts that it was asked of together.</param>
    /// <param name="Trace">Its id, 32 hexadecimal digits.</param>
    public sealed record CallTraced(string Call, AisStatus Status, long Duration, string Trace) : IMessage
    {
        /// <summary>It may stand in a log as it is.</summary>
        public bool IsSound => Call.Length is > 0 and <= 32 && Call.All(char.IsAsciiLetter) && Trace.Length == 32 && Trace.All(char.IsAsciiHexDigit);
    }

    // ---- commands: their contracts are those of ais-ckpt section 1 ----
    public closed record Command;

    /// <summary>It is about an open checkpoint. The client replaces the application's handle with that of the present session.</summary>
    public closed record HandleCommand(ulong Handle) : Command;

    /// <summary>It needs no handle, and neither the agent nor an entity answers it for the session.</summary>
    public closed record AdministrationCommand : Command;

    /// <summary>Whether the command could undo a later one if it took effect late.</summary>
    public static bool IsUpdate(Command command) => command is Change or Unlink or SetRetention or SetActiveReplica;

    /// <summary>Ok with <see cref="Opened"/>; NOT_EXIST, EXIST, INVALID_PARAM, BAD_FLAGS.</summary>
    /// <param name="Attributes">Exactly when Create is set.</param>
    public sealed record Open(CheckpointName Name, OpenFlags Flags, CreationAttributes? Attributes) : Command;

    /// <summary>After a failover: the same incarnation again, under a new handle. Ok with <see cref="Opened"/>, or NOT_EXIST.</summary>
    public sealed record Attach(CheckpointName Name, IncarnationId Incarnation, OpenFlags Flags) : Command;

    public sealed record Close(ulong Handle) : HandleCommand(Handle);

    public sealed record Unlink(CheckpointName Name) : Command;

    public sealed record SetRetention(ulong Handle, long Duration) : HandleCommand(Handle);

    public sealed record SetActiveReplica(ulong Handle) : HandleCommand(Handle);

    /// <summary>Raises each limit to at least this.</summary>
    internal sealed record RaiseLimits(ulong Handle, LimitSet Limits) : HandleCommand(Handle);

    /// <summary>Ok with <see cref="Status"/>.</summary>
    public sealed record GetStatus(ulong Handle) : HandleCommand(Handle);

    /// <summary>Every change of content. Ok with <see cref="SectionCreated"/> after a create, else without a body.</summary>
    public record Change(ulong Handle, ContentOp Op) : HandleCommand(Handle);

    /// <summary>
    /// A change that is Ok with <see cref="Committed"/>. With a term it gets ACCESS once that has ended, and BAD_OPERATION if the
    /// checkpoint is unlinked. For a synchronous checkpoint an empty transaction is a barrier: it is answered only when all that was
    /// ordered before it is committed.
    /// </summary>
    internal sealed record Commit(ulong Handle, ContentOp Op, Term? Term) : Change(Handle, Op);

    /// <summary>Ok with <see cref="Data"/>.</summary>
    public record Read(ulong Handle, IReadOnlyList<ReadElement> Elements) : HandleCommand(Handle);

    /// <summary>A section from its start, with what is known of it. Ok with <see cref="Data"/>: a <see cref="SectionHead"/> and the content.</summary>
    /// <param name="Size">Bytes at most, or <see cref="ReadElement.Whole"/>.</param>
    public sealed record ReadSection(ulong Handle, SectionId Section, long Size) : Read(Handle, [new ReadElement(Section, 0, Size)]);

    /// <summary>
    /// Reads sections that may be absent, all of one state. Ok with <see cref="Data"/> for <see cref="FoundSection.AllOf"/>;
    /// BAD_OPERATION if the checkpoint is unlinked.
    /// </summary>
    public sealed record Lookup(ulong Handle, IReadOnlyList<ReadElement> Elements) : Read(Handle, Elements);

    /// <summary>
    /// Lists some sections, beginning with cursor 0. The cursor is valid on every host. Ok with <see cref="Data"/> that is one
    /// <see cref="ScanPage"/>; otherwise as <see cref="Lookup"/>.
    /// </summary>
    public sealed record Scan(ulong Handle, uint Cursor) : HandleCommand(Handle);

    public sealed record Synchronize(ulong Handle) : HandleCommand(Handle);

    /// <summary>Ok with <see cref="IterationOpened"/>.</summary>
    public sealed record IterationInitialize(ulong Handle, SectionsChosen Chosen, long Time) : HandleCommand(Handle);

    /// <summary>Ok with <see cref="Sections"/> (at least one), or NO_SECTIONS.</summary>
    /// <param name="Unused">So many at the end of the last answer are to come again, as they are now.</param>
    public sealed record IterationNext(ulong Iteration, int CountMax, int Unused = 0) : Command;

    public sealed record IterationFinalize(ulong Iteration) : Command;

    /// <summary>Starts or stops <see cref="Changed"/> for a handle. Ok without a body.</summary>
    public record Track(ulong Handle, bool On) : HandleCommand(Handle)
    {
        /// <summary>Also tell what Redis clients publish. It is not encoded, so only a client in the host's process can ask for it.</summary>
        public bool WithMessages { get; init; }

        /// <summary>Leave out the updates that mean nothing to blocked Redis clients. It is not encoded either, and holds for the whole session.</summary>
        public bool OnlyForWaiters { get; init; }
    }

    /// <summary>Starts <see cref="Changed"/>, and tells what was missed until then. Ok with <see cref="Tracked"/>, before the first of them.</summary>
    /// <param name="After">The last position that the client was told; null: nothing was missed.</param>
    public sealed record TrackFrom(ulong Handle, long? After) : Track(Handle, true);

    /// <summary>
    /// As <see cref="TrackFrom"/> from now, for a client that compares all sections after a gap. It is also told the handle's own updates,
    /// so that it knows each id.
    /// </summary>
    internal sealed record TrackAndCompare(ulong Handle) : Track(Handle, true);

    /// <summary>As <see cref="Scan"/>, of what is committed at the answering host. It needs no active replica, and no linked name.</summary>
    internal record ScanLocal(ulong Handle, uint Cursor) : HandleCommand(Handle);

    /// <summary>As <see cref="ScanLocal"/>, but the answer is a <see cref="LoadedPage"/>, which saves a follower most lookups.</summary>
    /// <param name="After">The page has the data of the small sections that have changed after this position.</param>
    internal sealed record LoadLocal(ulong Handle, uint Cursor, long After) : ScanLocal(Handle, Cursor);

    /// <summary>As <see cref="Lookup"/>, of the state that <see cref="ScanLocal"/> lists. A last buffer has the last updates.</summary>
    internal sealed record LookupLocal(ulong Handle, IReadOnlyList<ReadElement> Elements) : Read(Handle, Elements);

    /// <summary>
    /// Waits until the answering host has applied its whole log. Ok with <see cref="CatchUpTo"/>; TRY_AGAIN unless the handle is tracked.
    /// </summary>
    internal sealed record CatchUp(ulong Handle) : HandleCommand(Handle);

    /// <summary>A C program misses callbacks and cannot learn of it, so the host tells the operator. Ok without a body.</summary>
    internal sealed record ReportMissedChanges(CheckpointName Name, MissedChangesCause Cause) : Command;

    /// <summary>Ok with <see cref="SectionOwned"/>; NOT_EXIST; BAD_OPERATION for an ordinary section.</summary>
    public sealed record FindOwner(ulong Handle, SectionId Section) : HandleCommand(Handle);

    /// <summary>
    /// Reads a section from the answering host's DistributedData map, which needs no lease. Ok with <see cref="StaleSection"/>. NOT_EXIST
    /// has the index 0 if only the section is absent.
    /// </summary>
    public sealed record ReadStale(CheckpointName Name, SectionId Section) : AdministrationCommand;

    /// <summary>A state that the section had after a committed update.</summary>
    public sealed record StaleSection(IncarnationId Incarnation, SectionHead Head, ReadOnlyMemory<byte> Bytes) : Report;

    // ---- administration: the CLI ----

    /// <summary>Ok with <see cref="NodeStatus"/>.</summary>
    public sealed record GetNodeStatus : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeLimits"/>: what this host was told it may have, and what it has taken.</summary>
    public sealed record GetNodeLimits : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeClocks"/>.</summary>
    public sealed record GetNodeClocks : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeLinks"/>. Hosts from before it end the session, so it is asked last.</summary>
    public sealed record GetNodeLinks : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeMissing"/>. Likewise.</summary>
    public sealed record GetNodeMissing : AdministrationCommand;

    /// <summary>Ok with <see cref="Takeovers"/>. Likewise.</summary>
    public sealed record GetTakeovers : AdministrationCommand;

    /// <summary>Ok with <see cref="Activity"/>. Likewise.</summary>
    public sealed record GetActivity : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeLoss"/>. Likewise.</summary>
    public sealed record GetNodeLoss : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeStore"/>. Likewise.</summary>
    /// <param name="Name">The checkpoint whose level is wanted; null: none.</param>
    public sealed record GetNodeStore(CheckpointName? Name = null) : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeAlarms"/>. Likewise.</summary>
    public sealed record GetNodeAlarms : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeHosts"/>. Likewise.</summary>
    public sealed record GetNodeHosts : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeRelays"/>. Likewise.</summary>
    public sealed record GetNodeRelays : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeRedis"/>. Likewise.</summary>
    public sealed record GetNodeRedis : AdministrationCommand;

    /// <summary>Ok with <see cref="RedisRefusals"/>. Likewise.</summary>
    public sealed record GetRedisRefusals : AdministrationCommand;

    /// <summary>Ok with <see cref="NodeDelays"/>.</summary>
    public sealed record GetNodeDelays : AdministrationCommand;

    /// <summary>Sends <see cref="PeerMessage.CloseUnused"/> to all hosts, and does not wait for them.</summary>
    public sealed record CloseUnused(CheckpointName Name) : AdministrationCommand
    {
        /// <summary>
        /// The last close starts a checkpoint's retention. With a shorter one, it could be deleted before anything is saved.
        /// </summary>
        internal const long RetentionMin = 600 * AisTime.NanosecondsPerSecond;
    }

    /// <summary>
    /// Ok with a <see cref="SnapshotChunk"/>. Chunk 0 takes a snapshot, in place of the session's last one; the others follow in order.
    /// BAD_OPERATION: this host has no sound replica. NO_MEMORY: it has given the snapshot up.
    /// </summary>
    /// <param name="Synchronizes">First waits for the writes that the active replica has acknowledged.</param>
    public sealed record ReadSnapshot(IncarnationId Incarnation, int Chunk, bool Synchronizes) : AdministrationCommand;

    /// <summary>The next bytes of a sequence of <see cref="StoreDumpRecord"/>s. A record may span chunks.</summary>
    public sealed record SnapshotChunk(ReadOnlyMemory<byte> Bytes, bool IsLast) : Report;

    /// <summary>
    /// Raises the cluster's protocol to the newest of the answering host. Ok once a view of that protocol has started there.
    /// BAD_OPERATION if a host does not speak it, or is missing: then nothing is done.
    /// </summary>
    /// <param name="IsForced">Even if a host is missing.</param>
    public sealed record Upgrade(bool IsForced) : AdministrationCommand;

    /// <summary>Ok with <see cref="Members"/>: the first view after that one. If none comes within <see cref="WaitMax"/>, the newest.</summary>
    /// <param name="After">0: the newest, at once.</param>
    public sealed record GetMembers(long After) : AdministrationCommand
    {
        public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);
    }

    /// <summary>Ok with <see cref="ReplicasCompared"/>, or NOT_EXIST. Likewise.</summary>
    public sealed record CompareReplicas(IncarnationId Incarnation) : AdministrationCommand;

    /// <summary>Ok with <see cref="CheckpointList"/>: every checkpoint this host knows, by name.</summary>
    public sealed record ListCheckpoints : AdministrationCommand;

    /// <summary>Ok with an empty <see cref="CheckpointList"/>. The command line of 0.10 asks it, and ignores the answer.</summary>
    public sealed record ListVersion3Checkpoints : AdministrationCommand;

    /// <summary>Ok with <see cref="CheckpointDetail"/>, or NOT_EXIST.</summary>
    public sealed record ShowCheckpoint(CheckpointName Name) : AdministrationCommand;

    /// <summary>
    /// Orderers move away and the named node leaves. Ok when it has left; NOT_EXIST when no node has that name; BAD_OPERATION when it has the last replica of a
    /// checkpoint: then nothing is done.
    /// </summary>
    /// <param name="IsForced">It leaves even with the last replica.</param>
    public sealed record Drain(string NodeName, bool IsForced = false) : AdministrationCommand;

    /// <summary>
    /// An operator knows that these hosts are dead, which nobody else can tell from hosts that cannot be reached. The present view counts them as dead from now on.
    /// BAD_OPERATION when one of them is heard, NOT_EXIST when one is in no view that matters: then nothing is done.
    /// </summary>
    public sealed record DeclareDead(IReadOnlyList<HostId> Hosts) : AdministrationCommand;

    /// <summary>Fault injection; BAD_OPERATION unless <c>checkpoint.faults.enabled</c>.</summary>
    public sealed record InjectFault(string Fault, string Argument) : AdministrationCommand;

    // ---- results ----
    public closed record Result;

    /// <summary>What the command line asks for.</summary>
    public closed record Report : Result;

    public sealed record Opened(ulong Handle, IncarnationId Incarnation, CreationAttributes Attributes) : Result;

    public sealed record Status(CheckpointDescriptor Descriptor) : Result;

    public sealed record SectionCreated(SectionId Id) : Result;

    /// <param name="Position">The sequence of the update; 0 if nothing was ordered.</param>
    /// <param name="Id">After a create, as in <see cref="SectionCreated"/>.</param>
    internal sealed record Committed(long Position, SectionId Id) : Result;

    /// <param name="Position">
    /// Of the last <see cref="Changed"/> or <see cref="Gap"/> that the session has sent or owes for the handle, or else of its
    /// <see cref="Tracked"/>. A client that has got so far knows of every update that was committed before it asked.
    /// </param>
    internal sealed record CatchUpTo(long Position, bool IsUnlinked) : Result;

    /// <summary>One buffer an element, all of one sequence.</summary>
    public sealed record Data(IReadOnlyList<ReadOnlyMemory<byte>> Buffers) : Result;

    public sealed record IterationOpened(ulong Iteration) : Result;

    public sealed record Sections(IReadOnlyList<SectionDescriptor> Descriptors) : Result;

    /// <param name="Position">What comes after it is told by <see cref="Changed"/>.</param>
    /// <param name="Missed">Up to there, each section once, in no order. Null: this host cannot tell.</param>
    public sealed record Tracked(long Position, IReadOnlyList<MissedChange>? Missed) : Result;

    /// <param name="IsAsker">The session that asks is the owner.</param>
    /// <param name="Lease">
    /// Nanoseconds from the question on in which nobody else can become the owner while the session lives: what is left of the host's lease.
    /// </param>
    public sealed record SectionOwned(SectionOwner Owner, bool IsAsker, long Lease) : Result;

    /// <param name="Journal">Which one.</param>
    /// <param name="JournalAway">
    /// This host cannot reach it: create, unlink, first open, last close and changes of view wait; reads and updates go on.
    /// </param>
    public sealed record NodeStatus(
        string NodeName,
        HostId Host,
        long ViewNumber,
        bool Serving,
        string Journal,
        bool JournalAway,
        IReadOnlyList<NodeRow> Nodes,
        IReadOnlyList<SessionRow> Sessions,
        int Checkpoints,
        long BytesUsed,
        long BytesMax) : Report;

    public sealed record NodeLimits(IReadOnlyList<LimitRow> Rows) : Report;

    /// <param name="Key">Of the configuration.</param>
    /// <param name="Configured">What it says, or the default.</param>
    /// <param name="Effective">Lower where a default was more than the process may have.</param>
    /// <param name="Bound">Which limit of the process it was compared with, and its value.</param>
    public sealed record LimitRow(string Key, long Configured, long Effective, string Bound)
    {
        internal const string CheckpointsMax = "checkpoint.replication.checkpoints-max";
    }

    /// <summary>How far the wall clocks of the other hosts of the view are from that of the host that answers; those that it has not compared yet are not there.</summary>
    public sealed record NodeClocks(IReadOnlyList<ClockRow> Rows) : Report;

    /// <param name="Offset">Nanoseconds: its wall clock minus that of the host that answers.</param>
    /// <param name="Error">Nanoseconds by which that may be wrong, either way.</param>
    public sealed record ClockRow(HostId Host, long Offset, long Error);

    /// <summary>What the host that answers knows of its links to each other host of the cluster.</summary>
    public sealed record NodeLinks(IReadOnlyList<LinkRow> Rows) : Report;

    /// <param name="Rows">Each link of the view whose delay the host knows.</param>
    public sealed record NodeDelays(IReadOnlyList<LinkDelay> Rows) : Report;

    /// <param name="Delay">In nanoseconds: the larger of what its two ends have measured.</param>
    public sealed record LinkDelay(HostId One, HostId Other, long Delay)
    {
        public bool Has(HostId host) => One == host || Other == host;
    }

    /// <param name="Control">The connections for small messages.</param>
    /// <param name="Bulk">Those for parcels of large ones; each is made for the first of them.</param>
    /// <param name="BytesSent">In frames, since the host that answers first spoke with this run of the other one.</param>
    /// <param name="BytesReceived">Likewise.</param>
    /// <param name="RoundTrip">Nanoseconds from a heartbeat to its answer, both agents' work included: median of the last eight. Null: none was answered.</param>
    public sealed record LinkRow(HostId Host, LinkEnds Control, LinkEnds Bulk, long BytesSent, long BytesReceived, long? RoundTrip, HeartbeatGaps Gaps);

    /// <summary>Each host connects to what it sends to: which of the two connections are open.</summary>
    [Flags]
    public enum LinkEnds : byte
    {
        None = 0,

        /// <summary>On which the host that answers sends.</summary>
        Out = 1,

        /// <summary>On which the other one sends.</summary>
        In = 2,
    }

    /// <summary>
    /// Nanoseconds between two heartbeats from another host, by the monotonic clock, when the machine took them: since the host that answers first heard that
    /// run. Percentiles to 1 part in 32.
    /// </summary>
    public sealed record HeartbeatGaps(long Count, long P50, long P99, long P999, long Max);

    /// <summary>Hosts that the one that answers has had in its cluster, and that do not answer it or are gone. Who is missing longest comes first.</summary>
    public sealed record NodeMissing(IReadOnlyList<MissingRow> Rows) : Report;

    /// <param name="Since">Nanoseconds since 1970 UTC, when the host that answers noticed it.</param>
    /// <param name="HasLeft">By itself, as it was told to.</param>
    public sealed record MissingRow(string NodeName, HostId Host, long Since, bool HasLeft);

    /// <param name="Last">The newest loss that the journal had on record when the answering host started, or that its start found; null: there was none.</param>
    public sealed record NodeLoss(Loss? Last) : Report;

    /// <param name="Directory">Empty on a host without a store.</param>
    /// <param name="Level">Of the checkpoint that was asked for.</param>
    public sealed record NodeStore(string Directory, StoreFigures? Figures, SaveLevel Level) : Report;

    /// <param name="Checkpoints">Of which the store has a copy.</param>
    /// <param name="Bytes">Of its files.</param>
    /// <param name="Lag">Nanoseconds: the age of the oldest change that is not on disk.</param>
    /// <param name="Missing">Stores that a restore waits for.</param>
    public sealed record StoreFigures(int Checkpoints, long Bytes, long Lag, bool IsFailing, int Missing);

    /// <summary>What the answering host cannot put right by itself; empty when all is well.</summary>
    public sealed record NodeAlarms(IReadOnlyList<Alarm> Rows) : Report;

    /// <summary>The release and readiness of each host of the view.</summary>
    /// <param name="Protocol">The cluster's; 0 while the answering host knows no view.</param>
    public sealed record NodeHosts(int Protocol, IReadOnlyList<HostReport> Rows) : Report
    {
        /// <summary>The protocol to which an unforced upgrade can raise the cluster now; <see cref="Protocol"/> if it cannot.</summary>
        /// <remarks>A host raises only to its own newest protocol, so all must have the same.</remarks>
        public int PossibleProtocol(int missingHosts) =>
            missingHosts == 0 && Rows.Select(row => row.Release?.NewestProtocol).Distinct().ToList() is [{ } newest] ? newest : Protocol;
    }

    /// <summary>The relays that are connected to the answering host.</summary>
    /// <param name="Through">The relay that carries the asking session, if any.</param>
    public sealed record NodeRelays(string? Through, IReadOnlyList<RelayRow> Rows) : Report;

    /// <param name="Clients">Its sessions on the answering host.</param>
    public sealed record RelayRow(string Name, string Address, int Clients);

    /// <summary>The Redis users of the answering host, and those of their databases that exist.</summary>
    public sealed record NodeRedis(IReadOnlyList<RedisUserRow> Users, IReadOnlyList<RedisDatabaseRow> Databases) : Report;

    /// <summary>One user on the answering host. Its counts and times are those since the host started.</summary>
    /// <param name="BufferedBytes">Of its unfinished requests and unread replies.</param>
    /// <param name="Median">Nanoseconds within which half of its commands were answered, rounded up.</param>
    /// <param name="P99">The same for 99% of them.</param>
    public sealed record RedisUserRow(string Name, int Connections, long BufferedBytes, long Commands, long Median, long P99);

    /// <param name="Number">By which the user selects it.</param>
    /// <param name="MaxBytes">0 if it has no limit.</param>
    /// <param name="Evicted">Keys that the answering host has evicted.</param>
    public sealed record RedisDatabaseRow(
        string User, int Number, string Name, ContentUsage Usage, long MaxBytes, bool IsCache, long Evicted);

    /// <summary>The errors that the answering host has given since its start, and that Redis would not have given.</summary>
    public sealed record RedisRefusals(IReadOnlyList<RedisRefusalRow> Rows) : Report;

    /// <param name="Command">In lower case; a subcommand follows a bar.</param>
    /// <param name="LastTime">Nanoseconds since 1970 UTC.</param>
    public sealed record RedisRefusalRow(string User, string Command, long Count, long LastTime, string LastReason);

    /// <summary>The hosts and member relays after one change, by rising id.</summary>
    /// <param name="Self">The id of the asker's relay, or else of the host that answers. A relay is not listed while it was out.</param>
    public sealed record Members(long View, uint Self, IReadOnlyList<MemberRow> Rows) : Report;

    /// <param name="Id">The same for each run of a host at one address and port, or of a relay with one name; neither 0 nor above 2^31.</param>
    /// <param name="Address">IPv4 with dots, or IPv6 in eight groups; empty if its name does not resolve.</param>
    /// <param name="BootTime">Of its machine, in nanoseconds since 1970 UTC.</param>
    /// <param name="Since">The view in which this run joined.</param>
    public sealed record MemberRow(uint Id, string NodeName, string Address, long BootTime, long Since);

    /// <summary>The content of all full replicas as of one update.</summary>
    public sealed record ReplicasCompared(long Position, IReadOnlyList<ComparedReplica> Replicas) : Report
    {
        /// <summary>A quarantined replica has no content that could differ.</summary>
        public bool Differ => Replicas.Select(replica => replica.Digest).OfType<string>().Distinct().Skip(1).Any();
    }

    /// <param name="Digest">SHA-256 of all sections, in hexadecimal digits; null if the replica is quarantined.</param>
    public sealed record ComparedReplica(string NodeName, int Sections, long Bytes, string? Digest);

    /// <summary>Checkpoints that ended because no running host had a replica.</summary>
    /// <param name="FoundAt">When a starting host found it, in nanoseconds since 1970 UTC.</param>
    /// <param name="Names">A few of them.</param>
    public sealed record Loss(long FoundAt, int Count, IReadOnlyList<CheckpointName> Names);

    /// <summary>The last changes of view that left out a host, as the host that answers saw them, the oldest first.</summary>
    public sealed record Takeovers(IReadOnlyList<TakeoverRow> Rows) : Report;

    /// <summary>All but <paramref name="At"/> are nanoseconds after it.</summary>
    /// <param name="View">Its number.</param>
    /// <param name="Without">The host that it left out; of several the one that was silent longest.</param>
    /// <param name="At">When the last word of that host came, in nanoseconds since 1970 UTC.</param>
    /// <param name="Found">It counted as gone here.</param>
    /// <param name="Decided">The view without it was there.</param>
    /// <param name="Leased">Nobody could have a lease of the view before. Null: another host watched over that.</param>
    /// <param name="Served">The view served: each checkpoint had its orderer again.</param>
    /// <param name="Written">The first write of a client of this host ended. Null: none has yet.</param>
    /// <param name="Opened">The first open by name of a client of this host ended. Null: none has yet.</param>
    public sealed record TakeoverRow(
        long View, HostId Without, long At, long Found, long Decided, long? Leased, long Served, long? Written = null, long? Opened = null);

    /// <summary>Counters that only rise while a host lives: who asks twice knows what happened between.</summary>
    /// <param name="Bounds">The largest duration of each bucket of a call but the last, in nanoseconds.</param>
    /// <param name="Calls">Of the clients of the host that answers.</param>
    /// <param name="Updates">Of the whole cluster.</param>
    public sealed record Activity(IReadOnlyList<long> Bounds, IReadOnlyList<CallRow> Calls, IReadOnlyList<UpdateRow> Updates) : Report;

    /// <param name="Call">What was called, like <c>Read</c>.</param>
    /// <param name="Counts">How many took how long: one for each of the bounds, and one for what took longer.</param>
    public sealed record CallRow(string Call, AisStatus Code, IReadOnlyList<long> Counts);

    /// <param name="Position">The sequence of the last update of that checkpoint.</param>
    public sealed record UpdateRow(IncarnationId Incarnation, long Position);

    /// <param name="Reachability">"reachable", "unreachable" or "left-out".</param>
    public sealed record NodeRow(string NodeName, HostId Host, string MemberStatus, string Reachability, bool InView, int Orders);

    public sealed record SessionRow(SessionId Session, string ClientName, int Handles);

    public sealed record CheckpointList(IReadOnlyList<CheckpointRow> Rows) : Report;

    /// <param name="Orderer">The <c>node-name</c> of the host that orders its updates.</param>
    /// <param name="SetAside">The answering host could not apply an update: it has no content of it any more.</param>
    public sealed record CheckpointRow(
        CheckpointName Name,
        IncarnationId Incarnation,
        bool Unlinked,
        CreationFlags Flags,
        int Sections,
        long UsedSize,
        string Orderer,
        bool SetAside);

    /// <summary>The attributes of the AIS information model's class SaCkptCheckpoint (ais-ckpt 2.12).</summary>
    /// <param name="SetAside">As in <see cref="CheckpointRow"/>.</param>
    public sealed record CheckpointDetail(
        CheckpointName Name,
        IncarnationId Incarnation,
        long CreationTimestamp,
        CreationAttributes Attributes,
        long RetentionDuration,
        long UsedSize,
        int NumOpeners,
        int NumReaders,
        int NumWriters,
        int NumReplicas,
        int NumSections,
        int NumCorruptSections,
        long Position,
        string Orderer,
        bool SetAside,
        IReadOnlyList<ReplicaRow> Replicas) : Report;

    /// <summary>Class SaCkptReplica.</summary>
    public sealed record ReplicaRow(string NodeName, bool IsActive, bool IsFull);
}

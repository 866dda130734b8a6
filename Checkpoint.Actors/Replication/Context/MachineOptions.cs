using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Times and limits of a <see cref="HostMachine"/>. Times are nanoseconds. What must be equal on all hosts says so. What an operator may
/// choose is required and has its default in checkpoint.reference.conf; the rest are constants of the design, which tests may change.
/// </summary>
public sealed record MachineOptions
{
    private const long Millisecond = AisTime.NanosecondsPerMillisecond;

    /// <summary>The longest time between two ticks while the host runs well. Marks, retries and deadlines have this grain.</summary>
    public required long TickInterval { get; init; }

    /// <summary>Between two heartbeats to each host. A third of <see cref="Detection"/> or less.</summary>
    public required long Heartbeat { get; init; }

    /// <summary>Without a heartbeat for so long a host counts as unheard, and a view without it may be proposed.</summary>
    public required long Detection { get; init; }

    /// <summary>Bytes of section data and logs that this host holds.</summary>
    public required long BytesMax { get; init; }

    /// <summary>Incarnations that this host holds.</summary>
    public required int IncarnationsMax { get; init; }

    /// <summary>An append or read without any answer for so long is given up, and the rows are read again. At least what a look at the journal may take.</summary>
    public required long JournalPatience { get; init; }

    /// <summary>
    /// A host that a view brought in is not left out for its silence so long, until it has said that its start is over: it compiles its code meanwhile, and on
    /// a busy machine was seen to say nothing for seconds. While a client waits for it, it gets only twice the detection time.
    /// </summary>
    public long ArrivalPatience { get; init; } = 10_000 * Millisecond;

    public HealthOptions Health { get; init; } = HealthOptions.Off;

    /// <summary>After a closed socket a host counts as heard for so long at most: time for the kernel's word, or for a heartbeat over a new socket.</summary>
    public long SuspectPatience { get; init; } = 100 * Millisecond;

    /// <summary>
    /// From the wish to leave out a host that may live to the look at who is still heard. Connections that end within this time of each other count as ended
    /// together, and a port that refuses for less costs nothing.
    /// </summary>
    public long LeaveOutPatience { get; init; } = 35 * Millisecond;

    /// <summary>A host that gossip finds unreachable for so long may be evicted, even though its heartbeats arrive.</summary>
    public long UnreachablePatience { get; init; } = 20_000 * Millisecond;

    /// <summary>How long an answered heartbeat lets its sender serve, counted from its sending. Equal on all hosts.</summary>
    public required long Lease { get; init; }

    /// <summary>What a new view waits beyond <see cref="Lease"/>, in percent: the drift that clocks may have against each other. Equal on all hosts.</summary>
    public int LeaseMarginPercent { get; init; } = 10;

    /// <summary>After so long by this host's clock, a lease that another host can renew no more is over.</summary>
    public long LeaseWithMargin => Lease * (100 + LeaseMarginPercent) / 100;

    /// <summary>How long "everything is stable up to here" may wait for an update to travel with.</summary>
    public long MarkDelay { get; init; } = 5 * Millisecond;

    /// <summary>The host of rank n in the coming view waits n times this before it proposes, so that not all write the same row.</summary>
    public long ProposeStagger { get; init; } = 60 * Millisecond;

    /// <summary>A host that is no member yet waits so long before it proposes a view of itself: another one that starts as well may do it.</summary>
    public long FoundPatience { get; init; } = 300 * Millisecond;

    /// <summary>Between two attempts at the journal.</summary>
    public long JournalRetry { get; init; } = 300 * Millisecond;

    /// <summary>A host that wants to join a view hears its hosts when one of them has said anything in this time.</summary>
    public long HeardLately { get; init; } = 3_000 * Millisecond;

    /// <summary>From the last use of the journal to a look whether it is still there; as old is at most what an operator is told of it.</summary>
    public long JournalLook { get; init; } = 10_000 * Millisecond;

    /// <summary>
    /// After the journal was away, one of two hosts waits so long before it evicts the other. For a journal that can lose rows: longer than
    /// <see cref="JournalLook"/>, so that the other one can repair it first.
    /// </summary>
    public long JournalSettling { get; init; }

    /// <summary>The entities' journal is the <see cref="JournalCheckpoint"/>. Equal on all hosts.</summary>
    public bool HoldsJournal { get; init; }

    /// <summary>Between two sendings of what a host has not confirmed; grows with the bytes on their way, and doubles up to <see cref="ResendMax"/>.</summary>
    public long Resend { get; init; } = 150 * Millisecond;

    public long ResendMax { get; init; } = 5_000 * Millisecond;

    /// <summary>Added to <see cref="Resend"/> for each byte on its way: 10 MB/s.</summary>
    public long ResendPerByte { get; init; } = 100;

    /// <summary>A command that cannot be served (no lease, no START, hand-over) waits at most so long, and at most until its deadline, before TRY_AGAIN.</summary>
    public long ParkedMax { get; init; } = 3_000 * Millisecond;

    /// <summary>Commands that may wait at a time; one more is TRY_AGAIN at once.</summary>
    public int ParkedCountMax { get; init; } = 20_000;

    /// <summary>A host that could not serve for so long answers UNAVAILABLE instead of TRY_AGAIN.</summary>
    public long UnavailableAfter { get; init; } = 30_000 * Millisecond;

    /// <summary>The longest time that a change may be on its way to the orderer's host: bounds what that host must remember.</summary>
    public long ChangeTimeMax { get; init; } = 60_000 * Millisecond;

    /// <summary>
    /// How long a deletion is remembered. By then every host of the view has confirmed it or is in the view no longer, and nothing that was
    /// sent before it is still on its way: far above <see cref="ChangeTimeMax"/> and <see cref="Detection"/>.
    /// </summary>
    public long TombstoneTime { get; init; } = 300_000 * Millisecond;

    /// <summary>A table's changes gather for so long before the section map gets a snapshot. Meanwhile a section is overwritten in place.</summary>
    public long MapInterval { get; init; } = 250 * Millisecond;

    /// <summary>Of the checkpoints that are created on this host.</summary>
    public SaveLevels Levels { get; init; } = SaveLevels.None;

    /// <summary>Between two commits of the store that no caller waits for.</summary>
    public long SaveInterval { get; init; } = 500 * Millisecond;

    /// <summary>After so long without a change, a checkpoint's change rows are merged into its parts, so that deleted content leaves the disk.</summary>
    public long StoreIdle { get; init; } = 60_000 * Millisecond;

    /// <summary>A store that is further behind raises an alarm, even if no commit has failed.</summary>
    public long SaveLagMax { get; init; } = 10_000 * Millisecond;

    /// <summary>How long commits wait for an append to the redo log. It is less than the usual timeouts of clients.</summary>
    public long RedoPatience { get; init; } = 3_000 * Millisecond;

    /// <summary>Between two looks for expired sections.</summary>
    public long ExpiryInterval { get; init; } = 50 * Millisecond;

    /// <summary>A newcomer that is further behind does not count yet: synchronous updates would wait for it.</summary>
    public long NewcomerLagMax { get; init; } = 250 * Millisecond;

    /// <summary>Messages with updates on their way to one host for one incarnation before later updates gather.</summary>
    public int RoundsMax { get; init; } = 2;

    /// <summary>In a stream of asynchronous updates one message leaves for each host in this time; the updates in between gather (<see cref="Gathering"/>).</summary>
    public long GatherInterval { get; init; } = Millisecond / 2;

    /// <summary>So many asynchronous updates in a row are a burst and no stream yet: each leaves at once.</summary>
    public int GatherAfter { get; init; } = 16;

    /// <summary>Bytes of entries in one message, unless one entry alone is larger.</summary>
    public long RoundBytesMax { get; init; } = 1024 * 1024;

    /// <summary>Entries of one incarnation that may be ordered and not yet stable; above it changes are TRY_AGAIN.</summary>
    public int LogEntriesMax { get; init; } = 8_192;

    /// <summary>Bytes of one incarnation that may be ordered and not yet stable. At least one update is always allowed.</summary>
    public long LogBytesMax { get; init; } = MemoryReserve.BytesMax;

    /// <summary>Bytes of one incarnation's updates that a host keeps during a state transfer. Further changes wait.</summary>
    public long BacklogBytesMax { get; init; } = long.MaxValue;

    /// <summary>
    /// What is more work than this is cut into slices (<see cref="Content.ContentWork"/>: a byte copied, 4,096 for an element): a vector of more than 128
    /// elements, more than 512 KiB of data. Measured with twice this (2 shared cores): 256 elements p99 0.7 ms of the
    /// thread and worst 1.5, so not more.
    /// </summary>
    public long StepWorkMax { get; init; } = 512 * 1024;

    /// <summary>
    /// One slice: 64 elements (measured p50 0.03 ms of the thread, p99 0.1, worst 0.7; 262,144 elements 2.4) or 256 KiB into new pages (p50 0.05, p99 0.5,
    /// worst 1.0; with 512 KiB 1.4); a collection of the heap may fall into any. Each costs a message in the agent's mailbox, so not less.
    /// </summary>
    public long SliceWork { get; init; } = 256 * 1024;

    /// <summary>
    /// Calls and small updates that one step goes on with, when many may at once, and sections that one expiry update deletes: as many as a slice has
    /// elements.
    /// </summary>
    public int BatchMax => Saturating.ToInt32(Math.Max(1, SliceWork / Content.ContentWork.PerElement));

    /// <summary>Pieces on their way to a newcomer for one incarnation.</summary>
    public int FillWindow { get; init; } = 8;

    /// <summary>Incarnations that one orderer's host fills at a time for one newcomer.</summary>
    public int FillsMax { get; init; } = 4;

    /// <summary>So many small incarnations count as one for <see cref="FillsMax"/>.</summary>
    public int SmallFillsPerFill { get; init; } = 64;

    /// <summary>Incarnations whose primary a draining host hands over at a time.</summary>
    public int HandOversMax { get; init; } = 256;

    /// <summary>A replica that nobody has used for so long becomes idle.</summary>
    public long IdleAfter { get; init; } = 1_000 * Millisecond;

    /// <summary>This host stays out of the others' views until <see cref="MachineInput.ShardStarted"/>.</summary>
    public bool AwaitsShard { get; init; }

    /// <summary>Earlier runs that are known to have stopped.</summary>
    public IReadOnlyList<HostId> Predecessors { get; init; } = [];

    /// <summary>The protocol of a cluster that this host founds.</summary>
    public int FirstProtocol { get; init; } = HostProtocol.Version;

    /// <summary>
    /// This host joins no view of an older protocol. Its newest one is always <see cref="HostProtocol.Version"/>, so a test of an upgrade
    /// lowers this.
    /// </summary>
    internal int OldestProtocol { get; init; } = HostProtocol.Oldest;

    /// <summary>Trackers of one incarnation on this host.</summary>
    public int TrackersMax { get; init; } = 10_000;

    /// <summary>Null but in tests: called wherever one checkpoint's content is worked on.</summary>
    public ContentFault? ContentFault { get; init; }
}

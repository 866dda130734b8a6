using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The commands between a mirror, the hosts and the command line.</summary>
internal static class MirrorProtocol
{
    /// <summary>What a mirror's welcome has in place of a host.</summary>
    public static readonly HostId NoHost = new("mirror", 0);

    public closed record MirrorCommand : AdministrationCommand;

    public closed record MirrorResult : Report;

    /// <summary>Asks a host to be the sender. Ok with <see cref="JoinAccepted"/>; EXIST if the mirror has the copy of another cluster.</summary>
    /// <param name="Store">The id of the mirror's store, which tells a returning mirror from a second one.</param>
    /// <param name="Cluster">Empty before the first saved round.</param>
    /// <param name="Protocol">The newest host protocol that the mirror speaks.</param>
    /// <param name="ReachedAs">The name by which the mirror reaches the host. Akka delivers only to an actor system's own name.</param>
    /// <param name="Digests">Of each bucket that the mirror has.</param>
    public sealed record JoinMirror(
        string Name, Guid Store, Guid Cluster, int Protocol, long MemoryMax, string ReachedAs, IReadOnlyList<ulong> Digests) : MirrorCommand;

    /// <param name="Address">Of the sender's actor system for this join.</param>
    public sealed record JoinAccepted(string Address) : MirrorResult;

    /// <summary>Ok with <see cref="NodeMirrors"/> from a host, and with <see cref="MirrorStatus"/> from a mirror.</summary>
    public sealed record GetMirrors : MirrorCommand;

    /// <param name="Now">The host's wall clock, in nanoseconds since 1970 UTC.</param>
    /// <param name="NotMirrored">The number of checkpoints with the level memory.</param>
    public sealed record NodeMirrors(Guid Cluster, long Now, int NotMirrored, IReadOnlyList<MirrorReport> Rows) : MirrorResult;

    /// <param name="Cluster">Empty before the first saved round.</param>
    /// <param name="RoundTime">When the saved round began, by its sender's wall clock; 0 if that is not known.</param>
    /// <param name="Bytes">The memory that a host needs for the saved round.</param>
    /// <param name="PromotedAt">When the promotion began, by the mirror's wall clock; 0 if none has.</param>
    /// <param name="KeptFiles">The exports of checkpoints that the cluster has lost or restored.</param>
    public sealed record MirrorStatus(
        MirrorReport Report, Guid Cluster, long RoundTime, int Checkpoints, long Bytes, long PromotedAt, IReadOnlyList<string> KeptFiles)
        : MirrorResult;

    /// <summary>
    /// Ok with <see cref="PromotionPrepared"/> once every acknowledged write of a mirrored checkpoint is committed; BUSY if a program has
    /// one open. A mirror passes it on to a host.
    /// </summary>
    public sealed record PreparePromotion : MirrorCommand
    {
        /// <summary>Only these checkpoints count; null for all.</summary>
        public IReadOnlyList<NamePattern>? Names { get; init; }
    }

    /// <summary>
    /// Asks a mirror for the last <see cref="PromotionPrepared"/> before its promotion began. NOT_EXIST if that was forced, or the mirror
    /// has restarted since.
    /// </summary>
    public sealed record GetPreparation : MirrorCommand;

    /// <param name="WrittenAt">When a program last wrote a mirrored checkpoint. It is comparable only between answers of one host.</param>
    /// <param name="NotMirrored">The number of checkpoints with the level memory.</param>
    public sealed record PromotionPrepared(HostId Host, long WrittenAt, int NotMirrored) : MirrorResult;

    /// <summary>Makes a mirror record on disk that its promotion has ended.</summary>
    public sealed record EndPromotion : MirrorCommand;

    /// <summary>What a promotion moves, and to which cluster.</summary>
    /// <param name="Names">Null for all checkpoints.</param>
    public sealed record Move(Guid Target, IReadOnlyList<NamePattern>? Names)
    {
        public IReadOnlyList<NamePattern> Patterns => Names ?? [NamePattern.All];
    }

    /// <summary>Has a mirror record the move at the first site. NOT_SUPPORTED if that site lacks the protocol.</summary>
    public sealed record RecordMove(Move Move) : MirrorCommand;

    /// <summary>Takes back what this session's <see cref="RecordMove"/> has recorded, unless the promotion has begun.</summary>
    public sealed record UndoMove : MirrorCommand;

    /// <summary>Makes a mirror record on disk that its promotion has begun. Ok with <see cref="MirrorStatus"/>.</summary>
    /// <param name="Importers">The sessions that will write the copy to the target.</param>
    public sealed record BeginPromotion(Move Move, IReadOnlyList<SessionId> Importers) : MirrorCommand;

    /// <summary>Ok with <see cref="KnownImporters"/>.</summary>
    public sealed record GetImporters : MirrorCommand;

    /// <param name="Sessions">Those of each <see cref="BeginPromotion"/> since the mirror started.</param>
    public sealed record KnownImporters(IReadOnlyList<SessionId> Sessions) : MirrorResult;

    /// <summary>Ok with <see cref="CheckpointWrites"/> from a host.</summary>
    public sealed record GetWrites(CheckpointName Name) : MirrorCommand;

    public sealed record CheckpointWrites(WriteHistory History) : MirrorResult;

    /// <summary>Asks a host which of these it has seen unlinked or deleted. Ok with <see cref="KnownDeletions"/>.</summary>
    public sealed record FindDeletions(IReadOnlyList<IncarnationId> Checkpoints) : MirrorCommand;

    public sealed record KnownDeletions(IReadOnlyList<IncarnationId> Checkpoints) : MirrorResult;
}

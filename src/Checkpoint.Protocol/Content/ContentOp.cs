namespace Checkpoint.Protocol;

/// <summary>
/// One change of a checkpoint's content, as a caller asks for it and as the replicas apply it. All buffers are immutable once
/// handed over. One op is one update: all of it is applied or nothing (ais-ckpt 2.3).
/// </summary>
public closed record ContentOp
{
    /// <summary>Bytes of caller data, for credits and quotas.</summary>
    public abstract long DataBytes { get; }

    /// <summary>saCkptSectionCreate. The orderer replaces the empty id by a generated one before it orders the op.</summary>
    /// <param name="ExpirationTime">Nanoseconds since 1970 UTC; <see cref="AisTime.End"/> is never.</param>
    public sealed record CreateSection(SectionId Id, long ExpirationTime, ReadOnlyMemory<byte> Data) : ContentOp
    {
        /// <summary>Whose end deletes it; null for an ordinary section. Asked for as <see cref="SectionOwner.Asker"/>: the orderer says who that is.</summary>
        public SectionOwner? Owner { get; init; }

        /// <summary>Only within a <see cref="Transaction"/>.</summary>
        public SectionTag Tag { get; init; }

        /// <inheritdoc/>
        public override long DataBytes => Data.Length;

        /// <summary>As a client asks for a section of its own, which never expires.</summary>
        public static CreateSection Ephemeral(SectionId id, ReadOnlyMemory<byte> data) => new(id, AisTime.End, data) { Owner = SectionOwner.Asker };
    }

    /// <summary>
    /// Changes of different sections in one update, if all conditions hold. Otherwise it ends in FAILED_OPERATION with the index of a
    /// condition. The primary orders only the changes.
    /// </summary>
    /// <param name="Changes">
    /// Each creates, sets, patches or deletes a section, or sets its expiration time. A caller's creation of an ephemeral section is a
    /// <see cref="Set"/> that makes the section ephemeral if it is new.
    /// </param>
    public sealed record Transaction(IReadOnlyList<SectionCondition> Conditions, IReadOnlyList<ContentOp> Changes) : ContentOp
    {
        /// <summary>Of the messages. A transaction with more conditions or changes counts as large.</summary>
        public const int CountMax = 10_240;

        /// <summary>Of the changes.</summary>
        public const int LargeCountMax = ContentOpCodec.ElementsMax;

        /// <summary>A script that deletes jobs names several absent keys for each one that exists.</summary>
        public const int ConditionsMax = 4 * LargeCountMax;

        /// <summary>The number of its conditions or of its changes, whichever is larger.</summary>
        public int Count => Math.Max(Conditions.Count, Changes.Count);

        /// <summary>It ends in BAD_OPERATION if the checkpoint is unlinked.</summary>
        public bool NeedsLink { get; init; }

        /// <summary>If a condition fails, the primary briefly holds other sessions' transactions back, so that a retry succeeds.</summary>
        public bool AsksPriority { get; init; }

        /// <summary>The nanoseconds by which that priority has to last longer, because the retry is slow.</summary>
        public long RetryTime { get; init; }

        /// <summary>Every host passes them on to its Redis subscribers when it applies the update.</summary>
        public IReadOnlyList<ChannelMessage> Messages { get; init; } = [];

        /// <summary>
        /// The changed sections whose changes are no writes for WATCH, such as a step of compaction or the acknowledgement of a stream's
        /// entry, in the order of the changes.
        /// </summary>
        internal IReadOnlyList<SectionId> Bookkeeping { get; init; } = [];

        /// <summary>
        /// The keyspace events of its changes, which only the Redis server reads; null if they follow from the changes. With events, the
        /// deletion of an absent section is ordered too, because it stands for a key that was created and deleted again.
        /// </summary>
        internal byte[]? Events { get; init; }

        /// <summary>After its changes it deletes every section that has an id, however many there are. It has events.</summary>
        internal bool DeletesAll { get; init; }

        internal bool CreatesEphemeral => Changes.Any(static change => change is CreateSection { Owner: not null });

        /// <summary>It only checks its conditions.</summary>
        public bool IsEmpty => Changes.Count == 0 && Messages.Count == 0 && !DeletesAll;

        /// <summary>Of the messages.</summary>
        public long MessageBytes => Messages.Count == 0 ? 0 : Messages.Sum(message => message.Bytes);

        /// <inheritdoc/>
        public override long DataBytes => ChangeBytes + MessageBytes;

        private long ChangeBytes { get; } = Changes.Sum(change => change.DataBytes);
    }

    /// <summary>
    /// Writes ranges of a section that exists, and sets its expiration time. Unlike a <see cref="Write"/>, it keeps the section's tag. Only
    /// within a <see cref="Transaction"/>.
    /// </summary>
    /// <param name="Elements">All have this id.</param>
    public sealed record Patch(SectionId Id, long ExpirationTime, IReadOnlyList<WriteElement> Elements) : ContentOp
    {
        /// <summary>A truncated section has a multiple of this size, and at least twice it, so that hosts only remove whole pages.</summary>
        internal const int TruncationUnitBytes = 16 * 1024;

        /// <summary>The smaller size that the section gets, if any.</summary>
        internal long? TruncatedSize { get; init; }

        /// <inheritdoc/>
        public override long DataBytes { get; } = Elements.Sum(element => (long)element.Data.Length);
    }

    /// <summary>saCkptSectionDelete.</summary>
    public sealed record DeleteSection(SectionId Id) : ContentOp
    {
        /// <inheritdoc/>
        public override long DataBytes => 0;
    }

    /// <summary>Made by the orderer's clock only: deletes these sections if their expiration time is still at or before <see cref="Time"/>.</summary>
    public sealed record ExpireSections(IReadOnlyList<SectionId> Ids, long Time) : ContentOp
    {
        /// <inheritdoc/>
        public override long DataBytes => 0;
    }

    /// <summary>
    /// Deletes ephemeral sections whose owner is no more. A session's host asks for it without ids, and again until nothing is left (NOT_EXIST); the
    /// orderer names the sections. A client asks for it with ids: those of them that it owns (NOT_EXIST: none) are deleted.
    /// </summary>
    /// <param name="Session">The owner; the default when the orderer found that hosts are no more. A client leaves it to its session.</param>
    public sealed record DeleteEphemeral(SessionId Session, IReadOnlyList<SectionId> Ids) : ContentOp
    {
        /// <inheritdoc/>
        public override long DataBytes => 0;
    }

    /// <summary>saCkptSectionExpirationTimeSet.</summary>
    public sealed record SetExpiration(SectionId Id, long ExpirationTime) : ContentOp
    {
        /// <inheritdoc/>
        public override long DataBytes => 0;
    }

    /// <summary>saCkptCheckpointWrite: elements apply in order, later ones win on overlap.</summary>
    public sealed record Write(IReadOnlyList<WriteElement> Elements) : ContentOp
    {
        /// <inheritdoc/>
        public override long DataBytes { get; } = Elements.Sum(element => (long)element.Data.Length);

        /// <summary>Of all ids. Counted once, as the data is: whoever asks works on the vector in slices.</summary>
        public long IdBytes { get; } = Elements.Sum(element => (long)element.Id.Length);

        /// <summary>The elements of a vector all lie in the message that has brought it.</summary>
        internal ReusedBuffer? Buffer { get; } = Elements is [var first, ..] ? ReusedBuffer.Of(first.Data) : null;
    }

    /// <summary>saCkptSectionOverwrite: content and size are replaced; heals a corrupted section.</summary>
    public record Overwrite(SectionId Id, ReadOnlyMemory<byte> Data) : ContentOp
    {
        /// <summary>Only within a <see cref="Transaction"/>.</summary>
        public SectionTag Tag { get; init; }

        /// <inheritdoc/>
        public override long DataBytes => Data.Length;
    }

    /// <summary>
    /// Content and expiration time in one update, whether the section exists or not. The orderer makes a <see cref="CreateSection"/> or a plain
    /// <see cref="Overwrite"/> of it where that says the same, so in a log its section exists, and gets a new expiration time.
    /// </summary>
    /// <param name="ExpirationTime">As in <see cref="CreateSection"/>, or <see cref="Kept"/>.</param>
    public sealed record Set(SectionId Id, ReadOnlyMemory<byte> Data, long ExpirationTime) : Overwrite(Id, Data)
    {
        /// <summary>A section that exists keeps its expiration time; a new one has none.</summary>
        public const long Kept = -1;
    }

    /// <summary>
    /// A change of one section, if no other one has changed it since: <see cref="AisStatus.FailedOperation"/> if one has. The orderer looks when it numbers the
    /// change, and orders only what is inside. For synchronous checkpoints: elsewhere a failover may lose an update, and give its number to another one.
    /// </summary>
    /// <param name="Sequence">Of the update that made the section what the caller has read.</param>
    /// <param name="Change">A <see cref="Set"/>, a <see cref="DeleteSection"/> or a <see cref="SetExpiration"/>.</param>
    public sealed record IfUnchanged(long Sequence, ContentOp Change) : ContentOp
    {
        /// <inheritdoc/>
        public override long DataBytes => Change.DataBytes;
    }

    /// <summary>Fault injection only (<c>faults</c> switch): marks a section corrupted.</summary>
    public sealed record Corrupt(SectionId Id) : ContentOp
    {
        /// <inheritdoc/>
        public override long DataBytes => 0;
    }
}

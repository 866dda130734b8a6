using System.Buffers.Binary;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Actors.Content;

/// <summary>
/// The stable content of one incarnation on one host: what the one order of updates has made so far. Deterministic, without clock
/// or I/O, for one thread; every host that applied the same updates holds the same bytes. It has no object for a section.
/// </summary>
public sealed class SectionTable
{
    /// <summary>A longer vector is applied in slices whatever its ids are.</summary>
    private const int LookedAtMax = 1_024;

    /// <summary>No smaller collection is near its limit.</summary>
    private const long WatchedMinBytes = (long)(RedisKeys.ValueMaxBytes * RedisKeys.WarningRatio);

    /// <summary>Generated ids keep this size while one is free, because a C handle from before a raise has no room for a longer one.</summary>
    private readonly byte _idSizeAtCreation;

    /// <summary>The collections of at least <see cref="WatchedMinBytes"/>.</summary>
    private HashSet<SectionId>? _watched;
    private ExpiryQueue? _expiry;
    private EphemeralSections? _ephemeral;
    private Deletions? _deletions;
    private RecentDeletions? _recentDeletions;
    private long _createdAt;
    private long _filledAt;

    /// <param name="creationTime">Nanoseconds since 1970 UTC: the default section's last update.</param>
    /// <param name="memory">The host's; null for one of its own.</param>
    public SectionTable(CreationAttributes attributes, long creationTime = 0, ContentMemory? memory = null)
        : this(attributes, memory ?? new())
    {
        if (attributes.HasDefaultSection)
            Put(SectionId.Default, null, new(0, AisTime.End, false, creationTime, 0, null), null);
    }

    private SectionTable(CreationAttributes attributes, ContentMemory memory) =>
        (Attributes, Records, _idSizeAtCreation) = (attributes, new(memory), byte.CreateSaturating(attributes.MaxSectionIdSize));

    /// <summary>These have the present limits.</summary>
    public CreationAttributes Attributes { get; internal set; }

    /// <value>Sections; the default one counts.</value>
    public int Count { get; private set; }

    /// <value>Bytes: the sum of the section sizes (ais-ckpt 2.2).</value>
    public long BytesUsed { get; private set; }

    /// <value>Bytes of all section ids.</value>
    public long IdBytes { get; private set; }

    /// <value>Bytes of memory that the content costs this host; what the host's quota counts.</value>
    public long FootprintBytes { get; private set; }

    /// <value>Bytes of memory that go to <see cref="LastDeletions"/>.</value>
    internal long DeletionsBytes => _deletions?.Bytes ?? 0;

    /// <value>The update applied last.</value>
    public long Sequence => Records.Sequence;

    public int CorruptCount { get; private set; }

    /// <value>Sections that have an expiration time.</value>
    public int ExpiringCount { get; private set; }

    /// <value>Nanoseconds since 1970 UTC; <see cref="AisTime.End"/> when nothing expires.</value>
    public long NextExpiration => _expiry?.Next ?? AisTime.End;

    internal RecordHashTable Records { get; }

    internal BookkeepingRanges Bookkeeping => field ??= new();

    /// <summary>The last update that has deleted a Redis stream, or has given its key another type.</summary>
    internal long StreamEndedAt { get; private set; } = -1;

    internal EphemeralSections Ephemeral => _ephemeral ?? EphemeralSections.None;

    /// <summary>The oldest first.</summary>
    internal IEnumerable<MissedChange> LastDeletions => _deletions?.Last ?? [];

    /// <summary>Whether this table can tell every section that was changed or deleted after an update: not from before it was filled, and only so many deletions.</summary>
    internal bool KnowsChangesAfter(long sequence) => sequence >= Math.Max(_filledAt, _deletions?.ForgottenTo ?? 0);

    /// <summary>No later update has created a section.</summary>
    internal long LastCreation => Math.Max(_filledAt, _createdAt);

    /// <summary>No later update has deleted this section.</summary>
    internal long LastDeletionOf(SectionId id) => Math.Max(_filledAt, _recentDeletions?.LastOf(StableHash.Of64(id.Bytes.Span)) ?? 0);

    /// <summary>As <see cref="LastDeletionOf"/>. From now on, the deletions of other sections do not raise the answer.</summary>
    internal long WatchDeletionOf(SectionId id)
    {
        (_recentDeletions ??= new()).Watch(StableHash.Of64(id.Bytes.Span));
        return LastDeletionOf(id);
    }

    /// <summary>What a section adds to <see cref="FootprintBytes"/>.</summary>
    public static long FootprintOf(int idLength, long size) => SectionPages.FootprintOf(idLength, size);

    /// <summary>With an estimate for the changes that are not committed yet, so that a writer sees its last ones counted.</summary>
    public ContentUsage UsageAfter(PendingSections? pending)
    {
        var count = pending?.Count ?? Count;
        var addedData = (pending?.BytesUsed ?? BytesUsed) - BytesUsed;
        var meanOverhead = Count == 0 ? 0 : (FootprintBytes - BytesUsed) / Count;
        return new(count, Math.Min(count, ExpiringCount), FootprintBytes + addedData + ((count - Count) * meanOverhead))
        {
            CollectionBytes = _watched is { Count: > 0 } ? _watched.Max(UsedBytesOf) : 0,
        };
    }

    /// <summary>Null when the section is absent.</summary>
    public SectionOutline? Outline(SectionId id) => Find(id.Bytes.Span) is { Exists: true } section ? section.Outline : null;

    /// <summary>
    /// Starts to load the sections of a transaction into the processor's cache. Most of the time of a lookup goes into waiting for memory,
    /// and these waits overlap.
    /// </summary>
    internal void Prefetch(ContentOp.Transaction transaction)
    {
        if (transaction.Changes.Count is 1 or > LookedAtMax)
            return;
        Span<uint> hashes = stackalloc uint[transaction.Changes.Count];
        for (var index = 0; index < hashes.Length; index++)
            hashes[index] = new RecordKey(SectionOps.IdOf(transaction.Changes[index]).Bytes.Span).Hash;
        Records.Prefetch(hashes);
    }

    /// <summary>Of all sections, in no order. The table must not change meanwhile.</summary>
    public IEnumerable<SectionId> Ids()
    {
        using var lister = new SectionLister(this, SectionsChosen.Any, 0, null);
        lister.Step(long.MaxValue);
        return lister.Ids;
    }

    /// <param name="id">The bytes of an id.</param>
    public Section Find(ReadOnlySpan<byte> id) => new(Records, new(id));

    /// <summary>
    /// May <paramref name="op"/> be ordered after everything in <paramref name="pending"/>? The result is Ok, or the exact refusal with
    /// limit and value; then nothing is to be ordered. What is let through can be applied, on every host, whatever the numbers in it.
    /// </summary>
    /// <param name="random">64 random bits, for a generated id.</param>
    public ContentVerdict Check(ContentOp op, PendingSections pending, Func<ulong> random)
    {
        if (op is ContentOp.Transaction transaction)
        {
            Prefetch(transaction);
            return new TransactionCheck(transaction, Attributes, pending, expiryTime: null).Step(long.MaxValue)!.Value;
        }

        if (op is ContentOp.IfUnchanged conditional)
        {
            // Here a negative sequence is a position of another incarnation, which no section has.
            var condition = new SectionCondition(SectionOps.IdOf(op), conditional.Sequence < 0 ? long.MinValue : conditional.Sequence);
            if (ContentCheck.Condition(condition, Attributes, pending) is { } refused)
                return ContentVerdict.Refused(refused);
            op = conditional.Change;
        }

        if (op is ContentOp.DeleteEphemeral ended)
            return Check(ended, pending);
        if (op is ContentOp.Set set)
            op = BeginCheck(pending).Resolve(set);
        var verdict = BeginCheck(pending).Run(op);
        if (verdict.Concrete is null || op is not ContentOp.CreateSection { Id.IsDefault: true } create)
            return verdict;

        var generated = _idSizeAtCreation == 0 ? null : GeneratedIds.Next(_idSizeAtCreation, pending.Count, Exists, random);
        generated ??= GeneratedIds.Next(Attributes.MaxSectionIdSize, pending.Count, Exists, random);
        if (generated is not { } id)
            return ContentVerdict.Refused(new(
                AisStatus.NoSpace,
                $"every id of {Attributes.MaxSectionIdSize} bytes is in use: {LimitSet.HowToRaise("--max-section-id-size SIZE")}"));

        // Once more with its own id, which takes memory too.
        verdict = BeginCheck(pending).Run(create with { Id = id });
        return verdict.Concrete is null ? verdict : verdict with { Result = verdict.Result with { GeneratedId = id } };

        bool Exists(SectionId candidate) => pending.Outline(candidate) is not null;
    }

    private static ContentVerdict Check(ContentOp.DeleteEphemeral ended, PendingSections pending)
    {
        var ids = ended.Ids.Count == 0
            ? pending.EphemeralOf(ended.Session)
            : [.. ended.Ids.Where(id => pending.Outline(id)?.Owner?.Session == ended.Session).Distinct()];
        return ids.Count == 0
            ? ContentVerdict.Refused(new(AisStatus.NotExist, $"session {ended.Session} owns no such section"))
            : new(ContentResult.Ok, ended with { Ids = ids }, 0);
    }

    /// <summary>For a vector that is checked in slices, during which neither the table nor what is pending changes.</summary>
    internal ContentCheck BeginCheck(PendingSections pending) => new(Attributes, pending);

    /// <summary>Applies one stable update. Never fails for a change that <see cref="Check"/> let through in the same order.</summary>
    /// <param name="sequence">Above <see cref="Sequence"/>; holes are updates that changed no section.</param>
    /// <param name="wallTime">The update's own time in nanoseconds since 1970 UTC: the same on every host.</param>
    /// <returns>What trackers are told, in the order of the vector.</returns>
    /// <exception cref="BrokenOrderException">The update cannot follow the ones before it.</exception>
    /// <exception cref="Exception">Any other: the table is half changed, and must not be used any more.</exception>
    public IReadOnlyList<SectionChange> Apply(ContentOp op, long sequence, long wallTime)
    {
        var update = Begin(op, sequence, wallTime);
        update.Step(long.MaxValue);
        return update.Changes;
    }

    /// <summary>What applying a change costs (<see cref="ContentWork"/>), including the pages that it removes.</summary>
    internal long WorkOf(ContentOp op)
    {
        switch (op)
        {
            case ContentOp.Transaction { Changes.Count: > LookedAtMax } or ContentOp.Transaction { DeletesAll: true }:
                return ContentWork.Of(op);
            case ContentOp.Transaction transaction:
                Prefetch(transaction);
                return transaction.Changes.Sum(WorkOf);
            case ContentOp.Patch { TruncatedSize: { } size } truncating:
                var removed = Math.Max(0, (Outline(truncating.Id)?.Size ?? 0) - size);
                return WorkOf(truncating with { TruncatedSize = null }) + (TablePart.SlackDivisor * removed);
            case ContentOp.Patch patch:
                return ContentWork.Of(patch) + WorkOf(new ContentOp.Write(patch.Elements));
            case ContentOp.Write when Attributes.MaxSectionIdSize < ContentWork.IdBytesPerElement:
                return ContentWork.Of(op);
            case ContentOp.Write write:
                return ContentWork.Of(op) + write.Elements.Take(LookedAtMax).Sum(element => IdWorkOf(element.Id, element.Data.Length));
            case ContentOp.ExpireSections or ContentOp.DeleteEphemeral:
                return ContentWork.Of(op) + SectionOps.IdsOf(op).Take(LookedAtMax).Sum(id => RemovalWorkOf(op, id));
            default:
                return ContentWork.Of(op) + RemovalWorkOf(op, SectionOps.IdOf(op));
        }
    }

    private static long IdWorkOf(SectionId id, long bytes) => ContentWork.OfId(id) * (1 + SectionPages.CountOf(bytes));

    private long RemovalWorkOf(ContentOp op, SectionId id)
    {
        var paged = op is ContentOp.CreateSection || Attributes.MaxSectionSize <= ContentLimits.PageSizeBytes ? 0 : SectionPages.CountOf(Outline(id)?.Size ?? 0);
        var removed = Math.Max(0, ((long)paged * ContentLimits.PageSizeBytes) - op.DataBytes);
        return removed + IdWorkOf(id, removed + op.DataBytes);
    }

    /// <summary>As <see cref="Apply"/>, in slices; until it is done no other update is applied.</summary>
    internal TableUpdate Begin(ContentOp op, long sequence, long wallTime) => new(this, op, sequence, wallTime);

    /// <summary>An update that changes no section (retention, hand-over, ...) has been applied elsewhere.</summary>
    public void Advance(long sequence)
    {
        if (sequence <= Sequence)
            throw new BrokenOrderException($"Update {sequence} comes after update {Sequence}.");
        Records.Sequence = sequence;
    }

    /// <summary>A restored table goes on from a later sequence. It cannot tell what changed before that.</summary>
    internal void ContinueAt(long sequence)
    {
        Advance(sequence);
        _filledAt = sequence;
    }

    /// <summary>At most <paramref name="max"/> sections whose time has come. They stay until an ordered update expires them.</summary>
    public IReadOnlyList<SectionId> DueAt(long wallTime, int max) => _expiry?.DueAt(wallTime, max) ?? [];

    /// <summary>A consistent state, to be read while updates go on. Not during an update in slices.</summary>
    public TableSnapshot Snapshot() => new(this, [.. Records.Parts.Select(part => part.Snapshot())]);

    /// <summary>Gives its memory back; the table is not used afterwards.</summary>
    public void Release()
    {
        Records.Release();
        _expiry = null;
    }

    /// <summary>Without sections, not even a default one.</summary>
    internal static SectionTable Empty(CreationAttributes attributes, long sequence, ContentMemory memory) =>
        new(attributes, memory) { Records = { Sequence = sequence }, _filledAt = sequence };

    /// <summary>Raises the highest fencing number that the table has had. It is a record, so it reaches every replica and store.</summary>
    /// <returns>The larger of <paramref name="atLeast"/> and the old number plus <paramref name="step"/>.</returns>
    internal long RaiseFencing(long atLeast, int step)
    {
        var key = new RecordKey([]).Of(PageRecord.Fencing);
        var highest = Math.Max(atLeast, BinaryPrimitives.TryReadInt64LittleEndian(Records.Find(key).Value, out var old) ? old + step : 1);
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, highest);
        Records.Write(key, bytes.Length, bytes, 0, default);
        return highest;
    }

    internal void OnCreated() => _createdAt = Sequence;

    internal void OnDeleted(SectionId id, bool isRedisKey) =>
        (_recentDeletions ??= new()).Add(StableHash.Of64(id.Bytes.Span), Sequence, isRedisKey);

    internal void RememberDeletion(SectionChange deletion) => (_deletions ??= new()).Add(Sequence, deletion);

    /// <summary>Writes or removes a section's header page.</summary>
    /// <param name="written">Goes behind the header if the section is that short.</param>
    internal void Put(SectionId id, SectionOutline? before, SectionOutline? after, WriteElement? written)
    {
        var key = new RecordKey(id.Bytes.Span);
        if (after is { } section)
        {
            var header = SectionHeader.Encode(section, stackalloc byte[SectionHeader.LengthBytes + SectionTag.SizeBytes]);
            var behind = SectionHeader.BytesBehind(section.Size);
            var (at, data) = behind > 0 && written is not null ? ((int)written.Offset, written.Data) : default;
            Records.Write(key, header.Length + behind, header, header.Length + at, data.Span);
        }
        else
            Records.Remove(key);
        Account(key.Id, Records.PartOf(key), before, after);
    }

    /// <summary>A section grows beyond one page: the bytes behind its header become its first page.</summary>
    internal void MakePaged(SectionId id, SectionOutline before)
    {
        var bytes = new byte[SectionHeader.BytesBehind(before.Size)];
        Find(id.Bytes.Span).CopyTo(0, bytes);
        if (bytes.Length > 0)
            WritePage(id, 0, 0, bytes, isWhole: true);
    }

    /// <param name="isWhole">Nothing stays of what the page had.</param>
    internal void WritePage(SectionId id, int page, int start, ReadOnlySpan<byte> data, bool isWhole)
    {
        var key = new RecordKey(id.Bytes.Span).Of(page);
        Records.Write(key, Math.Max(start + data.Length, isWhole ? 0 : Records.Find(key).Value.Length), default, start, data);
    }

    /// <summary>The sums and indexes follow a section whose header page in <paramref name="part"/> has changed.</summary>
    internal void Account(ReadOnlySpan<byte> id, TablePart part, SectionOutline? before, SectionOutline? after)
    {
        var added = (after is null ? 0 : 1) - (before is null ? 0 : 1);
        Count += added;
        IdBytes += added * id.Length;
        BytesUsed += (after?.Size ?? 0) - (before?.Size ?? 0);
        FootprintBytes += (after is { } now ? SectionPages.FootprintOf(id.Length, now.Size) : 0) - (before is { } old ? SectionPages.FootprintOf(id.Length, old.Size) : 0);
        CorruptCount += (after is { IsCorrupted: true } ? 1 : 0) - (before is { IsCorrupted: true } ? 1 : 0);
        ExpiringCount += (after is { ExpirationTime: not AisTime.End } ? 1 : 0) - (before is { ExpirationTime: not AisTime.End } ? 1 : 0);
        if (IsStream(before) && !IsStream(after))
            StreamEndedAt = Sequence;
        if (IsWatched(after) && !IsWatched(before))
            (_watched ??= []).Add(new(id.ToArray()));
        else if (IsWatched(before) && !IsWatched(after))
            _watched!.Remove(new(id.ToArray()));
        if (after is { ExpirationTime: not AisTime.End } && _expiry is null)
            Records.Reshaped = (_expiry = new()).LookThrough;
        _expiry?.Move(part, before?.ExpirationTime ?? AisTime.End, after?.ExpirationTime ?? AisTime.End);
        if (added != 0 && (after ?? before)?.Owner is not null)
            (_ephemeral ??= new()).Move(new(id.ToArray()), before?.Owner, after?.Owner);
    }

    private static bool IsStream(SectionOutline? section) => section is { } known && RedisKeys.TypeOf(known.Tag.Type) == KeyType.Stream;

    private static bool IsWatched(SectionOutline? section) => section is { Size: >= WatchedMinBytes } known && RedisKeys.IsPaged(known.Tag.Type);

    private long UsedBytesOf(SectionId collection)
    {
        Span<byte> summary = stackalloc byte[PagedTree.SummaryBytes];
        Find(collection.Bytes.Span).CopyTo(0, summary);
        return PagedTree.UsedBytesOf(summary);
    }
}

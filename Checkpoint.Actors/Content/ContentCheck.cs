using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Actors.Content;

/// <summary>What a check says: the result, and when it is Ok the change to order and how much it adds.</summary>
/// <param name="Concrete">With a generated id filled in; null when nothing is to be ordered.</param>
/// <param name="GrowthBytes">By which sections become longer, a new one's id and overhead included. 0: it needs no new memory in the long run.</param>
public readonly record struct ContentVerdict(ContentResult Result, ContentOp? Concrete, long GrowthBytes)
{
    /// <summary>For a transaction that was checked in slices: the time by which its sections were judged to be due.</summary>
    public long? ExpiryTime { get; init; }

    /// <summary>Those that were due. This is to be ordered although the transaction is refused.</summary>
    public ContentOp.ExpireSections? Expiry { get; init; }

    public static ContentVerdict Refused(ContentResult result) => new(result, null, 0);
}

/// <summary>
/// The orderer's check of one change against the content that all changes before it will have made. Reading <c>strict</c> of
/// ais-ckpt 1.6; the order of the checks is that of 1.3: arguments, then presence, then capacity, a vector element by element. The elements of a
/// vector apply in order, so each is checked against the sizes that those before it give. For one change; used once.
/// </summary>
internal sealed class ContentCheck(CreationAttributes attributes, PendingSections sections)
{
    /// <summary>The sizes of sections that earlier elements of the vector have made longer.</summary>
    private SlicedIds<long>? _grown;
    private long _growthBytes;

    private int _checked;

    /// <summary>The checks of one change all ask for the same section.</summary>
    private (SectionId Id, SectionOutline? Outline)? _last;

    /// <summary>Sections that a transaction has created so far, less all that it deletes.</summary>
    public int Added { get; set; }

    public long GrowthBytes => _growthBytes;

    /// <summary>So many more elements of a vector.</summary>
    /// <returns>What came of it, or null when there are more.</returns>
    public ContentVerdict? Step(ContentOp.Write write, long elements)
    {
        for (; elements > 0 && _checked < write.Elements.Count; elements--, _checked++)
            if (Element(write.Elements[_checked], write.Elements.Count) is { } refused)
                return ContentVerdict.Refused(refused with { ErroneousIndex = _checked });
        return _checked < write.Elements.Count ? null : new(ContentResult.Ok, write, _growthBytes);
    }

    public ContentVerdict Run(ContentOp op)
    {
        var result = Check(op);
        return result.Status == AisStatus.Ok ? new(result, op, _growthBytes) : ContentVerdict.Refused(result);
    }

    /// <summary>Why a change may not be ordered because of its condition, or null. A section that is gone has changed.</summary>
    public static ContentResult? Condition(SectionCondition conditional, CreationAttributes attributes, PendingSections sections)
    {
        if (!attributes.Flags.IsSynchronous())
            return new(AisStatus.BadOperation, "a conditional change needs a checkpoint with WR_ALL_REPLICAS: elsewhere a failover can lose the update that the position names");
        var id = conditional.Id;
        if (conditional.Since is { } since)
            return (id.IsDefault ? sections.MayHaveCreatedAfter(since) : sections.MayHaveExistedAfter(id, since))
                ? new(AisStatus.FailedOperation, $"a section may have been created after update {since}: nothing was done")
                : null;
        if (conditional.Sequence == SectionCondition.Absent)
            return sections.Outline(id) is null ? null : Naming(AisStatus.FailedOperation, $"section {id} exists: nothing was done");
        if (sections.Outline(id) is not { } outline)
            return Naming(
                AisStatus.FailedOperation,
                $"section {id} does not exist any more: nothing was done. Read again, and create it if it is still wanted");
        return outline.Sequence == conditional.Sequence
            ? null
            : Naming(
                AisStatus.FailedOperation,
                $"section {id} was changed by update {outline.Sequence} since it was read: nothing was done. Read it again before you retry");
    }

    /// <summary>What there is to order for it: it exists or not, and gets another expiration time or not.</summary>
    public ContentOp Resolve(ContentOp.Set set)
    {
        var isKept = set.ExpirationTime == ContentOp.Set.Kept;
        if (!set.Id.IsDefault && OutlineOf(set.Id) is null)
            return new ContentOp.CreateSection(set.Id, isKept ? AisTime.End : set.ExpirationTime, set.Data) { Tag = set.Tag };
        return isKept ? new ContentOp.Overwrite(set.Id, set.Data) { Tag = set.Tag } : set;
    }

    public ContentResult Check(ContentOp op) => op switch
    {
        ContentOp.CreateSection create => Create(create),
        ContentOp.DeleteSection delete => NotDefault(delete.Id) ?? Present(delete.Id) ?? ContentResult.Ok,
        ContentOp.SetExpiration set => SetExpiration(set.Id, set.ExpirationTime),
        ContentOp.Write write => Write(write),
        ContentOp.Overwrite overwrite => Overwrite(overwrite),
        ContentOp.Patch patch => Patch(patch),
        ContentOp.Corrupt corrupt => Present(corrupt.Id) ?? ContentResult.Ok,
        ContentOp.ExpireSections => ContentResult.Ok, // Asks again, section by section, when it is applied.
        ContentOp.Transaction or ContentOp.IfUnchanged or ContentOp.DeleteEphemeral => throw SectionOps.Unknown(op),
    };

    private ContentResult Create(ContentOp.CreateSection create)
    {
        if (create.ExpirationTime < 0)
            return new(AisStatus.InvalidParam, $"expiration time {create.ExpirationTime} ns is negative");
        if ((ulong)create.Id.Length > attributes.MaxSectionIdSize)
            return new(AisStatus.InvalidParam, $"a section id of {create.Id.Length} bytes is above max-section-id-size {attributes.MaxSectionIdSize}");
        if (TooLong(create.Data.Length) is { } tooLong)
            return tooLong;
        if (create.Owner is not null && !attributes.Flags.IsSynchronous())
            return new(AisStatus.InvalidParam, "an ephemeral section needs a checkpoint with WR_ALL_REPLICAS: else its deletion could be lost with a replica");
        if (attributes.MaxSections == 1)
            return new(AisStatus.Exist, "max-sections is 1: the default section is the only one and cannot be created");
        if (create.Id.IsDefault && attributes.MaxSectionIdSize == 0)
            return new(AisStatus.InvalidParam, "max-section-id-size 0 leaves no room for a generated id");
        if (!create.Id.IsDefault && OutlineOf(create.Id) is not null)
            return Naming(AisStatus.Exist, $"section {create.Id} exists");
        if ((uint)(sections.Count + Added) >= attributes.MaxSections)
            return new(
                AisStatus.NoSpace,
                $"all {attributes.MaxSections} sections of max-sections are in use: {LimitSet.HowToRaise("--max-sections N")}");
        _growthBytes += SectionPages.FootprintOf(create.Id.Length, 0);
        return Grow(create.Id, 0, new(0, (ulong)create.Data.Length)) ?? ContentResult.Ok;
    }

    private ContentResult SetExpiration(SectionId id, long time)
    {
        if (time < 0)
            return new(AisStatus.InvalidParam, $"expiration time {time} ns is negative");
        return NotDefault(id) ?? Present(id) ?? ContentResult.Ok;
    }

    private ContentResult Overwrite(ContentOp.Overwrite overwrite)
    {
        if (overwrite is ContentOp.Set set && SetExpiration(set.Id, set.ExpirationTime) is { Status: not AisStatus.Ok } refused)
            return refused;
        if (TooLong(overwrite.Data.Length) is { } tooLong)
            return tooLong;
        if (OutlineOf(overwrite.Id) is not { } outline)
            return Absent(overwrite.Id);
        return Grow(overwrite.Id, outline.Size, new(0, (ulong)overwrite.Data.Length)) ?? ContentResult.Ok;
    }

    private ContentResult Patch(ContentOp.Patch patch)
    {
        var result = SetExpiration(patch.Id, patch.ExpirationTime);
        if (result.Status == AisStatus.Ok && patch.TruncatedSize is { } size && !MayTruncate(patch, size))
            return Naming(AisStatus.InvalidParam, $"section {patch.Id} cannot be truncated to {size} bytes");
        if (result.Status != AisStatus.Ok || patch.Elements.Count == 0)
            return result;
        var mayBeLarge = attributes == RedisKeys.Attributes && RedisKeys.IsPaged(OutlineOf(patch.Id)!.Value.Tag.Type);
        return Write(new(patch.Elements), mayBeLarge);
    }

    private bool MayTruncate(ContentOp.Patch patch, long size) =>
        size > ContentLimits.PageSizeBytes
        && size % ContentLimits.PageSizeBytes == 0
        && size <= OutlineOf(patch.Id)!.Value.Size
        && patch.Elements.All(element => element.Range.IsWithin((ulong)size));

    private ContentResult Write(ContentOp.Write write, bool mayBeLarge = false)
    {
        if (write.Elements.Count == 0)
            return new(AisStatus.InvalidParam, "a vector of 0 elements");
        for (var index = 0; index < write.Elements.Count; index++)
            if (Element(write.Elements[index], write.Elements.Count, mayBeLarge) is { } refused)
                return refused with { ErroneousIndex = index };
        return ContentResult.Ok;
    }

    /// <param name="count">Elements of the vector.</param>
    private ContentResult? Element(WriteElement element, int count, bool mayBeLarge = false)
    {
        if (TooLong(element.Data.Length) is { } tooLong)
            return tooLong;
        var range = element.Range;
        if (!mayBeLarge && !range.IsEmpty && !range.IsWithin(attributes.MaxSectionSize))
            return new(AisStatus.InvalidParam, $"{range} is above max-section-size {attributes.MaxSectionSize}");
        if (OutlineOf(element.Id) is not { } outline)
            return Absent(element.Id);
        if (outline.IsCorrupted)
            return Naming(AisStatus.NotExist, CorruptedReason(element.Id));
        if (!mayBeLarge && outline.Size > ContentLimits.SectionSizeMaxBytes)
            return Naming(AisStatus.NoResources, LargeReason(element.Id, outline.Size));
        var size = _grown?.TryGetValue(element.Id, out var grown) == true ? grown : outline.Size;
        if (range.IsEmpty || range.IsWithin((ulong)size))
            return null;
        if (Grow(element.Id, size, range, mayBeLarge) is { } refused)
            return refused;
        if (count > 1)
            (_grown ??= new(count)).At(element.Id) = range.EndSize;
        return null;
    }

    /// <summary>A refusal whose reason has the id of a section.</summary>
    internal static ContentResult Naming(AisStatus status, string reason) => new(status, reason) { Cause = RefusalCause.NamesSection };

    internal static string CorruptedReason(SectionId id) => $"section {id} is corrupted; only overwrite and delete work on it";

    internal static string LargeReason(SectionId id, long size) =>
        $"section {id} is a Redis collection of {size} bytes, above the limit of {ContentLimits.SectionSizeMaxBytes}: use a Redis client";

    /// <summary>May the section reach to the end of the range? What it grows by is counted.</summary>
    private ContentResult? Grow(SectionId id, long sizeBefore, ByteRange range, bool mayBeLarge = false)
    {
        var most = mayBeLarge ? ContentLimits.CollectionSizeMaxBytes : ContentLimits.SectionSizeMaxBytes;
        if (!range.IsWithin((ulong)most))
            return new(AisStatus.NoResources, $"a section of {range.End} bytes is above the service's limit of {most}");
        _growthBytes += Math.Max(0, SectionPages.FootprintOf(id.Length, range.EndSize) - SectionPages.FootprintOf(id.Length, sizeBefore));
        return null;
    }

    private static ContentResult? NotDefault(SectionId id) => id.IsDefault
        ? new(AisStatus.InvalidParam, "the default section can neither be deleted nor given an expiration time")
        : null;

    private static ContentResult Absent(SectionId id) => Naming(AisStatus.NotExist, $"section {id} does not exist");

    private ContentResult? TooLong(int length) => (ulong)length > attributes.MaxSectionSize
        ? new(AisStatus.InvalidParam, $"{length} bytes are above max-section-size {attributes.MaxSectionSize}")
        : null;

    private SectionOutline? OutlineOf(SectionId id)
    {
        if (_last is null || _last.Value.Id != id)
            _last = (id, sections.Outline(id));
        return _last.Value.Outline;
    }

    private ContentResult? Present(SectionId id) => OutlineOf(id) is null ? Absent(id) : null;
}

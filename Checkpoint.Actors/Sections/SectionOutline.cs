using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>Everything of a section but its bytes. The same rules make the stable state and the head that pending changes will give.</summary>
/// <param name="Size">Bytes.</param>
/// <param name="ExpirationTime">Nanoseconds since 1970 UTC; <see cref="AisTime.End"/> is never.</param>
/// <param name="LastUpdate">Nanoseconds since 1970 UTC, by create, write or overwrite (ais-ckpt 2.7).</param>
/// <param name="Sequence">Of the update that made this state.</param>
/// <param name="Owner">Set for an ephemeral section, from its creation to its end.</param>
public readonly record struct SectionOutline(long Size, long ExpirationTime, bool IsCorrupted, long LastUpdate, long Sequence, SectionOwner? Owner)
{
    /// <summary>A new fencing number is assigned when the update is applied; until then it is negative.</summary>
    public SectionTag Tag { get; init; }

    public SectionFacts Facts => new(Sequence, ExpirationTime, Size, Tag);

    /// <summary>Null when it is then absent. An overwrite makes a corrupted section valid again (ais-ckpt 2.3).</summary>
    public static SectionOutline? After(SectionOutline? before, ContentOp op, long sequence, long wallTime) => op switch
    {
        ContentOp.CreateSection create => new(create.Data.Length, create.ExpirationTime, false, wallTime, sequence, create.Owner) { Tag = create.Tag },
        ContentOp.DeleteSection or ContentOp.DeleteEphemeral => null,
        ContentOp.SetExpiration set => before is { } old ? old with { ExpirationTime = set.ExpirationTime, Sequence = sequence } : null,
        ContentOp.Set set => before is { } old
            ? old.Tagged(set.Tag, wallTime) with { Size = set.Data.Length, ExpirationTime = set.ExpirationTime, IsCorrupted = false, LastUpdate = wallTime, Sequence = sequence }
            : null,
        ContentOp.Overwrite overwrite => before is { } old
            ? old.Tagged(overwrite.Tag, wallTime) with { Size = overwrite.Data.Length, IsCorrupted = false, LastUpdate = wallTime, Sequence = sequence }
            : null,
        ContentOp.Patch patch => before?.Patched(patch, sequence, wallTime),
        ContentOp.Corrupt => before is { } old ? old with { IsCorrupted = true, Sequence = sequence } : null,
        ContentOp.ExpireSections expire => SectionOps.IsDue(before, expire) ? null : before,
        ContentOp.Write or ContentOp.Transaction or ContentOp.IfUnchanged => throw SectionOps.Unknown(op),
    };

    /// <summary>After one element of a vector.</summary>
    public static SectionOutline? After(SectionOutline? before, WriteElement element, long sequence, long wallTime) =>
        before is { } old && !element.Data.IsEmpty
        ? old.Tagged(default, wallTime) with { Size = Math.Max(old.Size, element.Range.EndSize), LastUpdate = wallTime, Sequence = sequence }
        : before;

    /// <summary>How many bytes of a range, which begins inside or at the end, the section has.</summary>
    public long LengthIn(ByteRange range) => (long)Math.Min(range.Length, (ulong)Size - range.Offset);

    public SectionDescriptor Describe(SectionId id) =>
        new(id, ExpirationTime, Size, IsCorrupted ? SectionState.Corrupted : SectionState.Valid, LastUpdate);

    private SectionOutline Patched(ContentOp.Patch patch, long sequence, long wallTime) => this with
    {
        Size = patch.TruncatedSize
            ?? patch.Elements.Where(element => !element.Data.IsEmpty).Select(element => element.Range.EndSize).Append(Size).Max(),
        ExpirationTime = patch.ExpirationTime,
        LastUpdate = wallTime,
        Sequence = sequence,
    };

    private SectionOutline Tagged(SectionTag asked, long wallTime)
    {
        var keeps = asked.IsNone || (asked.Fencing == SectionTag.Kept && !Tag.IsNone && ExpirationTime > wallTime);
        return this with { Tag = keeps ? asked with { Fencing = Tag.Fencing } : asked };
    }
}

using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// One section after one update. Immutable: a change makes another one, which shares the pages that did not change.
/// </summary>
public sealed class Section
{
    internal Section(SectionId id, long size, byte[][] pages, long expirationTime, SectionState state, long lastUpdate, long stamp)
    {
        Id = id;
        Size = size;
        Pages = pages;
        ExpirationTime = expirationTime;
        State = state;
        LastUpdate = lastUpdate;
        Stamp = stamp;
    }

    public SectionId Id { get; }

    /// <value>Bytes.</value>
    public long Size { get; }

    /// <value>Nanoseconds since 1970 UTC; <see cref="AisTime.End"/> is never.</value>
    public long ExpirationTime { get; }

    public SectionState State { get; }

    /// <value>Nanoseconds since 1970 UTC, by create, write or overwrite (ais-ckpt 2.7).</value>
    public long LastUpdate { get; }

    /// <value>The sequence of the update that made this state.</value>
    public long Stamp { get; }

    /// <summary>Set for an ephemeral section, from its creation to its end.</summary>
    public SectionOwner? Owner { get; init; }

    internal byte[][] Pages { get; }

    public bool IsCorrupted => State == SectionState.Corrupted;

    public SectionDescriptor Describe() => new(Id, ExpirationTime, Size, State, LastUpdate);

    /// <summary>The bytes of a range, clipped at the section's end. Never written to afterwards.</summary>
    /// <param name="range">It begins inside the section or at its end.</param>
    public ReadOnlyMemory<byte> Read(ByteRange range) => SectionPages.Read(Pages, (long)range.Offset, LengthIn(range));

    /// <summary>How many bytes of a range, which begins inside or at the end, the section has.</summary>
    public int LengthIn(ByteRange range) => (int)Math.Min(range.Length, (ulong)Size - range.Offset);

    /// <summary>The bytes from <paramref name="offset"/> on, all inside the section.</summary>
    public void CopyTo(long offset, Span<byte> to) => SectionPages.CopyTo(Pages, offset, to);

    internal static Section Create(
        SectionId id, ReadOnlyMemory<byte> data, long expirationTime, long lastUpdate, long stamp, SectionOwner? owner = null) =>
        new(id, data.Length, SectionPages.From(data.Span), expirationTime, SectionState.Valid, lastUpdate, stamp) { Owner = owner };

    /// <summary>Content and size are replaced; a corrupted section is valid again (ais-ckpt 2.3).</summary>
    internal Section Overwrite(ReadOnlyMemory<byte> data, long expirationTime, long lastUpdate, long stamp) =>
        new(Id, data.Length, SectionPages.From(data.Span), expirationTime, SectionState.Valid, lastUpdate, stamp) { Owner = Owner };

    internal Section WithExpiration(long expirationTime, long stamp) =>
        new(Id, Size, Pages, expirationTime, State, LastUpdate, stamp) { Owner = Owner };

    internal Section Corrupt(long stamp) =>
        new(Id, Size, Pages, ExpirationTime, SectionState.Corrupted, LastUpdate, stamp) { Owner = Owner };
}

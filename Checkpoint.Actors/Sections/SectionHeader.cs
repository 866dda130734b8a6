using System.Buffers.Binary;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// The start of a section's header page: i64 size, i64 expiration time, i64 last update, i64 stamp, u8 state, little-endian; an ephemeral section's has a bit
/// more in the state, and its owner behind it. The same bytes stand in the table, in the section map and in a fill.
/// </summary>
internal static class SectionHeader
{
    /// <summary>Without a tag and an owner.</summary>
    public const int LengthBytes = 33;

    private const byte OwnedBit = 0x10;

    /// <summary>A <see cref="SectionTag"/> follows the state.</summary>
    private const byte TaggedBit = 0x20;

    /// <param name="buffer">Has room for a tag; used unless there is an owner.</param>
    public static ReadOnlySpan<byte> Encode(SectionOutline section, Span<byte> buffer)
    {
        BinaryPrimitives.WriteInt64LittleEndian(buffer, section.Size);
        BinaryPrimitives.WriteInt64LittleEndian(buffer[8..], section.ExpirationTime);
        BinaryPrimitives.WriteInt64LittleEndian(buffer[16..], section.LastUpdate);
        BinaryPrimitives.WriteInt64LittleEndian(buffer[24..], section.Sequence);
        buffer[32] = (byte)(section.IsCorrupted ? SectionState.Corrupted : SectionState.Valid);
        if (!section.Tag.IsNone)
        {
            buffer[32] |= TaggedBit;
            buffer[LengthBytes] = section.Tag.Type;
            BinaryPrimitives.WriteInt64LittleEndian(buffer[(LengthBytes + 1)..], section.Tag.Fencing);
        }

        buffer = buffer[..OwnerOffset(buffer)];
        if (section.Owner is not { } owner)
            return buffer;
        buffer[32] |= OwnedBit;
        var writer = new WireWriter();
        writer.Raw(buffer);
        writer.Owner(owner);
        return writer.Written.Span;
    }

    public static long ExpirationOf(ReadOnlySpan<byte> page) => BinaryPrimitives.ReadInt64LittleEndian(page[8..]);

    public static SectionOutline Read(ReadOnlySpan<byte> page)
    {
        var size = BinaryPrimitives.ReadInt64LittleEndian(page);
        return new(
            size,
            ExpirationOf(page),
            StateOf(page) == SectionState.Corrupted,
            BinaryPrimitives.ReadInt64LittleEndian(page[16..]),
            BinaryPrimitives.ReadInt64LittleEndian(page[24..]),
            (page[32] & OwnedBit) == 0 ? null : OwnerOf(page[OwnerOffset(page)..^BytesBehind(size)]))
        {
            Tag = (page[32] & TaggedBit) == 0 ? default : new(page[LengthBytes], BinaryPrimitives.ReadInt64LittleEndian(page[(LengthBytes + 1)..])),
        };
    }

    /// <summary>Reads a header page that another host has sent.</summary>
    /// <exception cref="WireFormatException">No such state, a size that no section has, or a length that does not fit it.</exception>
    public static SectionOutline Check(ReadOnlySpan<byte> page)
    {
        if (page.Length < LengthBytes)
            throw new WireFormatException($"a header page of {page.Length} bytes");
        var size = BinaryPrimitives.ReadInt64LittleEndian(page);
        if (size is < 0 or > ContentLimits.CollectionSizeMaxBytes)
            throw new WireFormatException($"a section of {size} bytes");
        if (StateOf(page) is not (SectionState.Valid or SectionState.Corrupted))
            throw new WireFormatException($"a section in state {page[32]}");
        var owner = page.Length - OwnerOffset(page) - BytesBehind(size);
        if (owner < 0 || (owner > 0) != ((page[32] & OwnedBit) != 0))
            throw new WireFormatException($"a header page of {page.Length} bytes for a section of {size}");
        return Read(page);
    }

    /// <summary>How many of a section's bytes lie behind its header: all or none.</summary>
    public static int BytesBehind(long size) => SectionPages.CountOf(size) == 0 ? (int)size : 0;

    private static SectionState StateOf(ReadOnlySpan<byte> page) => (SectionState)(page[32] & ~(OwnedBit | TaggedBit));

    private static int OwnerOffset(ReadOnlySpan<byte> page) => LengthBytes + ((page[32] & TaggedBit) == 0 ? 0 : SectionTag.SizeBytes);

    private static SectionOwner OwnerOf(ReadOnlySpan<byte> bytes)
    {
        var reader = new WireReader(bytes.ToArray());
        var owner = reader.Owner();
        reader.End();
        return owner;
    }
}

using System.Buffers.Binary;
using System.Text;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// A section's header page: i64 size, i64 expiration time, i64 last update, i64 stamp, u8 state, little-endian; an ephemeral section's has a bit more in
/// the state, and its owner behind it. The same bytes stand in the section map and in a fill.
/// </summary>
internal static class SectionHeader
{
    /// <summary>Without an owner.</summary>
    public const int LengthBytes = 33;

    private const byte OwnedBit = 0x10;

    public static int LengthOf(Section section) => LengthBytes + LengthOf(section.Owner);

    /// <value>Bytes: session, host (u32 length, address, uid), view and sequence.</value>
    public static int LengthOf(SectionOwner? owner) => owner is null ? 0 : 16 + 4 + Encoding.UTF8.GetByteCount(owner.Host.Address) + 8 + 8 + 8;

    public static byte[] Encode(Section section)
    {
        var bytes = new byte[LengthOf(section)];
        var span = bytes.AsSpan();
        BinaryPrimitives.WriteInt64LittleEndian(span, section.Size);
        BinaryPrimitives.WriteInt64LittleEndian(span[8..], section.ExpirationTime);
        BinaryPrimitives.WriteInt64LittleEndian(span[16..], section.LastUpdate);
        BinaryPrimitives.WriteInt64LittleEndian(span[24..], section.Stamp);
        span[32] = (byte)section.State;
        if (section.Owner is not { } owner)
            return bytes;
        span[32] |= OwnedBit;
        var writer = new WireWriter(bytes.Length);
        writer.Owner(owner);
        writer.ToArray().CopyTo(span[LengthBytes..]);
        return bytes;
    }

    /// <summary>The section with room for its pages, none of them there yet.</summary>
    /// <exception cref="WireFormatException">No such state, or a size that no section has.</exception>
    public static Section Decode(SectionId id, ref WireReader reader)
    {
        var bytes = reader.Raw(LengthBytes).Span;
        var size = BinaryPrimitives.ReadInt64LittleEndian(bytes);
        if (size is < 0 or > ContentLimits.SectionSizeMaxBytes)
            throw new WireFormatException($"a section of {size} bytes");
        var state = (SectionState)(bytes[32] & ~OwnedBit);
        if (state is not (SectionState.Valid or SectionState.Corrupted))
            throw new WireFormatException($"a section in state {(byte)state}");
        return new(
            id,
            size,
            new byte[SectionPages.CountOf(size)][],
            BinaryPrimitives.ReadInt64LittleEndian(bytes[8..]),
            state,
            BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[24..]))
        {
            Owner = (bytes[32] & OwnedBit) != 0 ? reader.Owner() : null,
        };
    }
}

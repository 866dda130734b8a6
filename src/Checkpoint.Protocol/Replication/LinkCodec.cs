using System.Buffers;

namespace Checkpoint.Protocol;

/// <summary>
/// Bytes of a <see cref="LinkPiece"/>, one frame of a link (docs/WIRE.md): u8 kind, then by kind
/// 1 whole: the rest is the message; 2 parcel: u64 number, u64 stream, u32 offset, u32 total, the rest is the parcel; 3 arrived: u64 number.
/// </summary>
public static class LinkCodec
{
    /// <summary>What one piece carries at the most.</summary>
    public const int ParcelMaxBytes = 128 * 1024;

    /// <summary>What stands before the bytes of a chunk.</summary>
    public const int ParcelHeadBytes = 25;

    /// <summary>No frame is bigger: a parcel and what stands before it.</summary>
    public const int FrameMaxBytes = ParcelMaxBytes + 64;

    /// <summary>
    /// A message up to this size travels whole and at once; above it parcels, with a window, keep the link free for heartbeats. A round of 64 writes of 1 KiB is
    /// below it: parcels have a connection of their own, so the first one overtakes what was sent before it, and that has to be sent again. An array of this
    /// size is not yet one of the large-object heap.
    /// </summary>
    public const int WholeMaxBytes = 80 * 1024;

    /// <summary>The biggest message at all.</summary>
    public const int MessageMaxBytes = 128 * 1024 * 1024;

    /// <summary>
    /// What one update, or the answer to one read, may have: more is refused before it is sent, since no link would take it. A section has 64 MiB at
    /// most; only a vector can be too big.
    /// </summary>
    public const int UpdateMaxBytes = MessageMaxBytes - (1024 * 1024);

    private const byte KindWhole = 1;
    private const byte KindParcel = 2;
    private const byte KindArrived = 3;

    public static void Encode(WireWriter to, LinkPiece piece) => to.Raw(EncodeHead(to, piece).ToArray());

    /// <summary>All but the bytes that the piece carries.</summary>
    /// <returns>Those; they follow what was written.</returns>
    public static ReadOnlySequence<byte> EncodeHead(WireWriter to, LinkPiece piece)
    {
        switch (piece)
        {
            case LinkPiece.Whole whole:
                to.U8(KindWhole);
                return new(whole.Message);
            case LinkPiece.Parcel parcel:
                to.U8(KindParcel);
                to.U64(parcel.Number);
                to.U64(parcel.Stream);
                to.I32(parcel.Offset);
                to.I32(parcel.Total);
                return parcel.Bytes;
            case LinkPiece.Arrived arrived:
                to.U8(KindArrived);
                to.U64(arrived.Number);
                return default;
            default:
                throw new InvalidOperationException($"no kind for {piece.GetType().Name}");
        }
    }

    /// <summary>Payloads are slices of <paramref name="bytes"/>.</summary>
    /// <exception cref="WireFormatException">The bytes are no frame.</exception>
    public static LinkPiece Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var kind = reader.U8();
        switch (kind)
        {
            case KindWhole:
                return new LinkPiece.Whole(reader.Raw(reader.Remaining));
            case KindParcel:
                return Parcel(ref reader);
            case KindArrived:
                var arrived = new LinkPiece.Arrived(reader.U64());
                reader.End();
                return arrived;
            default:
                throw new WireFormatException($"{kind} is not a kind of link frame");
        }
    }

    private static LinkPiece.Parcel Parcel(ref WireReader reader)
    {
        var (number, stream, offset, total) = (reader.U64(), reader.U64(), reader.I32(), reader.I32());
        var length = reader.Remaining;
        if (total is <= 0 or > MessageMaxBytes)
            throw new WireFormatException($"a message of {total} bytes; the limit is {MessageMaxBytes}");
        if (length is 0 or > ParcelMaxBytes || offset < 0 || offset > total - length)
            throw new WireFormatException($"a chunk of {length} bytes at {offset} of {total}");
        return new LinkPiece.Parcel(number, stream, offset, total, reader.Raw(length));
    }
}

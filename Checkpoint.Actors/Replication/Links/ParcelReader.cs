using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Actors.Replication.Links;

/// <summary>Reads a connection for chunks on a thread that blocks. Each chunk goes straight to its place in its message.</summary>
internal sealed class ParcelReader(HostId from, LinkSocket socket, IncomingLink incoming)
{
    /// <summary>Takes the head of each frame, and the rest only if the chunk is dropped.</summary>
    private readonly byte[] _frame = GC.AllocateUninitializedArray<byte>(LinkCodec.FrameMaxBytes);

    /// <returns>Null when the other host has closed the connection.</returns>
    /// <exception cref="WireFormatException">The frame is no chunk.</exception>
    public LinkArrival? Read()
    {
        if (socket.ReadHead(_frame.AsSpan(0, LinkCodec.ParcelHeadBytes)) is not { } length)
            return null;
        var parcel = LinkCodec.Decode(_frame.AsMemory(0, length)) as LinkPiece.Parcel
            ?? throw new WireFormatException("a frame that is no chunk came on the connection for chunks");
        var unused = _frame.AsMemory(LinkCodec.ParcelHeadBytes..length);
        Memory<byte> space;
        try
        {
            space = incoming.SpaceFor(parcel);
        }
        catch (OutOfMemoryException e)
        {
            socket.ReadRest(unused.Span);
            return new(from, parcel, Failure: e) { Bytes = length };
        }

        socket.ReadRest((space.IsEmpty ? unused : space).Span);
        return LinkArrival.OfFilled(from, parcel, length, incoming);
    }
}

using System.Buffers;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication.Links;

/// <summary>
/// The receiving half of the link from one host; pure. Joins parcels to messages. A message of which a parcel is missing is dropped
/// without a word: the machine above asks for what it misses. Memory is taken for what arrived, and for the
/// whole when half of it did, whatever length was announced. A message of up to <see cref="ReusedBuffer.BytesMax"/> gets it at once.
/// </summary>
public sealed class IncomingLink
{
    private readonly Dictionary<ulong, Joining> _joining = [];

    /// <summary>Bytes held for messages that are not complete.</summary>
    public long HeldBytes { get; private set; }

    /// <summary>Messages dropped because a parcel was missing.</summary>
    public long Torn { get; private set; }

    /// <summary>The whole message when this parcel completes one, else null.</summary>
    public ReadOnlyMemory<byte>? Accept(LinkPiece.Parcel parcel)
    {
        var space = SpaceFor(parcel);
        if (!space.IsEmpty)
            parcel.Bytes.CopyTo(space.Span);
        return Filled(parcel);
    }

    /// <summary>Where the chunk's bytes belong; empty if it is dropped. Only their number is used.</summary>
    public Memory<byte> SpaceFor(LinkPiece.Parcel parcel)
    {
        if (parcel.Offset == 0)
            Begin(parcel);
        if (!_joining.TryGetValue(parcel.Stream, out var joining))
            return default; // Its beginning was lost, or it was dropped.
        if (joining.Length != parcel.Offset || joining.Total != parcel.Total)
        {
            Drop(parcel.Stream);
            return default;
        }

        try
        {
            HeldBytes += parcel.Bytes.Length;
            return joining.Add((int)parcel.Bytes.Length);
        }
        catch (OutOfMemoryException)
        {
            Drop(parcel.Stream);
            throw;
        }
    }

    /// <summary>The chunk's bytes are in its space.</summary>
    /// <returns>The whole message when this chunk completes one, else null.</returns>
    public ReadOnlyMemory<byte>? Filled(LinkPiece.Parcel parcel)
    {
        if (!_joining.TryGetValue(parcel.Stream, out var joining) || joining.Length < joining.Total)
            return null;
        _joining.Remove(parcel.Stream);
        HeldBytes -= joining.Length;
        return joining.Whole;
    }

    private void Begin(LinkPiece.Parcel first)
    {
        if (_joining.ContainsKey(first.Stream))
            Drop(first.Stream);

        // The sender cuts at most StreamsMax at a time and numbers them upward: more means that the oldest lost its end.
        if (_joining.Count >= OutgoingLink.StreamsMax)
            Drop(_joining.Keys.Min());
        _joining.Add(first.Stream, new Joining(first.Total));
    }

    private void Drop(ulong stream)
    {
        if (!_joining.Remove(stream, out var joining))
            return;
        HeldBytes -= joining.Length;
        Torn++;
    }

    /// <summary>
    /// Joins as it goes, so that the last parcel does not find all of a large message still to be copied: when half of it is here the other half is
    /// worth its memory, and from then on each parcel that comes has another copied besides it.
    /// </summary>
    private sealed class Joining(int total)
    {
        private const int ParcelsAtOnce = 2;

        private readonly Queue<byte[]> _parcels = new();
        private Memory<byte> _whole;
        private int _joined;

        public int Total { get; } = total;

        /// <summary>Bytes that are here.</summary>
        public int Length { get; private set; }

        /// <summary>When all are.</summary>
        public ReadOnlyMemory<byte> Whole
        {
            get
            {
                Join(int.MaxValue);
                return _whole;
            }
        }

        /// <returns>The space for so many more bytes.</returns>
        public Memory<byte> Add(int bytes)
        {
            Length += bytes;
            if (Length < Total / 2 && Total > ReusedBuffer.BytesMax)
            {
                var early = GC.AllocateUninitializedArray<byte>(bytes);
                _parcels.Enqueue(early);
                return early;
            }

            if (_whole.IsEmpty)
                _whole = ReusedBuffer.Take(Total);
            Join(ParcelsAtOnce);
            return _whole[(Length - bytes)..Length];
        }

        private void Join(int parcels)
        {
            for (; parcels > 0 && _parcels.TryDequeue(out var parcel); parcels--)
            {
                parcel.CopyTo(_whole[_joined..]);
                _joined += parcel.Length;
            }
        }
    }
}

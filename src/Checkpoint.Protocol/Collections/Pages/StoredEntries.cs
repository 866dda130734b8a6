using System.Buffers.Binary;

namespace Checkpoint.Protocol.Collections;

/// <summary>
/// Finds where the entries of a stored collection lie. Unlike <see cref="PagedTree"/> it reads only their lengths, so an element of many
/// megabytes costs no more than a short one. Not thread-safe.
/// </summary>
/// <remarks>Its members throw <see cref="WireFormatException"/> if the stored value is damaged.</remarks>
/// <param name="size">Of the section.</param>
internal sealed class StoredEntries(RangeReader read, long size)
{
    private const int BufferBytes = 256;

    private ReadOnlyMemory<byte> _buffer;
    private long _bufferOffset;

    /// <summary>The entries that follow one another in a flat value or a leaf, or the fields and values of a stream's entry.</summary>
    public IEnumerable<Entry> Between(long offset, long end)
    {
        while (offset < end)
        {
            var key = BytesAt(offset);
            var value = BytesAt(key.End);
            yield return new(key, value);
            offset = value.End;
        }
    }

    public Link Root()
    {
        PagedTree.VersionOf(Read(0, sizeof(byte)).Span[0]);
        return LinkAt(sizeof(byte) + sizeof(long));
    }

    /// <inheritdoc cref="PagedTree.ExtraCount"/>
    public int ExtraCount()
    {
        var header = new WireReader(Read(0, sizeof(byte) + sizeof(long)));
        var version = PagedTree.VersionOf(header.U8());
        return version == TreeVersion.Third ? (int)Math.Clamp(header.I64(), 0, Root().Count) : 0;
    }

    /// <summary>The entries below a link, from this rank on.</summary>
    public IEnumerable<Entry> Below(Link link, int rank, int parentLevel = byte.MaxValue)
    {
        var head = new WireReader(Read(link.Node.Offset, TreeNode.OverheadBytes));
        var level = head.U8();
        var width = head.I32();
        PagedTree.Require(level < parentLevel && width > 0, "a page does not fit the link to it");
        var offset = link.Node.Offset + TreeNode.OverheadBytes;
        return level == 0 ? Between(offset, link.Node.Offset + link.Node.Length).Take(width).Skip(rank) : BelowLinks(offset, width, rank, level);
    }

    public ReadOnlyMemory<byte> Read(long offset, int length)
    {
        PagedTree.Require(length >= 0 && offset + length <= size, "an entry lies beyond its end");
        if (offset < _bufferOffset || offset + length > _bufferOffset + _buffer.Length)
        {
            _buffer = read(offset, (int)Math.Min(Math.Max(length, BufferBytes), size - offset));
            _bufferOffset = offset;
        }

        return _buffer.Slice((int)(offset - _bufferOffset), length);
    }

    private IEnumerable<Entry> BelowLinks(long offset, int width, int rank, int level)
    {
        for (var index = 0; index < width; index++)
        {
            var link = LinkAt(offset);
            if (rank < link.Count)
                foreach (var entry in Below(link, rank, level))
                    yield return entry;
            rank = Math.Max(0, rank - link.Count);
            offset = link.End;
        }
    }

    private Link LinkAt(long offset)
    {
        const int FieldsBytes = sizeof(int) + Extent.SizeBytes;
        var separator = BytesAt(offset);
        var fields = new WireReader(Read(separator.End, FieldsBytes));
        var count = fields.I32();
        PagedTree.Require(count > 0, "a link has a wrong count");
        return new(count, Extent.Read(ref fields), separator.End + FieldsBytes);
    }

    private Place BytesAt(long offset)
    {
        var place = new Place(offset + sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(Read(offset, sizeof(int)).Span));
        PagedTree.Require(place.Length >= 0 && place.End <= size, "an entry lies beyond its end");
        return place;
    }

    /// <summary>A range of the section.</summary>
    public readonly record struct Place(long Offset, int Length)
    {
        public long End => Offset + Length;

        public Place After(int bytes) => new(Offset + bytes, Length - bytes);
    }

    public readonly record struct Entry(Place Key, Place Value);

    /// <param name="Count">The entries below it.</param>
    /// <param name="End">The offset behind the link itself.</param>
    public readonly record struct Link(int Count, Extent Node, long End);
}

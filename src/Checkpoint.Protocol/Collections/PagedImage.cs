namespace Checkpoint.Protocol.Collections;

/// <summary>The bytes of a new paged collection, which may be too many for one array.</summary>
public sealed class PagedImage
{
    private readonly List<(long Offset, ReadOnlyMemory<byte> Data)> _writes;

    internal PagedImage(KeyType type, PagedTree tree)
    {
        _writes = [.. tree.Flush().OrderBy(write => write.Offset)];
        StoredType = (byte)((byte)type | RedisKeys.Paged);
        Size = tree.Size;
    }

    /// <summary>For the section's tag.</summary>
    public byte StoredType { get; }

    public long Size { get; }

    /// <summary>All bytes in their order. Only the last piece is shorter.</summary>
    public IEnumerable<byte[]> Pieces(int pieceBytes)
    {
        var first = 0;
        for (var start = 0L; start < Size; start += pieceBytes)
        {
            var piece = new byte[Math.Min(pieceBytes, Size - start)];
            var end = start + piece.Length;
            for (var index = first; index < _writes.Count && _writes[index].Offset < end; index++)
            {
                var (offset, data) = _writes[index];
                var from = Math.Max(start, offset);
                var to = Math.Min(end, offset + data.Length);
                if (from < to)
                    data[(int)(from - offset)..(int)(to - offset)].CopyTo(piece.AsMemory((int)(from - start)));
                first = index;
            }

            yield return piece;
        }
    }
}

using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// One state of a table, frozen: it shares the table's blocks, so updates go on meanwhile. A newcomer is filled with its chunks, in their order.
/// A chunk can be made again when it was lost on the way.
/// </summary>
public sealed class TableSnapshot : IDisposable
{
    /// <summary>First byte of a chunk.</summary>
    public const byte Version = 2;

    internal const byte PartItem = 1;
    internal const byte PageItem = 2;
    internal const byte EndOfChunk = 3;
    internal const byte EndOfTable = 4;

    /// <summary>More than a part's item and the chunk's end take.</summary>
    private const int ReserveBytes = 32;

    private readonly PartSnapshot[] _parts;

    /// <summary>Where the chunks begin, as far as that is known: a part, and the offset of a record in it or 0.</summary>
    private readonly List<(int Part, int Offset)> _starts = [(0, 0)];

    internal TableSnapshot(SectionTable table, PartSnapshot[] parts) =>
        (Attributes, Sequence, SectionCount, BytesUsed, _parts) = (table.Attributes, table.Sequence, table.Count, table.BytesUsed, parts);

    public CreationAttributes Attributes { get; }

    /// <value>The update applied last.</value>
    public long Sequence { get; }

    public int SectionCount { get; }

    /// <value>Bytes: the sum of the section sizes.</value>
    public long BytesUsed { get; }

    public IReadOnlyList<PartSnapshot> Parts => _parts;

    /// <summary>There is always a chunk 0. Of a later one it is known when the one before it has been encoded.</summary>
    public bool HasChunk(int index) => index >= 0 && index < _starts.Count;

    /// <summary>Writes chunk <paramref name="index"/>, at most <see cref="ContentLimits.ChunkSizeMaxBytes"/> long.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such chunk.</exception>
    public ReadOnlyMemory<byte> EncodeChunk(int index)
    {
        var start = _starts[index];
        var writer = new WireWriter(_parts is [var only] ? Math.Min(only.LiveBytes + (2 * ReserveBytes), ContentLimits.ChunkSizeMaxBytes) : ContentLimits.ChunkSizeMaxBytes);
        writer.U8(Version);
        writer.I32(index);
        writer.I64(Sequence);
        writer.I32(_parts.Length);
        var next = WriteItems(writer, start.Part, start.Offset);
        writer.U8(next is null ? EndOfTable : EndOfChunk);
        if (next is { } position && !HasChunk(index + 1))
            _starts.Add(position);
        return writer.Written;
    }

    public void Dispose()
    {
        foreach (var part in _parts)
            part.Dispose();
    }

    /// <returns>Where the next chunk begins; null if all is written.</returns>
    private (int Part, int Offset)? WriteItems(WireWriter writer, int number, int offset)
    {
        for (; number < _parts.Length; number++, offset = 0)
        {
            var part = _parts[number];
            if (offset == 0)
            {
                if (writer.Length + ReserveBytes > ContentLimits.ChunkSizeMaxBytes)
                    return (number, 0);
                writer.U8(PartItem);
                writer.I64(part.Stamp);
                writer.I32(part.Count);
                writer.I32(part.LiveBytes);
            }

            for (var walk = part.From(offset); walk.MoveNext();)
            {
                if (writer.Length + walk.Current.WireSize + ReserveBytes > ContentLimits.ChunkSizeMaxBytes)
                    return (number, walk.Offset);
                writer.U8(PageItem);
                walk.Current.WriteTo(writer);
            }
        }

        return null;
    }
}

using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>The newcomer's side of a fill: puts the chunks of one <see cref="TableSnapshot"/> into a new table, in their order.</summary>
/// <param name="sequence">Of the snapshot; a chunk of another one is refused.</param>
public sealed class TableBuilder(CreationAttributes attributes, long sequence, ContentMemory memory)
{
    private readonly SectionTable _table = SectionTable.Empty(attributes, sequence, memory);
    private TablePart? _part;
    private int _parts;
    private int _records;
    private int _bytes;

    /// <value>Chunks.</value>
    public int Taken { get; private set; }

    public bool IsComplete { get; private set; }

    /// <value>Bytes taken so far, to hold against the host's quota.</value>
    public long BytesTaken { get; private set; }

    /// <exception cref="WireFormatException">It is not the next chunk of this snapshot. The builder is of no use then.</exception>
    public void Take(ReadOnlyMemory<byte> chunk)
    {
        var reader = new WireReader(chunk);
        ReadChunkHeader(ref reader);
        byte kind;
        while ((kind = reader.U8()) is not (TableSnapshot.EndOfChunk or TableSnapshot.EndOfTable))
            if (kind == TableSnapshot.PartItem)
                TakePart(reader.I64(), reader.I32(), reader.I32());
            else if (kind == TableSnapshot.PageItem)
                TakePage(reader.Raw(reader.U16()).Span, reader.I32(), reader.Bytes().Span);
            else
                throw new WireFormatException($"item kind {kind}");
        reader.End();
        if (kind == TableSnapshot.EndOfTable && NextPart() != _parts)
            throw new WireFormatException($"{NextPart()} of {_parts} parts are here");
        (Taken, BytesTaken, IsComplete) = (Taken + 1, BytesTaken + chunk.Length, kind == TableSnapshot.EndOfTable);
    }

    /// <exception cref="WireFormatException">Chunks are missing.</exception>
    public SectionTable Build() => IsComplete ? _table : throw new WireFormatException($"the table goes on after {Taken} chunks");

    /// <summary>Nobody gets the table.</summary>
    public void Release() => _table.Release();

    private void ReadChunkHeader(ref WireReader reader)
    {
        var version = reader.U8();
        if (version != TableSnapshot.Version)
            throw new WireFormatException($"chunk version {version}, this host knows {TableSnapshot.Version}");
        var (index, ofSequence, parts) = (reader.I32(), reader.I64(), reader.I32());
        if (ofSequence != sequence)
            throw new WireFormatException($"a chunk of update {ofSequence} in the state transfer of update {sequence}");
        if (index != Taken || IsComplete || parts < 1 || parts > memory.PartsMax || (index > 0 && parts != _parts))
            throw new WireFormatException($"chunk {index} of a table with {parts} parts after {Taken} chunks of one with {_parts}");
        _parts = parts;
    }

    /// <summary>The number of the part that comes next; the present one must be whole.</summary>
    private int NextPart() => _part is null ? 0 : _part.Count == _records && _part.LiveBytes == _bytes
        ? _part.Number + 1
        : throw new WireFormatException($"part {_part.Number} has {_part.Count} of {_records} pages");

    private void TakePart(long stamp, int records, int bytes)
    {
        var number = NextPart();
        if (number >= _parts || stamp < 0 || stamp > sequence || records < 0 || bytes is < 0 or > ContentLimits.PartSizeMaxBytes || records > bytes / PageRecord.OverheadBytes)
            throw new WireFormatException($"part {number} of {_parts} with {records} pages of {bytes} bytes, as of update {stamp}");
        (_part, _records, _bytes) = (_table.Records.Restore(number, stamp, records, bytes), records, bytes);
    }

    private void TakePage(ReadOnlySpan<byte> id, int page, ReadOnlySpan<byte> value)
    {
        var isHeader = page == PageRecord.Header;
        if (page < (id.IsEmpty ? PageRecord.Fencing : PageRecord.Header) || page >= SectionPages.CountOf(ContentLimits.CollectionSizeMaxBytes) || value.Length > (isHeader ? ushort.MaxValue : ContentLimits.PageSizeBytes))
            throw new WireFormatException($"page {page} of {value.Length} bytes");
        var key = new RecordKey(id).Of(page);
        if (_part is null || _part.Count == _records || RecordHashTable.NumberOf(key.Hash, _parts) != _part.Number || _part.Find(key).Exists)
            throw new WireFormatException($"page {page} of section {new SectionId(id.ToArray())} is in the wrong part, or there twice");
        var outline = isHeader ? SectionHeader.Check(value) : default(SectionOutline?);
        value.CopyTo(_part.Edit(key, value.Length, isKept: false));
        if (isHeader)
            _table.Account(id, _part, null, outline);
    }
}

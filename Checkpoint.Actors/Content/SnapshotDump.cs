using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>Writes a snapshot as <see cref="StoreDumpRecord"/>s, a chunk at a time. It owns the snapshot. Not thread-safe.</summary>
public sealed class SnapshotDump(IncarnationState state, IReadOnlyList<PartSnapshot> parts) : IDisposable
{
    /// <summary>A chunk ends with the page that reaches this size.</summary>
    private const int ChunkBytes = 128 * 1024;

    /// <summary>Of each record of a <see cref="StoreDumpRecord.LargeSection"/>.</summary>
    private const int PieceBytes = 1 << 20;

    private int _part;
    private int _offset;
    private int _page;

    public SnapshotDump(IncarnationState state, TableSnapshot table)
        : this(state, table.Parts)
    {
    }

    /// <summary>The number of chunks made so far.</summary>
    public int Chunks { get; private set; }

    public bool IsDone => _part == parts.Count;

    public ReadOnlyMemory<byte> Next()
    {
        var bytes = parts is [var only] ? Math.Min(only.LiveBytes, ChunkBytes) : ChunkBytes + ContentLimits.PageSizeBytes;
        var to = new WireWriter(bytes + 256);
        if (Chunks++ == 0)
            WriteCheckpoint(to);
        for (; !IsDone; _part++, _offset = 0)
        {
            for (var walk = parts[_part].From(_offset); walk.MoveNext(); _page = 0)
            {
                _offset = walk.Offset;
                if (walk.Current.Page == PageRecord.Header && !TryWriteSection(walk.Current, to))
                    return to.Written;
            }
        }

        return to.Written;
    }

    public void Dispose()
    {
        foreach (var part in parts)
            part.Dispose();
    }

    private void WriteCheckpoint(WireWriter to)
    {
        to.U32(0);
        to.U8((byte)StoreDumpRecord.Checkpoint);
        to.Name(state.Name);
        to.Attributes(state.PresentAttributes);
        to.I64(state.RetentionDuration);
        to.I64(state.CreationTime);
        if (state.Raised is not null)
            to.Limits(LimitSet.Of(state.Attributes));
        to.PatchU32(0, (uint)(to.Length - sizeof(uint)));
    }

    /// <returns>False if the chunk is full before the section's end.</returns>
    private bool TryWriteSection(PageRecord header, WireWriter to)
    {
        if (to.Length >= ChunkBytes)
            return false;
        var section = SectionHeader.Read(header.Value);
        if (section.IsCorrupted || section.Owner is not null)
        {
            to.U32(sizeof(byte));
            to.U8((byte)(section.IsCorrupted ? StoreDumpRecord.Corrupted : StoreDumpRecord.Ephemeral));
            return true;
        }

        var isLarge = section.Size > ContentLimits.SectionSizeMaxBytes;
        if (_page == 0 && isLarge)
        {
            to.U32(sizeof(byte) + sizeof(long));
            to.U8((byte)StoreDumpRecord.LargeSection);
            to.I64(section.Size);
        }

        if (_page == 0)
        {
            var tagBytes = section.Tag.IsNone ? 0 : SectionTag.SizeBytes;
            to.U32((uint)(sizeof(byte) + tagBytes + sizeof(ushort) + header.Id.Length + sizeof(long) + (isLarge ? PieceBytes : section.Size)));
            to.U8((byte)(tagBytes > 0 ? StoreDumpRecord.TaggedSection : StoreDumpRecord.Section));
            if (tagBytes > 0)
                section.Tag.Write(to);
            to.U16((ushort)header.Id.Length);
            to.Raw(header.Id);
            to.I64(section.ExpirationTime);
            to.Raw(header.Value[^SectionHeader.BytesBehind(section.Size)..]);
        }

        for (; _page < SectionPages.CountOf(section.Size); _page++)
        {
            if (_page > 0 && to.Length >= ChunkBytes)
                return false;
            var offset = (long)_page * ContentLimits.PageSizeBytes;
            if (isLarge && offset > 0 && offset % PieceBytes == 0)
            {
                to.U32((uint)(sizeof(byte) + Math.Min(PieceBytes, section.Size - offset)));
                to.U8((byte)StoreDumpRecord.Piece);
            }

            var length = (int)Math.Min(ContentLimits.PageSizeBytes, section.Size - offset);
            SectionPages.Copy(Find(new RecordKey(header.Id).Of(_page)), 0, to.Space(length));
        }

        return true;
    }

    /// <summary>Empty for a page that was never written.</summary>
    private ReadOnlySpan<byte> Find(scoped RecordKey key) => parts[RecordHashTable.NumberOf(key.Hash, parts.Count)].ValueOf(key);
}

using System.Buffers.Binary;

namespace Checkpoint.Protocol;

/// <summary>Copies <see cref="StoreDumpRecord"/>s into an export file, however their bytes are cut into chunks.</summary>
/// <param name="isWanted">Is asked for each checkpoint.</param>
internal sealed class DumpCopy(ExportWriter file, Func<CheckpointName, bool> isWanted)
{
    private readonly WireWriter _partial = new();
    private bool _isWanted;

    public List<ExportedCheckpoint> Checkpoints { get; } = [];

    public bool IsBetweenRecords => _partial.Length == 0;

    /// <exception cref="InvalidDataException">These are no records.</exception>
    public void Add(ReadOnlyMemory<byte> chunk)
    {
        while (!chunk.IsEmpty)
        {
            var missing = Math.Min(chunk.Length, RecordBytes() - _partial.Length);
            _partial.Raw(chunk.Span[..missing]);
            chunk = chunk[missing..];
            if (_partial.Length < RecordBytes())
                continue;
            Take(new WireReader(_partial.Written[sizeof(uint)..]));
            _partial.Clear();
        }
    }

    /// <summary>As far as is known: at first only the length is needed.</summary>
    private int RecordBytes()
    {
        if (!BinaryPrimitives.TryReadInt32LittleEndian(_partial.Written.Span, out var length))
            return sizeof(uint);
        return length is > 0 and <= ExportFormat.RecordMaxBytes
            ? sizeof(uint) + length
            : throw new InvalidDataException("checkpointd sent no valid dump");
    }

    private void Take(WireReader record)
    {
        var kind = (StoreDumpRecord)record.U8();
        if (kind == StoreDumpRecord.Checkpoint)
        {
            var name = record.Name();
            _isWanted = isWanted(name);
            if (!_isWanted)
                return;
            var (attributes, retention, creationTime) = (record.Attributes(), record.I64(), record.I64());
            file.Checkpoint(name, attributes, retention, record.Remaining > 0 ? record.Limits() : null);
            Checkpoints.Add(new(name, 0, 0, 0, 0, creationTime));
        }
        else if (_isWanted && kind == StoreDumpRecord.LargeSection)
        {
            file.LargeSection(record.I64());
        }
        else if (_isWanted && kind == StoreDumpRecord.Piece)
        {
            Checkpoints[^1] = Checkpoints[^1] with { Bytes = Checkpoints[^1].Bytes + record.Remaining };
            file.Piece(record.Raw(record.Remaining).Span);
        }
        else if (_isWanted)
        {
            var checkpoint = Checkpoints[^1];
            Checkpoints[^1] = kind switch
            {
                StoreDumpRecord.Corrupted => checkpoint with { Corrupted = checkpoint.Corrupted + 1 },
                StoreDumpRecord.Ephemeral => checkpoint with { Ephemeral = checkpoint.Ephemeral + 1 },
                _ => checkpoint with { Sections = checkpoint.Sections + 1, Bytes = checkpoint.Bytes + WriteSection(kind, record) },
            };
        }
    }

    private int WriteSection(StoreDumpRecord kind, WireReader record)
    {
        var tag = kind == StoreDumpRecord.TaggedSection ? SectionTag.Read(ref record) : default;
        var (id, expirationTime, data) = (record.Section(), record.I64(), record.Raw(record.Remaining));
        file.Section(id, expirationTime, data.Span, tag);
        return data.Length;
    }
}

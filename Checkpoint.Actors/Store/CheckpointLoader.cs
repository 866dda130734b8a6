using System.Buffers.Binary;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>
/// Builds tables from a store's rows, which arrive in key order. Every part is stamped with the checkpoint's sequence, so equal stored
/// checkpoints give equal tables. A table has fewer parts than were stored if <c>memory-max</c> has been lowered.
/// </summary>
internal sealed class CheckpointLoader(ContentMemory memory)
{
    private readonly List<StoredCheckpoint> _checkpoints = [];

    /// <summary>The pages of the part that is being read.</summary>
    private readonly WireWriter _pages = new();
    private readonly WireWriter _changes = new();

    /// <summary>The change rows whose keys have gone round the circle. They arrive first, and apply last.</summary>
    private readonly List<(long Key, byte[] Value, ulong Checksum)> _wrapped = [];
    private int _part;
    private int _storedParts;

    public IReadOnlyList<StoredCheckpoint> Checkpoints => _checkpoints;

    /// <summary>Those of the checkpoint that is being read.</summary>
    public CheckpointRows? Rows { get; private set; }

    private SectionTable Table => _checkpoints[^1].Table;

    private long NextChangeKey => StoreFormat.KeyOfChanges(Rows!.Number, Rows.NextChangeRow);

    /// <param name="value">Of the checkpoint's own row, without its checksum.</param>
    public IncarnationId BeginCheckpoint(long number, ReadOnlySpan<byte> value, ulong checksum)
    {
        EndCheckpoint();
        var checkpoint = StoreFormat.ReadCheckpoint(value, out var written, out var firstChangeRow);
        _checkpoints.Add(new(checkpoint.State, SectionTable.Empty(checkpoint.State.Attributes, checkpoint.Sequence, memory), written));
        _storedParts = checkpoint.PartCount;
        Rows = new(number, checksum, firstChangeRow);
        Rows.Resize(_storedParts);
        for (var part = 0; part < Math.Min(_storedParts, memory.PartsMax); part++)
            Table.Records.Restore(part, checkpoint.Sequence, 0, 0);
        return checkpoint.State.Incarnation;
    }

    /// <param name="value">Of a further row, without its checksum.</param>
    public void Take(long key, ReadOnlySpan<byte> value, ulong checksum)
    {
        var (_, kind, index) = StoreFormat.PlaceOf(key);
        if (kind == RowKind.Slice)
        {
            var part = index / StoreFormat.SlicesMax;
            TakePages(part, value);
            Rows!.OnSliceLoaded(part, checksum);
        }
        else if (kind == RowKind.WholePart)
        {
            TakePages(index, value[sizeof(long)..]);
            Rows!.OnWhole(index, checksum, appliesFrom: BinaryPrimitives.ReadInt64LittleEndian(value));
        }
        else if (key < NextChangeKey)
        {
            _wrapped.Add((key, value.ToArray(), checksum));
        }
        else
        {
            TakeChanges(key, value, checksum);
        }
    }

    public void EndCheckpoint()
    {
        if (Rows is null)
            return;
        EndPart();
        _wrapped.ForEach(row => TakeChanges(row.Key, row.Value, row.Checksum));
        _wrapped.Clear();

        var table = Table;
        table.Records.Recount();
        Rows.OnLoaded(table.Records.Parts, _changes);
        foreach (var part in table.Records.Parts)
            foreach (var record in part.Records)
                if (record.Page == PageRecord.Header)
                    table.Account(record.Id, part, null, SectionHeader.Check(record.Value));
    }

    /// <summary>Frees the tables after a failed load.</summary>
    public void Release() => _checkpoints.ForEach(static checkpoint => checkpoint.Table.Release());

    private void TakePages(int part, ReadOnlySpan<byte> pages)
    {
        if (part >= _storedParts)
            throw new StoreDamagedException($"{_checkpoints[^1].State.Name} has {_storedParts} parts, and a row of part {part}");
        if (part != _part)
            EndPart();
        _part = part;
        _pages.Raw(pages);
    }

    private void TakeChanges(long key, ReadOnlySpan<byte> value, ulong checksum)
    {
        if (key != NextChangeKey)
            throw new StoreDamagedException($"row {NextChangeKey} is missing, or row {key} is of another commit");
        EndPart();
        _changes.Clear();
        _changes.Raw(value);
        ChangeCodec.Apply(_changes.Written, hash =>
        {
            var applies = Rows!.OnChange(RecordHashTable.NumberOf(hash, _storedParts));
            return applies ? PartOf(hash) : null;
        });
        Rows!.OnChangeRow(checksum, value.Length);
    }

    private TablePart PartOf(uint hash) => Table.Records.Parts[RecordHashTable.NumberOf(hash, Table.Records.Parts.Count)];

    private void EndPart()
    {
        if (_pages.Length == 0)
            return;
        var (records, bytes) = (0, 0);
        for (var reader = new WireReader(_pages.Written); reader.Remaining > 0; records++)
        {
            var (id, _, value) = (reader.Raw(reader.U16()), reader.I32(), reader.Bytes());
            bytes += PageRecord.SizeOf(id.Length, value.Length);
        }

        var table = Table;
        var part = PartOf((uint)_part);
        part.Reserve(records, bytes);
        for (var reader = new WireReader(_pages.Written); reader.Remaining > 0;)
            Put(table, part, reader.Raw(reader.U16()).Span, reader.I32(), reader.Bytes().Span);
        _pages.Clear();
    }

    private static void Put(SectionTable table, TablePart part, ReadOnlySpan<byte> id, int page, ReadOnlySpan<byte> value)
    {
        var key = new RecordKey(id).Of(page);
        if (table.Records.PartOf(key) != part)
            throw new StoreDamagedException($"a page of part {table.Records.PartOf(key).Number} lies in part {part.Number}");
        value.CopyTo(part.Edit(key, value.Length, isKept: false));
    }
}

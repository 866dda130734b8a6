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
    private int _part;
    private int _storedParts;

    public IReadOnlyList<StoredCheckpoint> Checkpoints => _checkpoints;

    public void BeginCheckpoint(CheckpointDelta checkpoint, long written)
    {
        EndCheckpoint();
        var table = SectionTable.Empty(checkpoint.State.Attributes, checkpoint.Sequence, memory);
        _checkpoints.Add(new(checkpoint.State, table, written));
        _storedParts = checkpoint.PartCount;
        for (var number = 0; number < Math.Min(checkpoint.PartCount, memory.PartsMax); number++)
            table.Records.Restore(number, checkpoint.Sequence, 0, 0);
    }

    /// <param name="slice">The value of a row, without its checksum.</param>
    public void Take(int part, ReadOnlySpan<byte> slice)
    {
        if (part >= _storedParts)
            throw new StoreDamagedException($"{_checkpoints[^1].State.Name} has {_storedParts} parts, and a row of part {part}");
        if (part != _part)
            EndPart();
        _part = part;
        _pages.Raw(slice);
    }

    public void EndCheckpoint() => EndPart();

    /// <summary>Frees the tables after a failed load.</summary>
    public void Release() => _checkpoints.ForEach(static checkpoint => checkpoint.Table.Release());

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

        var table = _checkpoints[^1].Table;
        var part = table.Records.Extend(RecordHashTable.NumberOf((uint)_part, table.Records.Parts.Count), records, bytes);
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
        if (page == PageRecord.Header)
            table.Account(id, part, null, SectionHeader.Check(value));
    }
}

using Checkpoint.Actors.Content;
using Checkpoint.Actors.Storage;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Saving;

/// <summary>
/// Makes tables of a store's rows, which come in the order of their keys. Every part gets the copy's sequence as its stamp, so equal copies give equal tables.
/// A table has fewer parts than its copy where <c>memory-max</c> has been lowered.
/// </summary>
internal sealed class CopyLoader(ContentMemory memory)
{
    private readonly List<StoredCopy> _copies = [];

    /// <summary>The pages of the part that is being read.</summary>
    private readonly WireWriter _pages = new();
    private int _part;
    private int _storedParts;

    public IReadOnlyList<StoredCopy> Copies => _copies;

    public void BeginCopy(CopyChange copy, long written)
    {
        EndCopy();
        var table = SectionTable.Empty(copy.State.Attributes, copy.Sequence, memory);
        _copies.Add(new(copy.State, table, written));
        _storedParts = copy.PartCount;
        for (var number = 0; number < Math.Min(copy.PartCount, memory.PartsMax); number++)
            table.Store.Restore(number, copy.Sequence, 0, 0);
    }

    /// <param name="slice">The value of a row, without its checksum.</param>
    public void Take(int part, ReadOnlySpan<byte> slice)
    {
        if (part >= _storedParts)
            throw new StoreDamagedException($"{_copies[^1].State.Name} has {_storedParts} parts, and a row of part {part}");
        if (part != _part)
            EndPart();
        _part = part;
        _pages.Raw(slice);
    }

    public void EndCopy() => EndPart();

    /// <summary>Nobody gets the tables.</summary>
    public void Release() => _copies.ForEach(static copy => copy.Table.Release());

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

        var table = _copies[^1].Table;
        var part = table.Store.Extend(RecordStore.NumberOf((uint)_part, table.Store.Parts.Count), records, bytes);
        for (var reader = new WireReader(_pages.Written); reader.Remaining > 0;)
            Put(table, part, reader.Raw(reader.U16()).Span, reader.I32(), reader.Bytes().Span);
        _pages.Clear();
    }

    private static void Put(SectionTable table, TablePart part, ReadOnlySpan<byte> id, int page, ReadOnlySpan<byte> value)
    {
        var key = new RecordKey(id).Of(page);
        if (table.Store.PartOf(key) != part)
            throw new StoreDamagedException($"a page of part {table.Store.PartOf(key).Number} lies in part {part.Number}");
        value.CopyTo(part.Edit(key, value.Length, isKept: false));
        if (page == PageRecord.Header)
            table.Account(id, part, null, SectionHeader.Check(value));
    }
}

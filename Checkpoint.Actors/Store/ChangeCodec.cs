using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>The entries of a change row (docs/WIRE.md, "The content store"). Each gives the new state of records, and no operation.</summary>
internal static class ChangeCodec
{
    private const byte Removal = 1;
    private const byte Put = 2;

    /// <returns>False if the part's block is freed.</returns>
    public static bool TryWrite(WireWriter to, PartSnapshot part, Dictionary<uint, RecordChange> changes)
    {
        foreach (var (hash, change) in changes)
        {
            if (!change.HasRemoval)
                continue;
            to.U8(Removal);
            to.U32(hash);
        }

        return part.TryVisit(record =>
        {
            if (changes.TryGetValue(record.Hash, out var change))
                WritePut(to, record, change);
        });
    }

    /// <param name="partOf">The part to which an entry with this hash is applied; null if that part was written whole later.</param>
    /// <exception cref="WireFormatException">The row is malformed.</exception>
    public static void Apply(ReadOnlyMemory<byte> row, Func<uint, TablePart?> partOf)
    {
        for (var from = new WireReader(row); from.Remaining > 0;)
        {
            var part = from.U8() switch
            {
                Removal => ApplyRemoval(from.U32(), partOf),
                Put => ApplyPut(ref from, partOf),
                var kind => throw new WireFormatException($"a change of kind {kind}"),
            };
            part?.Compact();
        }
    }

    private static void WritePut(WireWriter to, PageRecord record, RecordChange change)
    {
        var value = record.Value;
        to.U8(Put);
        to.U16((ushort)record.Id.Length);
        to.Raw(record.Id);
        to.I32(record.Page);
        to.U16((ushort)value.Length);
        for (var range = change.NextRange(0, value.Length); range.End > range.Start; range = change.NextRange(range.End, value.Length))
        {
            to.U16((ushort)(range.End - range.Start));
            to.U16((ushort)range.Start);
            to.Raw(value[range.Start..range.End]);
        }

        to.U16(0);
    }

    private static TablePart? ApplyRemoval(uint hash, Func<uint, TablePart?> partOf)
    {
        var part = partOf(hash);
        part?.RemoveAll(hash);
        return part;
    }

    private static TablePart? ApplyPut(ref WireReader from, Func<uint, TablePart?> partOf)
    {
        var id = from.Raw(from.U16());
        var key = new RecordKey(id.Span).Of(from.I32());
        var valueLength = from.U16();
        var part = partOf(key.Hash);
        var value = part is null ? default : part.Edit(key, valueLength, isKept: true);
        part?.Note(key.Hash, default); // Its length may be all that changes.
        for (var length = from.U16(); length > 0; length = from.U16())
        {
            var start = from.U16();
            var bytes = from.Raw(length);
            if (start + length > valueLength)
                throw new WireFormatException("a change lies beyond the end of its record");
            if (part is null)
                continue;
            bytes.Span.CopyTo(value[start..]);
            part.Note(key.Hash, RecordChange.Of(start, length));
        }

        return part;
    }
}

using System.Buffers.Binary;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// Lists a table part by part, without state. A cursor is a hash with its bits reversed. In that order each part is one range,
/// however parts are split or merged between the steps, so a section that exists throughout is listed exactly once.
/// </summary>
internal static class SectionScan
{
    /// <summary>A page of several parts stops at this size, so that it travels in one frame unless a single part is larger.</summary>
    private const int PageBytes = 32 * 1024;

    /// <summary>Room for a usual part with its data, below the size of the large object heap.</summary>
    private const int LoadedPageBytes = 80 * 1024;

    /// <summary>A part of large sections lists few or none, so a step takes further parts until its page has this size.</summary>
    private const int StepBytesMin = 4 * 1024;

    /// <summary>Most records of large sections are pages, which a step only skips.</summary>
    private const long StepWork = 2048 * ContentWork.PerElement;

    /// <returns>An encoded <see cref="ScanPage"/> of at least one part.</returns>
    public static ReadOnlyMemory<byte> Step(SectionTable table, uint cursor) =>
        List(table, cursor, StepWork, StepBytesMin, dataAfter: null);

    /// <summary>The same with further parts, while there is work (<see cref="ContentWork"/>) left.</summary>
    /// <param name="dataAfter">With it, the result is a <see cref="LoadedPage"/> with the data that has changed after it.</param>
    public static ReadOnlyMemory<byte> Steps(SectionTable table, uint cursor, long work, long? dataAfter = null) =>
        List(table, cursor, work, PageBytes, dataAfter);

    /// <returns>The number of the part at which the cursor stands, and the cursor behind that part.</returns>
    public static (int Number, uint Next) PartAt(uint cursor, int partCount)
    {
        var number = RecordHashTable.NumberOf(Reverse(cursor), partCount);

        // The ranges of a table have two sizes, so the next part begins after one or two of the smaller size.
        var step = (1L << 32) / System.Numerics.BitOperations.RoundUpToPowerOf2((uint)partCount);
        var next = (cursor / step * step) + step;
        if (next <= uint.MaxValue && RecordHashTable.NumberOf(Reverse((uint)next), partCount) == number)
            next += step;
        return (number, unchecked((uint)next));
    }

    /// <summary>Whether the record is the header of a section that does not lie before the cursor.</summary>
    public static bool IsListed(PageRecord record, uint cursor) => record.Page == PageRecord.Header && Reverse(record.Hash) >= cursor;

    /// <summary>The sections of one step, sorted so that all hosts have them in the same order.</summary>
    public static (List<SectionId> Ids, uint Next) IdsAt(SectionTable table, uint cursor)
    {
        var (number, next) = PartAt(cursor, table.Records.Parts.Count);
        List<SectionId> ids = [];
        foreach (var record in table.Records.Parts[number].Records)
            if (IsListed(record, cursor))
                ids.Add(new(record.Id.ToArray()));
        ids.Sort(static (left, right) => left.Bytes.Span.SequenceCompareTo(right.Bytes.Span));
        return (ids, next);
    }

    private static ReadOnlyMemory<byte> List(SectionTable table, uint cursor, long work, int bytes, long? dataAfter)
    {
        var page = dataAfter is null ? new WireWriter() : new WireWriter(LoadedPageBytes);
        page.U32(0);
        do
        {
            cursor = ListPart(table, cursor, page, dataAfter, out var records);
            work -= (records + 1) * ContentWork.PerElement;
        }
        while (cursor != 0 && work > 0 && page.Length < bytes);

        page.PatchU32(0, cursor);
        return page.Written;
    }

    /// <returns>The next cursor.</returns>
    private static uint ListPart(SectionTable table, uint cursor, WireWriter page, long? dataAfter, out int records)
    {
        var parts = table.Records.Parts;
        var (number, next) = PartAt(cursor, parts.Count);
        records = parts[number].Count;
        foreach (var record in parts[number].Records)
        {
            if (!IsListed(record, cursor))
                continue;
            page.U16((ushort)record.Id.Length);
            page.Raw(record.Id);
            var section = SectionHeader.Read(record.Value);
            section.Facts.Write(page);
            if (dataAfter is { } after)
                WriteData(page, section, record.Value, after);
        }

        return next;
    }

    /// <summary>Only a section of up to one page has its data in the record of its header.</summary>
    private static void WriteData(WireWriter page, SectionOutline section, ReadOnlySpan<byte> record, long after)
    {
        var hasData = section.Sequence > after && !section.IsCorrupted && SectionHeader.BytesBehind(section.Size) == section.Size;
        page.Bool(hasData);
        if (!hasData)
            return;
        page.I64(section.LastUpdate);
        page.Bytes(record[^(int)section.Size..]);
    }

    private static uint Reverse(uint bits)
    {
        bits = ((bits >> 1) & 0x5555_5555) | ((bits & 0x5555_5555) << 1);
        bits = ((bits >> 2) & 0x3333_3333) | ((bits & 0x3333_3333) << 2);
        bits = ((bits >> 4) & 0x0F0F_0F0F) | ((bits & 0x0F0F_0F0F) << 4);
        return BinaryPrimitives.ReverseEndianness(bits);
    }
}

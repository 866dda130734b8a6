using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>
/// Lists a table one part at a time, without state. A cursor is a hash with its bits reversed. In that order each part is one range,
/// however parts are split or merged between the steps, so a section that exists throughout is listed exactly once.
/// </summary>
internal static class SectionScan
{
    /// <returns>An encoded <see cref="ScanPage"/>.</returns>
    public static ReadOnlyMemory<byte> Step(SectionTable table, uint cursor)
    {
        var parts = table.Records.Parts;
        var number = RecordHashTable.NumberOf(Reverse(cursor), parts.Count);

        // The ranges of a table have two sizes, so the next part begins after one or two of the smaller size.
        var step = (1L << 32) / System.Numerics.BitOperations.RoundUpToPowerOf2((uint)parts.Count);
        var next = (cursor / step * step) + step;
        if (next <= uint.MaxValue && RecordHashTable.NumberOf(Reverse((uint)next), parts.Count) == number)
            next += step;

        var page = new WireWriter();
        page.U32(unchecked((uint)next));
        foreach (var record in parts[number].Records)
        {
            if (record.Page != PageRecord.Header || Reverse(record.Hash) < cursor)
                continue;
            page.U16((ushort)record.Id.Length);
            page.Raw(record.Id);
            SectionHeader.Read(record.Value).Facts.Write(page);
        }

        return page.Written;
    }

    private static uint Reverse(uint bits)
    {
        var reversed = 0u;
        for (var bit = 0; bit < 32; bit++)
            reversed = (reversed << 1) | ((bits >> bit) & 1);
        return reversed;
    }
}

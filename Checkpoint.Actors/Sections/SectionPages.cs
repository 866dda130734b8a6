using Checkpoint.Actors.Memory;

namespace Checkpoint.Actors.Content;

/// <summary>The arithmetic of a section's pages.</summary>
internal static class SectionPages
{
    /// <summary>A record's share of its part's index, which is between three eighths and three quarters full.</summary>
    private const int IndexBytes = 12;

    /// <summary>Dead records are counted for small sections in full, and for larger ones up to this: see docs/LIMITS.md.</summary>
    private const int SlackBytesMax = 448;

    /// <summary>Pages that are records of their own: none if the bytes fit behind the header.</summary>
    public static int CountOf(long size) => size <= ContentLimits.PageSizeBytes ? 0 : (int)((size + ContentLimits.PageSizeBytes - 1) / ContentLimits.PageSizeBytes);

    /// <summary>The beginning of a range, as far as it lies in one page.</summary>
    public static (int Page, int Start, int Length) FirstOf(long offset, int length)
    {
        var start = (int)(offset % ContentLimits.PageSizeBytes);
        return ((int)(offset / ContentLimits.PageSizeBytes), start, Math.Min(length, ContentLimits.PageSizeBytes - start));
    }

    /// <summary>Fills <paramref name="to"/> from a page, and with zeros where that is too short.</summary>
    public static void Copy(ReadOnlySpan<byte> page, int start, Span<byte> to)
    {
        var bytes = page[Math.Min(start, page.Length)..Math.Min(start + to.Length, page.Length)];
        bytes.CopyTo(to);
        to[bytes.Length..].Clear();
    }

    /// <summary>Lays writes over bytes that begin at <paramref name="offset"/> of their section.</summary>
    public static void Cover(Span<byte> bytes, long offset, WriteElement[] writes)
    {
        foreach (var write in writes)
        {
            var (from, to) = (Math.Max(offset, write.Offset), Math.Min(offset + bytes.Length, write.Offset + write.Data.Length));
            if (from < to)
                write.Data.Span[(int)(from - write.Offset)..(int)(to - write.Offset)].CopyTo(bytes[(int)(from - offset)..]);
        }
    }

    /// <summary>An upper limit of <see cref="FootprintOf"/> for the sections that these records hold, not counting gaps.</summary>
    internal static long FootprintOfRecords(long count, long bytes) =>
        bytes + (count * IndexBytes) + Math.Min(bytes / TablePart.SlackDivisor, count * SlackBytesMax);

    /// <summary>Bytes of memory that a section costs a host. Gaps count, since a write into them is never refused.</summary>
    public static long FootprintOf(int idLength, long size)
    {
        var header = PageRecord.OverheadBytes + idLength + SectionHeader.LengthBytes + size;
        return header + IndexBytes + Math.Min(header / TablePart.SlackDivisor, SlackBytesMax) + ((long)CountOf(size) * PageRecord.SizeOf(idLength, 0));
    }
}

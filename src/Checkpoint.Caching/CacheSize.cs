namespace Checkpoint.Caching;

/// <param name="UsedBytes">The sum of the section sizes.</param>
internal sealed record CacheSize(CheckpointName Name, int Entries, long UsedBytes)
{
    // These follow what memory-max counts (docs/LIMITS.md). The hosts do not tell the length of the ids, so the longest is assumed.
    private const int EntryOverheadBytes = 59 + CacheKey.SectionMaxBytes;
    private const int SlackDivisor = 4;
    private const int SlackMaxBytes = 448;
    private const int PageOverheadDivisor = 50;

    /// <summary>The most that the cache takes of a host's memory-max.</summary>
    public long Footprint => FootprintOf(Entries, UsedBytes);

    public static long FootprintOfEntry(long bytes) => FootprintOf(1, bytes);

    private static long FootprintOf(long entries, long bytes)
    {
        var records = bytes + (entries * EntryOverheadBytes);
        var slack = Math.Min(records / SlackDivisor, entries * SlackMaxBytes);
        return records + slack + (bytes / PageOverheadDivisor);
    }
}

using System.Security.Cryptography;
using Checkpoint.Client;
using Checkpoint.Protocol;

namespace Checkpoint.Caching;

/// <summary>
/// Deletes the least recently used entries of a cache (<see cref="AccessRecorder"/>). In a large cache it takes the oldest of random
/// samples, because writers wait for it, and a host refuses to list millions of ids.
/// </summary>
internal static class OldestEntries
{
    /// <summary>A cache up to this size is listed whole.</summary>
    private const int SampleMaxEntries = 32_768;

    private const int SampleMinEntries = 2_048;

    /// <summary>Only the oldest eighth of a sample may go.</summary>
    private const int SampleDivisor = 8;

    private const int DeletionsAtATime = 128;

    /// <param name="amount">How much has to go.</param>
    /// <param name="weightOf">What an entry of a size counts toward that amount.</param>
    /// <returns>How many entries went.</returns>
    public static async ValueTask<int> DeleteAsync(ICheckpoint cache, CacheSize size, long amount, Func<long, long> weightOf)
    {
        var meanWeight = Math.Max(1, weightOf(size.UsedBytes / Math.Max(1, size.Entries)));
        var deleted = 0;
        for (var isSample = true; isSample && amount > 0;)
        {
            var count = Math.Clamp(2 * SampleDivisor * amount / meanWeight, SampleMinEntries, SampleMaxEntries);
            var sample = size.Entries - deleted > SampleMaxEntries ? await TrySampleAsync(cache, count).ConfigureAwait(false) : null;
            isSample = sample is not null;
            List<SectionId> victims = [];
            foreach (var entry in sample ?? await ListAsync(cache).ConfigureAwait(false))
            {
                if (amount <= 0)
                    break;
                victims.Add(entry.Id);
                amount -= weightOf(entry.Size);
            }

            foreach (var batch in victims.Chunk(DeletionsAtATime))
                await DeleteAsync(cache, batch).ConfigureAwait(false);
            deleted += victims.Count;
        }

        return deleted;
    }

    /// <summary>Whether the content is that of a cache. Attributes alone do not justify a deletion in another checkpoint.</summary>
    public static async ValueTask<bool> HasEntryAsync(ICheckpoint checkpoint)
    {
        var cursor = 0u;
        do
        {
            if (await TryScanAsync(checkpoint, cursor).ConfigureAwait(false) is not { } page)
                return false;
            foreach (var (id, _) in page.Sections)
            {
                if (await checkpoint.TryReadSectionAsync(id, EntryHead.Bytes).ConfigureAwait(false) is { } section)
                    return EntryHead.TryRead(section.Data.Span) is not null;
            }

            cursor = page.Next;
        }
        while (cursor != 0);
        return false;
    }

    /// <returns>All entries, the oldest first.</returns>
    private static async ValueTask<IEnumerable<(SectionId Id, long Size)>> ListAsync(ICheckpoint cache)
    {
        List<SectionInfo> all = [];
        await foreach (var section in cache.SectionsAsync().ConfigureAwait(false))
            all.Add(section);
        return all.OrderBy(section => section.LastUpdate).Select(section => (section.Id, section.Size));
    }

    /// <returns>Those that may go, the oldest first. Null if the cache cannot be scanned, or has become small.</returns>
    private static async ValueTask<IEnumerable<(SectionId Id, long Size)>?> TrySampleAsync(ICheckpoint cache, long count)
    {
        Dictionary<SectionId, SectionFacts> sample = [];

        // Servers must not begin at the same place, or they would evict the newer entries there too.
        var cursor = BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint)));
        for (var ends = 0; sample.Count < count; ends += cursor == 0 ? 1 : 0)
        {
            if (ends == 2 || await TryScanAsync(cache, cursor).ConfigureAwait(false) is not { } page)
                return null;
            foreach (var (id, facts) in page.Sections)
                sample[id] = facts;
            cursor = page.Next;
        }

        var oldest = sample.OrderBy(entry => entry.Value.Sequence).Take(sample.Count / SampleDivisor);
        return oldest.Select(entry => (entry.Key, entry.Value.Size));
    }

    /// <returns>Null for a checkpoint that is unlinked, or that an application has wrapped.</returns>
    private static async ValueTask<ScanPage?> TryScanAsync(ICheckpoint cache, uint cursor) =>
        cache is SessionCheckpoint own ? await own.TryScanAsync(cursor).ConfigureAwait(false) : null;

    private static async ValueTask DeleteAsync(ICheckpoint cache, SectionId[] batch)
    {
        var transaction = new CheckpointTransaction();
        foreach (var id in batch)
            transaction.Delete(id);
        await cache.CommitAsync(transaction).ConfigureAwait(false);
    }
}

namespace Checkpoint.Caching;

/// <summary>
/// Decides how much has to go, and from which cache. Among caches that share half of the memory the largest one gives way, so that a flood
/// in one application ends no sessions of another, and a cache that nobody uses any more blocks no new one. For one caller at a time.
/// </summary>
internal sealed class CacheEviction(
    ICheckpointClient client, CheckpointCacheOptions options, CacheCensus census, AccessRecorder uses, CacheLog log)
{
    /// <summary>A sixteenth goes at a time, so that a full cache is not listed for each entry.</summary>
    private const int Share = 16;

    /// <summary>Evicts if the cache is at one of its limits.</summary>
    /// <param name="footprint">Of the entry that is about to be set.</param>
    /// <returns>How much this server may write before it looks again.</returns>
    public async ValueTask<long> KeepLimitsAsync(ICheckpoint cache, long footprint)
    {
        var status = await cache.GetStatusAsync().ConfigureAwait(false);
        var size = new CacheSize(cache.Name, status.SectionCount, status.UsedBytes);
        var entriesMax = status.Attributes.MaxSections; // Another server may have raised it since the open.
        if (size.Entries >= entriesMax)
        {
            var excess = size.Entries - entriesMax + Math.Max(1, entriesMax / Share);
            await EvictAsync(cache, size, excess, _ => 1, nameof(options.MaxEntries)).ConfigureAwait(false);
            size = await SizeOfAsync(cache).ConfigureAwait(false);
        }

        if (options.SharesMemory)
            return await KeepHalfAsync(cache, size, footprint).ConfigureAwait(false);
        var step = options.MaxBytes / Share;
        if (size.UsedBytes >= options.MaxBytes)
        {
            var excess = size.UsedBytes - options.MaxBytes + step;
            await EvictAsync(cache, size, excess, bytes => bytes, nameof(options.MaxBytes)).ConfigureAwait(false);
        }

        return step;
    }

    /// <summary>After the hosts have refused a write for lack of resources.</summary>
    /// <returns>False if nothing went, because the memory is not the cause, or the caches have too little of it.</returns>
    public async ValueTask<bool> TryFreeHostsAsync(ICheckpoint cache, long footprint)
    {
        if (await census.ReadMemoryAsync().ConfigureAwait(false) is not { } memory || !memory.IsFullFor(footprint))
            return false;
        List<CacheSize> caches = [await SizeOfAsync(cache).ConfigureAwait(false)];
        if (options.SharesMemory)
            caches.AddRange(await census.ListOthersAsync(cache, caches[0], memory).ConfigureAwait(false));
        var total = caches.Sum(size => size.Footprint);
        var missing = Math.Max(memory.MissingFor(footprint), footprint);

        // Small caches are not the cause, and a neighbour that keeps growing would end every session in them.
        if (total - missing < memory.MaxBytes / Share)
            return false;
        var amount = missing + Math.Min(total / Share, memory.StepBytes);
        await EvictLargestAsync(cache, caches, amount, "the end of the hosts' memory").ConfigureAwait(false);
        return true;
    }

    private static async ValueTask<CacheSize> SizeOfAsync(ICheckpoint cache)
    {
        var status = await cache.GetStatusAsync().ConfigureAwait(false);
        return new(cache.Name, status.SectionCount, status.UsedBytes);
    }

    private async ValueTask<long> KeepHalfAsync(ICheckpoint cache, CacheSize size, long footprint)
    {
        var told = await census.ReadMemoryAsync().ConfigureAwait(false);
        var memory = told ?? new(HostMemory.DefaultMaxBytes, size.Footprint, Hosts: 1);
        var room = memory.CachesMaxBytes - footprint;
        if (room < 0 || memory.UsedBytes <= room)
            return memory.StepBytes; // No eviction helps an entry that is larger than the half, so the hosts decide on it.
        List<CacheSize> caches = [size, .. await census.ListOthersAsync(cache, size, memory).ConfigureAwait(false)];
        var excess = Math.Min(caches.Sum(one => one.Footprint), memory.UsedBytes) - room;
        if (excess > 0)
            await EvictLargestAsync(cache, caches, excess + memory.StepBytes, "the caches' half of memory-max").ConfigureAwait(false);
        return memory.StepBytes;
    }

    private async ValueTask EvictLargestAsync(ICheckpoint own, List<CacheSize> caches, long amount, string limit)
    {
        foreach (var size in caches.OrderByDescending(size => size.Footprint))
        {
            if (amount <= 0)
                return;
            if (size.Name.Equals(own.Name))
                await EvictAsync(own, size, amount, CacheSize.FootprintOfEntry, limit).ConfigureAwait(false);
            else if (!await TryEvictOtherAsync(size, amount, limit).ConfigureAwait(false))
                continue;
            amount -= size.Footprint;
        }
    }

    private async ValueTask<bool> TryEvictOtherAsync(CacheSize size, long amount, string limit)
    {
        var other = await client.TryOpenAsync(size.Name).ConfigureAwait(false);
        if (other is null)
            return false;
        await using (other.ConfigureAwait(false))
        {
            if (!await OldestEntries.HasEntryAsync(other).ConfigureAwait(false))
                return false;
            await EvictAsync(other, size, amount, CacheSize.FootprintOfEntry, limit).ConfigureAwait(false);
            return true;
        }
    }

    private async ValueTask EvictAsync(ICheckpoint cache, CacheSize size, long amount, Func<long, long> weightOf, string limit)
    {
        uses.Flush();
        var evicted = await OldestEntries.DeleteAsync(cache, size, amount, weightOf).ConfigureAwait(false);
        log.Dropped(size.Name, size.Entries, size.UsedBytes, limit, evicted);
    }
}

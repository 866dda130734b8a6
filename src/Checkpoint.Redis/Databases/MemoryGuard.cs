namespace Checkpoint.Redis;

/// <summary>
/// Keeps this host's commits within the <see cref="DatabaseLimit"/> of one checkpoint. Each host judges by its own replica, so commits of
/// several hosts at the same moment can exceed the limit together. The database's queue calls <see cref="MakeRoomAsync"/>, and its timer
/// <see cref="TrimAsync"/>.
/// </summary>
internal sealed class MemoryGuard(RedisGrant grant, IRedisHost host, Func<DatabaseLimit?> limitOf, TimeSpan timeout)
{
    /// <summary>An eviction frees the limit divided by this in addition, so that not every commit needs one.</summary>
    private const int SlackDivisor = 64;

    private const int SlackMaxBytes = 64 * 1024;

    /// <summary>All hosts trim a cache at once, so each evicts only the excess divided by this before it looks again.</summary>
    private const int TrimDivisor = 8;

    private const int TrimStepMaxBytes = 1 << 20;

    private readonly Evictor _forCommits = new(host, timeout);
    private readonly Evictor _forTrimming = new(host, timeout);

    public long Evicted => _forCommits.Evicted + _forTrimming.Evicted;

    /// <inheritdoc cref="IQueueHost.Room"/>
    public long Room => limitOf() is { } limit ? limit.MaxBytes - Used : long.MaxValue;

    /// <summary>Bytes by which a cache that may be written is above its limit; otherwise at most 0.</summary>
    public long Excess => grant.MayWrite && limitOf() is { IsCache: true } limit ? Used - limit.MaxBytes : 0;

    public long CollectionMaxBytes => DatabaseFill.CollectionMaxBytes(host, limitOf()?.MaxBytes ?? 0);

    private long Used => host.UsageOf(grant.Checkpoint)?.Bytes ?? 0;

    /// <param name="keys">The run that has made the transaction.</param>
    /// <exception cref="HostException">There is no room for the transaction.</exception>
    public async Task MakeRoomAsync(DatabaseHandle handle, ContentOp.Transaction transaction, Keyspace keys)
    {
        if (limitOf() is not { } limit)
            return;
        var written = keys.FootprintWritten;
        var excess = Used + written - limit.MaxBytes;
        if (excess <= 0)
            return;

        // After a limit was lowered, a commit evicts only for itself, so that none of them takes long.
        var replaced = await ReplacedBytesAsync(handle, transaction);
        var needed = Math.Min(excess, written) - replaced;
        if (needed <= 0)
            return;
        if (!limit.IsCache || keys.FootprintAfter > limit.MaxBytes)
            throw HostException.OutOfMemory($"this database may take {limit.MaxBytes} bytes");

        var wanted = needed + Math.Min(limit.MaxBytes / SlackDivisor, SlackMaxBytes);
        await _forCommits.EvictAsync(handle, spared: [.. keys.Ids], freed => wanted - freed);
    }

    /// <summary>Evicts keys until there is no <see cref="Excess"/>.</summary>
    public async Task TrimAsync(DatabaseHandle handle)
    {
        var hasKeys = true;
        while (hasKeys && Excess > 0)
            hasKeys = await _forTrimming.EvictAsync(handle, [], freed => freed > 0 ? 0 : TrimStep());
    }

    private long TrimStep()
    {
        var excess = Excess;
        return excess > 0 ? Math.Clamp(excess / TrimDivisor, 1, TrimStepMaxBytes) : 0;
    }

    private static SectionId? ReplacedIdOf(ContentOp change) => change switch
    {
        ContentOp.Set set => set.Id,
        ContentOp.DeleteSection delete => delete.Id,
        _ => (SectionId?)null,
    };

    private long FootprintOf(SectionId id, SectionFacts facts) =>
        facts.Sequence == SectionCondition.Absent ? 0 : host.FootprintOf(id.Length, facts.Size);

    private async Task<long> ReplacedBytesAsync(DatabaseHandle handle, ContentOp.Transaction transaction)
    {
        var bytes = 0L;
        List<ReadElement> unknown = [];
        foreach (var id in transaction.Changes.Select(ReplacedIdOf).OfType<SectionId>())
        {
            if (handle.TryLookup(id, 0, out _) is { } found)
                bytes += FootprintOf(id, found.Facts);
            else
                unknown.Add(new(id, 0, 0));
        }

        if (unknown.Count == 0)
            return bytes;
        var fetched = await handle.LookupAsync(unknown);
        return bytes + unknown.Sum(element => FootprintOf(element.Id, fetched.At(element.Id, 0)!.Value.Facts));
    }
}

using System.Security.Cryptography;

namespace Checkpoint.Redis;

/// <summary>
/// Keeps this host's commits within the <see cref="DatabaseLimit"/> of one checkpoint. Each host judges by its own replica, so commits of
/// several hosts at the same moment can exceed the limit together. Only the database's queue calls it.
/// </summary>
/// <remarks>
/// A cache needs no index by age. Keys are spread over the pages of a scan by their hash, so any page is a fair sample, and the oldest
/// keys of a sample are among the oldest of all.
/// </remarks>
internal sealed class MemoryGuard(RedisGrant grant, IRedisHost host, Func<DatabaseLimit?> limitOf, TimeSpan timeout)
{
    private const int SampleMin = 64;

    /// <summary>The oldest keys of a sample are its size divided by this.</summary>
    private const int OldestDivisor = 4;

    /// <summary>An eviction frees the limit divided by this in addition, so that not every commit needs one.</summary>
    private const int SlackDivisor = 64;

    private const int SlackMaxBytes = 64 * 1024;
    private const int KeysAtOnce = 1024;

    private readonly Queue<(SectionId Id, SectionFacts Facts)> _oldest = new();
    private IncarnationId _sampled;

    /// <summary>Hosts begin at different places, so that they do not choose the same keys.</summary>
    private uint _cursor = (uint)RandomNumberGenerator.GetInt32(int.MaxValue);

    public long Evicted { get; private set; }

    public bool HasLimit => limitOf() is not null;

    /// <param name="patchGrowth">Bytes by which its patches make sections longer.</param>
    /// <exception cref="HostException">There is no room for the transaction.</exception>
    public async ValueTask MakeRoomAsync(DatabaseHandle handle, ContentOp.Transaction transaction, long patchGrowth)
    {
        if (limitOf() is not { } limit)
            return;
        var written = patchGrowth + transaction.Changes.OfType<ContentOp.Set>().Sum(set => host.FootprintOf(set.Id.Length, set.Data.Length));
        var excess = (host.UsageOf(grant.Checkpoint)?.Bytes ?? 0) + written - limit.MaxBytes;
        if (written == 0 || excess <= 0)
            return;

        // After a limit was lowered, each commit does a share of the eviction, so that none of them takes long.
        var needed = Math.Min(excess, written);
        if (limit.IsCache && written <= limit.MaxBytes)
            await EvictAsync(handle, transaction, needed + Math.Min(limit.MaxBytes / SlackDivisor, SlackMaxBytes));
        else if (await ReplacedBytesAsync(handle, transaction) < needed)
            throw HostException.OutOfMemory($"this database may take {limit.MaxBytes} bytes");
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

    private async Task EvictAsync(DatabaseHandle handle, ContentOp.Transaction transaction, long bytes)
    {
        var spared = transaction.Conditions.Select(condition => condition.Id).ToHashSet();
        var began = host.Clock.GetTimestamp();
        if (_sampled != handle.Incarnation)
            _oldest.Clear();
        while (bytes > 0)
        {
            if (host.Clock.GetElapsedTime(began) > timeout)
                throw new HostException(AisStatus.TryAgain, "TRYAGAIN nothing was applied, because no keys could be evicted in time");
            if (_oldest.Count == 0)
                await SampleAsync(handle, spared);
            if (_oldest.Count == 0)
                return;
            bytes -= await DeleteAsync(handle, Take(handle, spared, bytes));
        }
    }

    private async Task SampleAsync(DatabaseHandle handle, HashSet<SectionId> spared)
    {
        Dictionary<SectionId, SectionFacts> sample = [];
        var first = _cursor;
        var hasWrapped = false;
        while (sample.Count < SampleMin && !(hasWrapped && _cursor >= first))
        {
            var page = await handle.ScanAsync(_cursor);
            foreach (var (id, facts) in page.Sections.Where(section => !section.Id.IsDefault && !spared.Contains(section.Id)))
                sample[id] = facts;
            _cursor = page.Next;
            if (hasWrapped && _cursor == 0)
                break;
            hasWrapped |= _cursor == 0;
        }

        _sampled = handle.Incarnation;
        foreach (var (id, facts) in sample.OrderBy(pair => pair.Value.Sequence).Take((sample.Count + OldestDivisor - 1) / OldestDivisor))
            _oldest.Enqueue((id, facts));
    }

    /// <summary>Leaves out the keys that are known to have changed since the sample.</summary>
    private List<(SectionId Id, SectionFacts Facts)> Take(DatabaseHandle handle, HashSet<SectionId> spared, long bytes)
    {
        List<(SectionId Id, SectionFacts Facts)> taken = [];
        while (bytes > 0 && taken.Count < KeysAtOnce && _oldest.Count > 0)
        {
            var (id, facts) = _oldest.Dequeue();
            if (spared.Contains(id) || (handle.TryLookup(id, 0, out _) is { } now && now.Facts.Sequence != facts.Sequence))
                continue;
            taken.Add((id, facts));
            bytes -= FootprintOf(id, facts);
        }

        return taken;
    }

    /// <returns>The bytes that were freed: none if one of the keys has changed meanwhile.</returns>
    private async Task<long> DeleteAsync(DatabaseHandle handle, List<(SectionId Id, SectionFacts Facts)> keys)
    {
        if (keys.Count == 0)
            return 0;
        var deletion = new ContentOp.Transaction(
            keys.ConvertAll(key => new SectionCondition(key.Id, key.Facts.Sequence)),
            keys.ConvertAll(ContentOp (key) => new ContentOp.DeleteSection(key.Id)));
        try
        {
            var isDeleted = await handle.CommitAsync(deletion);
            if (!isDeleted)
                return 0;
        }
        catch (HostException failed) when (failed.IsUnknown)
        {
            throw new HostException(AisStatus.TryAgain, "TRYAGAIN nothing was applied, because an eviction was not confirmed");
        }

        Evicted += keys.Count;
        return keys.Sum(key => FootprintOf(key.Id, key.Facts));
    }
}

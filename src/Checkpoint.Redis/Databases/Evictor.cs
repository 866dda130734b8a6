using System.Security.Cryptography;

namespace Checkpoint.Redis;

/// <summary>Deletes the keys of a cache that were written longest ago. Not thread-safe.</summary>
/// <remarks>
/// A cache needs no index by age. Keys are spread over the pages of a scan by their hash, so any page is a fair sample, and the oldest
/// keys of a sample are among the oldest of all.
/// </remarks>
internal sealed class Evictor(IRedisHost host, TimeSpan timeout)
{
    private const int SampleMin = 64;

    /// <summary>The oldest keys of a sample are its size divided by this.</summary>
    private const int OldestDivisor = 4;

    private const int KeysAtOnce = 1024;

    private readonly Queue<(SectionId Id, SectionFacts Facts)> _oldest = new();
    private IncarnationId _sampled;

    /// <summary>Hosts begin at different places, so that they do not choose the same keys.</summary>
    private uint _cursor = (uint)RandomNumberGenerator.GetInt32(int.MaxValue);

    public long Evicted { get; private set; }

    /// <param name="missing">Given the bytes that this call has freed, how many it should still free. It is asked before each deletion.</param>
    /// <returns>False if all keys were evicted that are not spared, and that was not enough.</returns>
    public async Task<bool> EvictAsync(DatabaseHandle handle, HashSet<SectionId> spared, Func<long, long> missing)
    {
        var freed = 0L;
        var began = host.Clock.GetTimestamp();
        if (_sampled != handle.Incarnation)
            _oldest.Clear();
        while (missing(freed) > 0)
        {
            if (host.Clock.GetElapsedTime(began) > timeout)
                throw new HostException(AisStatus.TryAgain, Reply.Error.TryAgain("no keys could be evicted in time"));
            if (_oldest.Count == 0)
                await SampleAsync(handle, spared);
            if (_oldest.Count == 0)
                return false;
            freed += await DeleteAsync(handle, Take(handle, spared, missing(freed)));
        }

        return true;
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
            bytes -= host.FootprintOf(id.Length, facts.Size);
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
            keys.ConvertAll(ContentOp (key) => new ContentOp.DeleteSection(key.Id)))
        {
            Events = KeyEventCodec.Encode(Enumerable.Range(0, keys.Count).Select(index => (index, "evicted"))),
        };
        try
        {
            var isDeleted = await handle.CommitAsync(deletion);
            if (!isDeleted)
                return 0;
        }
        catch (HostException failed) when (failed.IsUnknown)
        {
            throw new HostException(AisStatus.TryAgain, Reply.Error.TryAgain("an eviction was not confirmed"));
        }

        Evicted += keys.Count;
        return keys.Sum(key => host.FootprintOf(key.Id.Length, key.Facts.Size));
    }
}

using Checkpoint.Client;
using Checkpoint.Protocol;

namespace Checkpoint.Caching;

/// <summary>Asks a host for its memory, and for the caches that share half of it.</summary>
internal sealed class CacheCensus(ICheckpointClient client, CacheLog log)
{
    /// <summary>
    /// A cache that shares the half declares this as its <see cref="CheckpointAttributes.CheckpointSize"/>. No host enforces that
    /// attribute, an existing cache can raise it, and exports and mirrors keep it. The smallest limits of a cache allow the value.
    /// </summary>
    public const long Mark = 12_613;

    /// <summary>A checkpoint below this part of the memory is not examined, which limits the calls in a cluster with very many.</summary>
    private const int NegligibleDivisor = 2048;

    /// <summary>Writers wait for the answer, which may need the journal.</summary>
    private static readonly TimeSpan ShowTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Whether a checkpoint has the mark, for those where that cannot change.</summary>
    private readonly Dictionary<IncarnationId, bool> _isMarked = [];

    private readonly ListingPace _pace = new();

    /// <summary>The other caches of the last listing.</summary>
    private readonly List<(CheckpointName Name, IncarnationId Incarnation)> _known = [];

    /// <returns>Null if the service does not tell.</returns>
    public async ValueTask<HostMemory?> ReadMemoryAsync()
    {
        if (client.Unwrap() is not { IsFake: false } own)
            return null;
        var status = await own.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), default)
            .ConfigureAwait(false);
        return new(status.BytesMax, status.BytesUsed, Math.Max(1, status.Nodes.Count(node => node.InView)));
    }

    /// <summary>For one caller at a time.</summary>
    public async ValueTask<List<CacheSize>> ListOthersAsync(ICheckpoint cache, CacheSize size, HostMemory memory)
    {
        if (client.Unwrap() is not { } own)
            return [];
        if (!_pace.IsDue && await TryMeasureKnownAsync(own).ConfigureAwait(false) is { } known
            && _pace.TrySkip(RestOf(known), memory.StepBytes))
            return known;
        var (caches, rows) = await FindAsync(own, cache, memory).ConfigureAwait(false);
        _pace.Listed(rows, caches.Count + 1, RestOf(caches));
        return caches;

        long RestOf(List<CacheSize> others) => memory.UsedBytes - size.Footprint - others.Sum(other => other.Footprint);
    }

    private static async ValueTask<SessionProtocol.Answer> ShowAsync(CheckpointClient own, CheckpointName name)
    {
        var question = own.Calls.Make(new SessionProtocol.ShowCheckpoint(name), ShowTimeout, expected: AisStatus.NotExist);
        return await own.Calls.RunAsync(question, default).ConfigureAwait(false);
    }

    /// <returns>Null if one of them is gone, or the hosts cannot answer at present.</returns>
    private async ValueTask<List<CacheSize>?> TryMeasureKnownAsync(CheckpointClient own)
    {
        List<CacheSize> caches = [];
        foreach (var (name, incarnation) in _known)
        {
            var answer = await ShowAsync(own, name).ConfigureAwait(false);
            if (answer.Body is not SessionProtocol.CheckpointDetail detail || detail.Incarnation != incarnation)
                return null;
            caches.Add(new(name, detail.NumSections, detail.UsedSize));
        }

        return caches;
    }

    /// <returns>The other caches, and the number of all checkpoints.</returns>
    private async ValueTask<(List<CacheSize> Caches, int Rows)> FindAsync(CheckpointClient own, ICheckpoint cache, HostMemory memory)
    {
        var all = await own.ListAsync().ConfigureAwait(false);
        foreach (var gone in _isMarked.Keys.Except(all.Select(other => other.Incarnation)).ToList())
            _isMarked.Remove(gone);
        List<CacheSize> caches = [];
        _known.Clear();
        var mayAsk = true;
        foreach (var other in all.Where(other => !other.IsUnlinked && other.Incarnation != cache.Incarnation))
        {
            var size = new CacheSize(other.Name, other.SectionCount, other.UsedBytes);
            if (mayAsk && size.Footprint >= memory.MaxBytes / NegligibleDivisor && !_isMarked.ContainsKey(other.Incarnation))
                mayAsk = await TryExamineAsync(own, other.Name).ConfigureAwait(false);
            if (!_isMarked.GetValueOrDefault(other.Incarnation))
                continue;
            caches.Add(size);
            _known.Add((other.Name, other.Incarnation));
        }

        return (caches, all.Count);
    }

    /// <returns>False if the hosts cannot answer at present. The next listing asks again.</returns>
    private async ValueTask<bool> TryExamineAsync(CheckpointClient own, CheckpointName name)
    {
        var answer = await ShowAsync(own, name).ConfigureAwait(false);
        if (answer.Body is not SessionProtocol.CheckpointDetail detail)
        {
            log.NotExamined(name, answer.Reason);
            return !answer.Status.IsOutage();
        }

        // A cache that 0.9 has stored gets the mark when a newer server starts.
        var attributes = detail.Attributes;
        if (attributes is not { MaxSectionIdSize: CacheKey.SectionMaxBytes, CheckpointSize: 0 })
            _isMarked[detail.Incarnation] = attributes is { MaxSectionIdSize: CacheKey.SectionMaxBytes, CheckpointSize: Mark };
        return true;
    }
}

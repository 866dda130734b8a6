using System.Collections.Concurrent;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Map;

/// <summary>
/// The incarnations that this host's agent holds. The Replicator takes gossip from anyone, so decoder and merge drop every part that
/// is not of one of these: what was deleted here cannot come back. One object a node, shared by the map, the buckets and their decoder,
/// which run on different threads.
/// </summary>
public sealed class HeldIncarnations
{
    /// <summary>True for one of which gossip has brought a part.</summary>
    private readonly ConcurrentDictionary<IncarnationId, bool> _held = new();
    private readonly ConcurrentDictionary<IncarnationId, bool> _saved = new();
    private long _valuesRefused;
    private long _differences;

    public int Count => _held.Count;

    /// <summary>Values of another type that came under a bucket's key.</summary>
    public long ValuesRefused => Interlocked.Read(ref _valuesRefused);

    /// <summary>How often replicas had different content after the same update, in a merge or in a comparison.</summary>
    public long Differences => Interlocked.Read(ref _differences);

    public bool Contains(IncarnationId incarnation) => _held.ContainsKey(incarnation);

    public void Add(IncarnationId incarnation) => _held.TryAdd(incarnation, false);

    /// <summary>Its parts go to the store, which needs them all as of one update. So gossip never replaces this host's own.</summary>
    public void AddSaved(IncarnationId incarnation) => _saved.TryAdd(incarnation, true);

    public bool IsSaved(IncarnationId incarnation) => _saved.ContainsKey(incarnation);

    /// <returns>True when gossip may have brought parts of it, also into buckets that this host has not written yet.</returns>
    public bool Remove(IncarnationId incarnation)
    {
        _saved.TryRemove(incarnation, out _);
        return _held.TryRemove(incarnation, out var wasGossiped) && wasGossiped;
    }

    internal bool Admits(IncarnationId incarnation, bool isGossip)
    {
        // Gossip is admitted only once it is noted, so that a removal knows of it.
        return isGossip ? _held.TryUpdate(incarnation, true, false) || _held.GetValueOrDefault(incarnation) : Contains(incarnation);
    }

    internal void CountDifference() => Interlocked.Increment(ref _differences);

    internal void CountValueRefused() => Interlocked.Increment(ref _valuesRefused);
}

using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Mirror;

/// <summary>The parts that a mirror has received, and which of them its store lacks. Not thread-safe.</summary>
internal sealed class MirrorTables(ContentMemory memory) : IDisposable
{
    private readonly BucketContent[] _buckets = [.. Enumerable.Repeat(BucketContent.Empty, PartKey.Buckets)];
    private readonly Dictionary<PartKey, TablePart> _parts = [];
    private readonly HashSet<PartKey> _unsaved = [];

    public IReadOnlyList<BucketContent> Buckets => _buckets;

    public ulong Sum => _buckets.Aggregate(0UL, static (sum, bucket) => sum + bucket.Digest);

    /// <summary>The checkpoints that have changed or gone since the last save.</summary>
    public List<IncarnationId> Unsaved => [.. _unsaved.Select(key => key.Incarnation).Distinct()];

    private static WireFormatException MissingPart => new("a checkpoint does not have the parts that it names");

    /// <summary>It takes the table's parts over. They count as unsaved, because a store's first commit must be given all of them.</summary>
    public void Load(StoredCheckpoint stored)
    {
        var parts = stored.Table.Records.Parts;
        var description = MirrorPart.Describe(new(stored.State, stored.Table.Sequence, parts.Count, []));
        foreach (var part in parts)
            Publish(new(stored.State.Incarnation, part.Number), part, part.Number == 0 ? description : []);
    }

    /// <returns>Null if there is no such checkpoint. Call it only after a complete round.</returns>
    /// <exception cref="WireFormatException">The description is malformed.</exception>
    public CheckpointDelta? Describe(IncarnationId id)
    {
        var delta = Find(new(id, 0))?.ReadDescription();
        return delta?.PartCount < 1 || delta?.PartCount > _parts.Count ? throw MissingPart : delta;
    }

    /// <summary>The checkpoint as it has arrived. The result owns nothing, and is valid until the next change.</summary>
    /// <inheritdoc cref="Describe" path="/returns"/>
    public SavedCheckpoint? Peek(IncarnationId id) => Describe(id) is { } delta
        ? new(delta.State, [.. Enumerable.Range(0, delta.PartCount).Select(number => Find(new(id, number))?.Records ?? throw MissingPart)])
        : null;

    /// <exception cref="WireFormatException">The delta is malformed.</exception>
    public void Apply(int bucket, BucketDelta delta)
    {
        if (delta.Before is null)
            Clear(bucket);
        foreach (var change in BucketChanges.Read(delta.Changes))
        {
            if (change.Key.Number < 0 || change.Key.Bucket != bucket)
                throw new WireFormatException($"bucket {bucket} has a part of another one");
            if (change.Count < 0)
                Remove(change.Key);
            else
                Apply(change);
        }
    }

    public void Clear(int bucket)
    {
        foreach (var part in _buckets[bucket].Parts)
            Remove(part.Key);
    }

    /// <summary>The next save writes this part whole, if it exists.</summary>
    public void MarkWhole(PartKey key)
    {
        if (!_parts.TryGetValue(key, out var part))
            return;
        part.ForgetChanges();
        _unsaved.Add(key);
    }

    public void MarkAllWhole()
    {
        foreach (var key in _parts.Keys)
            MarkWhole(key);
    }

    /// <summary>
    /// The store finds the part of a change by its hash. So it can use only the changes between two complete rounds in a row: in any
    /// state between, the table may have had another number of parts.
    /// </summary>
    public void ForgetChanges()
    {
        foreach (var key in _unsaved)
            _parts.GetValueOrDefault(key)?.ForgetChanges();
    }

    /// <summary>The caller owns the snapshots.</summary>
    public ILookup<IncarnationId, PartSnapshot> TakeUnsaved() =>
        _unsaved.Where(_parts.ContainsKey).ToLookup(key => key.Incarnation, key => _parts[key].SnapshotForStore());

    public void OnSaved() => _unsaved.Clear();

    public void Verify()
    {
        var published = _buckets.SelectMany(bucket => bucket.Parts).Select(part => part.Key).ToList();
        Invariant.Require(
            published.Count == _parts.Count && published.TrueForAll(_parts.ContainsKey), "the buckets have exactly the parts");
    }

    public void Dispose()
    {
        for (var bucket = 0; bucket < _buckets.Length; bucket++)
            Clear(bucket);
    }

    private MirrorPart? Find(PartKey key) => _buckets[key.Bucket].Find(key);

    private void Apply(PartChange change)
    {
        var part = _parts.GetValueOrDefault(change.Key) ?? new(memory, change.Key.Number);
        try
        {
            // The announced sizes only save the copies of a growing part, so they count no higher than the entries can make them.
            if (part.Count == 0)
                part.Reserve(Math.Min(change.Count, change.Entries.Length), Math.Clamp(change.Bytes, 0, 2 * change.Entries.Length));
            ChangeCodec.Apply(change.Entries, _ => part);
        }
        finally
        {
            Publish(change.Key, part, change.Description.ToArray()); // The bucket's digest must cover a part that was changed halfway too.
        }
    }

    private void Publish(PartKey key, TablePart part, byte[] description)
    {
        Find(key)?.Records.Dispose();
        _parts[key] = part;
        _buckets[key.Bucket] = _buckets[key.Bucket].With(new(key, description, part.Snapshot()));
        _unsaved.Add(key);
    }

    private void Remove(PartKey key)
    {
        Find(key)?.Records.Dispose();
        _parts.Remove(key, out var part);
        part?.Release();
        _buckets[key.Bucket] = _buckets[key.Bucket].Without(key);
        _unsaved.Add(key);
    }
}

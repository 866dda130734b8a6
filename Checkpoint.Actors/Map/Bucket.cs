using System.Collections.Immutable;
using Akka.DistributedData;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Map;

/// <summary>
/// The CRDT of the section map: a set of parts, one an incarnation, each taken whole from the higher stamp. Stamps are sequences of the
/// checkpoint's one order, so a part is a function of its stamp and merging is a maximum over a total order: it commutes, associates and
/// repeats safely. Parts of incarnations that this host does not hold are left out of every result, hence no tombstones. Immutable.
/// </summary>
public sealed class Bucket : IReplicatedData<Bucket>
{
    private readonly HeldIncarnations _held;

    /// <summary>
    /// The value that this one was made from. Weak, and let go at the merge, or each version would keep the one before it alive.
    /// </summary>
    private WeakReference<Bucket>? _origin;

    private Bucket(HeldIncarnations held, ImmutableSortedDictionary<IncarnationId, BucketPart> parts, Bucket? origin)
    {
        _held = held;
        Parts = parts;
        _origin = origin is null ? null : new WeakReference<Bucket>(origin);
    }

    public ImmutableSortedDictionary<IncarnationId, BucketPart> Parts { get; }

    public static Bucket Empty(HeldIncarnations held) => new(held, ImmutableSortedDictionary<IncarnationId, BucketPart>.Empty, null);

    /// <summary>Never throws: a throw in here while gossip is merged would restart the Replicator with an empty store.</summary>
    public Bucket Merge(Bucket other)
    {
        // The Replicator merges the old value with the new one at every update, and would restore what the new one left out.
        if (other.DerivesFrom(this))
        {
            other._origin = null;
            return other;
        }

        var merged = Parts.ToBuilder();
        var isOwn = true;
        foreach (var (incarnation, part) in other.Parts)
        {
            if (merged.TryGetValue(incarnation, out var own) && part.Contradicts(own))
                _held.CountDifference();
            if (own is not null && (part.Stamp <= own.Stamp || (own.Own is not null && part.Own is null && _held.IsSaved(incarnation))))
                continue;
            merged[incarnation] = part.Over(own?.Local);
            isOwn = false;
        }

        return isOwn && Parts.Keys.All(_held.Contains) ? this : Of(_held, merged, null);
    }

    public IReplicatedData Merge(IReplicatedData other)
    {
        if (other is Bucket bucket)
            return Merge(bucket);
        _held.CountValueRefused();
        return this;
    }

    /// <summary>This bucket after some updates. Only the Replicator's own copy may be changed: the result names it as its origin.</summary>
    /// <param name="changes">Null: the incarnation's part goes.</param>
    internal Bucket With(IReadOnlyDictionary<IncarnationId, PartSnapshot?> changes)
    {
        var parts = Parts.ToBuilder();
        foreach (var (incarnation, snapshot) in changes)
            if (snapshot is null)
                parts.Remove(incarnation);
            else if (!parts.TryGetValue(incarnation, out var old) || old.Own is not null || old.Stamp <= snapshot.Stamp || _held.IsSaved(incarnation))
                parts[incarnation] = new(snapshot);
            else
                parts[incarnation] = old.Over(snapshot);
        return Of(_held, parts, this);
    }

    internal static Bucket Of(HeldIncarnations held, ImmutableSortedDictionary<IncarnationId, BucketPart>.Builder parts, Bucket? origin)
    {
        parts.RemoveRange([.. parts.Keys.Where(incarnation => !held.Admits(incarnation, isGossip: origin is null))]);
        return new(held, parts.ToImmutable(), origin);
    }

    private bool DerivesFrom(Bucket other) =>
        _origin is { } origin && origin.TryGetTarget(out var target) && ReferenceEquals(target, other);
}

/// <summary>One bucket of the pool. The pool's size is in the name: hosts that disagree on it never mix their buckets.</summary>
public sealed class BucketKey(string id) : Key<Bucket>(id)
{
    public const string Prefix = "checkpoint-bucket-";

    /// <summary>An update of this empty bucket ends a write batch: the store commits what it has been given before.</summary>
    public static readonly BucketKey EndOfBatch = new($"{Prefix}cut");

    public static BucketKey Of(BucketPool pool, int bucket) => new($"{Prefix}{pool.Count}-{bucket}");
}

using System.Collections.Immutable;

namespace Checkpoint.Actors.Mirror;

/// <summary>The parts in one bucket. It is immutable, and owns none of their snapshots.</summary>
internal sealed class BucketContent(ImmutableDictionary<PartKey, MirrorPart> parts)
{
    public static readonly BucketContent Empty = new(ImmutableDictionary<PartKey, MirrorPart>.Empty);

    private ulong? _digest;

    public IEnumerable<MirrorPart> Parts => parts.Values;

    /// <summary>It is 0 for an empty bucket.</summary>
    public ulong Digest => _digest ??= Parts.Aggregate(0UL, static (sum, part) => sum + part.Digest);

    public MirrorPart? Find(PartKey key) => parts.GetValueOrDefault(key);

    public bool Has(MirrorPart part) => Find(part.Key) == part;

    public BucketContent With(MirrorPart part) => new(parts.SetItem(part.Key, part));

    public BucketContent Without(PartKey key) => new(parts.Remove(key));
}

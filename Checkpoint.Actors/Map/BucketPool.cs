using Checkpoint.Protocol;

namespace Checkpoint.Actors.Map;

/// <summary>
/// The fixed pool of buckets that all pages of all checkpoints share. Bucket keys are never deleted and never added to: what comes and
/// goes are the parts in them.
/// </summary>
public sealed class BucketPool
{
    /// <summary>Enough for 2 GiB. A gossip tick looks at every key that was ever used, ten times: 0.2 s when all were, so no more.</summary>
    public const int CountMax = 131_072;

    /// <summary>From here on all quotas have the same pool.</summary>
    public const long QuotaMaxBytes = (long)CountMax * MapLimits.BucketSizeMeanBytes;

    /// <summary>Fewer first buckets would save little, and a growing cluster would share more of them.</summary>
    private const int FirstBucketsMin = 4096;

    public BucketPool(int count) => Count = count is >= 1 and <= CountMax
        ? count
        : throw new ArgumentOutOfRangeException(nameof(count), count, $"a pool has 1 to {CountMax} buckets");

    /// <value>Buckets.</value>
    public int Count { get; }

    /// <summary>The pool for a host's quota, the same on every host that has the same quota.</summary>
    public static BucketPool ForQuota(long quotaBytes) =>
        new((int)Math.Clamp(quotaBytes / MapLimits.BucketSizeMeanBytes, 1, CountMax));

    /// <summary>
    /// Draws an id that begins in one of a few evenly spaced buckets, at least as many as there are checkpoints. The Replicator never
    /// forgets a key, so checkpoints that come and go would otherwise use up the whole pool, which costs each host about 50 MiB.
    /// </summary>
    internal IncarnationId DrawIncarnation(int checkpoints, Func<Guid> random)
    {
        // With a power of two, the buckets of a small cluster are among those that it uses when it has grown.
        var spacing = 1 << int.Log2(Count / Math.Max(FirstBucketsMin, checkpoints));
        while (true)
        {
            var id = new IncarnationId(random());
            if (BucketOf(id, 0) % spacing == 0)
                return id;
        }
    }

    /// <summary>The parts of an incarnation's table lie in buckets in a row, round the pool's end.</summary>
    public int BucketOf(IncarnationId incarnation, int part)
    {
        Span<byte> bytes = stackalloc byte[16];
        incarnation.Value.TryWriteBytes(bytes);
        return (int)(((StableHash.Of64(bytes) % (ulong)Count) + (ulong)part) % (ulong)Count);
    }
}

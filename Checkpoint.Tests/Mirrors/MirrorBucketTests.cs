using Akka.DistributedData;
using Checkpoint.Actors.Mirror;

namespace Checkpoint.Tests.Mirrors;

/// <summary>The laws of the CRDT, on random histories of one writer. Digests repeat, as they do when a write is undone.</summary>
public sealed class MirrorBucketTests
{
    [Fact(DisplayName = "M1: a merge is commutative, associative and idempotent, and takes the higher step")]
    public void Merges() => ForHistories((random, values, _) =>
    {
        var some = random.GetItems(values, 3);
        var (a, b, c) = (some[0], some[1], some[2]);

        Assert.Same(a.Merge(b), b.Merge(a));
        Assert.Same(a.Merge(b).Merge(c), a.Merge(b.Merge(c)));
        Assert.Same(a, a.Merge(a));
        Assert.Same(values[Math.Max(a.Step, b.Step)], a.Merge(b));
        Assert.Same(a, a.Merge(GCounter.Empty));
    });

    [Fact(DisplayName = "M1: deltas in any order, with gaps and repeats, only lead forward, and each to the content that it was made for")]
    public void Deltas() => ForHistories((random, values, deltas) =>
    {
        var value = MirrorBucket.Empty;
        foreach (var delta in random.GetItems(deltas, 10).Concat(deltas))
        {
            var next = (MirrorBucket)value.MergeDelta(delta);
            var chain = next.State.Deltas;

            Assert.InRange(next.Step, value.Step, deltas.Length);
            Assert.Equal(values[next.Step].Digest, next.Digest);
            Assert.All(chain.Index(), one => Assert.Equal(one.Index == 0 ? 0 : chain[one.Index - 1].After, one.Item.Before ?? 0));
            Assert.Same(next, next.MergeDelta(delta));
            value = next;
        }

        Assert.Equal(deltas.Length, value.Step);
    });

    private static void ForHistories(Action<Random, MirrorBucket[], BucketDelta[]> check) => Assert.All(Enumerable.Range(0, 200), seed =>
    {
        var random = new Random(seed);
        List<MirrorBucket> values = [MirrorBucket.Empty];
        List<BucketDelta> deltas = [];
        for (var step = 1; step <= 8; step++)
        {
            deltas.Add(new(step, random.Next(4) == 0 ? null : values[^1].Digest, (ulong)random.Next(4), default));
            values.Add((MirrorBucket)values[^1].MergeDelta(deltas[^1]));
        }

        check(random, [.. values], [.. deltas]);
    });
}

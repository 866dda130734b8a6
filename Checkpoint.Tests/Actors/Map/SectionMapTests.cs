using Akka.Actor;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Actors.Map.MapCluster;
using static Checkpoint.Tests.Actors.Map.MapParts;

namespace Checkpoint.Tests.Actors.Map;

public sealed class SectionMapTests
{
    private static readonly IncarnationId First = Number(1);
    private static readonly IncarnationId Second = Number(2);

    [Fact(DisplayName = "Hosts that are ahead and behind hold the same bytes after gossip; what was dropped stays dropped while others still gossip it")]
    [Trait("Category", "Long")]
    public async Task Gossip_converges_and_never_brings_back()
    {
        await using var cluster = await StartAsync(3, new BucketPool(1));
        var (a, b) = (cluster.Maps[0], cluster.Maps[1]);
        cluster.TellAll(Changed(First, 1, ("s1", [1]), ("s2", [1])));
        cluster.TellAll(Changed(Second, 1, ("t", [1])));
        a.Tell(Changed(First, 2, ("s1", [2])));

        await cluster.UntilAsync("all three hold update 2", async () => await StampsAsync(cluster, First) is [2, 2, 2]);
        Assert.Equal(await cluster.DescribeAsync(0), await cluster.DescribeAsync(1));
        Assert.Equal(await cluster.DescribeAsync(0), await cluster.DescribeAsync(2));

        a.Tell(new SectionMapProtocol.Dropped(First));
        await cluster.UntilAsync("it is gone at A", async () => await StampsAsync(cluster, First) is [null, 2, 2]);
        for (var sequence = 2; sequence <= 6; sequence++)
        {
            // B's bucket, which still has the first incarnation, must have reached A for A to have this stamp.
            b.Tell(Changed(Second, sequence, ("t", [(byte)sequence])));
            await cluster.UntilAsync($"A has update {sequence} by gossip", async () => (await StampsAsync(cluster, Second))[0] == sequence);
            Assert.Null((await StampsAsync(cluster, First))[0]);
        }

        cluster.TellAll(new SectionMapProtocol.Dropped(First));
        await cluster.UntilAsync("it is gone everywhere", async () => await StampsAsync(cluster, First) is [null, null, null]);
        await cluster.UntilAsync("all are equal", async () => await cluster.DescribeAsync(0) == await cluster.DescribeAsync(2)
            && await cluster.DescribeAsync(0) == await cluster.DescribeAsync(1));
    }

    [Fact(DisplayName = "The messages of a batch count in their order")]
    public async Task Batch_in_order()
    {
        await using var cluster = await StartAsync(1, new BucketPool(1));

        cluster.TellAll(new SectionMapProtocol.Batch(
            [Changed(First, 1, ("s", [1])), new SectionMapProtocol.Dropped(First), Changed(Second, 1, ("t", [1])), Changed(Second, 2, ("t", [2]))]));

        await cluster.UntilAsync("it holds update 2", async () => await StampsAsync(cluster, Second) is [2]);
        Assert.Equal([null], await StampsAsync(cluster, First));
    }

    [Fact(DisplayName = "A copy that gossip has brought stays while it is ahead, and then gives way to the host's own part")]
    public void Gossiped_copy_goes()
    {
        var held = new HeldIncarnations();
        held.Add(First);
        var pending = new PendingBuckets(new BucketPool(1));
        var byGossip = Bucket.Empty(held).With(First, Part(8, ("s", [8]))).Gossiped(held);

        var behind = Flushed(byGossip, pending, Changed(First, 7, ("s", [7])));
        Assert.Equal(("s 08 as of 8", false), (Describe(behind), behind.Parts[First].Own is not null));

        var level = Flushed(behind, pending, Changed(First, 8, ("s", [8])));
        Assert.Equal(("s 08 as of 8", true), (Describe(level), level.Parts[First].Own is not null));
    }

    [Fact(DisplayName = "A snapshot that frees a large block is written without a flush; the map holds one snapshot of a part, and none after a drop")]
    public void Frees_memory()
    {
        var (memory, pending) = (new ContentMemory(), new PendingBuckets(new BucketPool(1)));
        pending.Take(Large(1));
        var one = memory.Bytes;
        pending.Take(Large(2));
        Assert.Equal((one, false), (memory.Bytes, pending.TryTake(out _, out _)));
        Flush(pending, 1);

        pending.Take(Large(3));
        Assert.Equal(2 * one, memory.Bytes);
        Assert.True(pending.TryTake(out _, out _));
        Assert.Equal(one, memory.Bytes);

        pending.Take(Large(4));
        pending.Drop(First, wasGossiped: false);
        Assert.Equal(0, memory.Bytes);

        SectionMapProtocol.PartsChanged Large(long stamp) => new(First, [Part(0, stamp, memory, ("s", new byte[ContentMemory.LargeBytes]))]);
    }

    [Fact(DisplayName = "Gossip omits a part that does not fit into its message, and one that is freed; the bucket keeps the first")]
    public void Omitted()
    {
        var held = new HeldIncarnations();
        var (bucket, parts) = (Bucket.Empty(held), new List<PartSnapshot>());
        for (var number = 1; number <= 4; number++)
        {
            held.Add(Number(number));
            parts.Add(Part(1, [.. Enumerable.Range(0, number == 4 ? 1 : 6).Select(page => ($"s{page}", new byte[16_384]))]));
            bucket = bucket.With(Number(number), parts[^1]);
        }

        Assert.Equal([Number(1), Number(2), Number(4)], bucket.Gossiped(held).Parts.Keys);
        Assert.Equal(6, PagesOf(bucket.Parts[Number(3)]).Count);
        parts[0].Dispose();
        Assert.Equal([Number(2), Number(3), Number(4)], bucket.Gossiped(held).Parts.Keys);
    }

    [Fact(DisplayName = "A second fill after one that was thrown away leaves nothing of the first")]
    public void Second_fill()
    {
        var held = new HeldIncarnations();
        held.Add(First);
        var pending = new PendingBuckets(new BucketPool(1));
        var first = Flushed(Bucket.Empty(held), pending, Changed(First, 3, ("old", [1]), ("both", [1])));

        pending.Drop(First, wasGossiped: false);
        Assert.Equal("both 07 as of 7", Describe(Flushed(first, pending, Changed(First, 7, ("both", [7])))));
    }

    [Fact(DisplayName = "A flush takes the buckets that have waited longest, and no more")]
    public void Paced()
    {
        var pending = new PendingBuckets(new BucketPool(1_000));
        pending.Take(Spread(First, 1));
        var all = pending.DirtyCount;

        var first = Flush(pending, 10);
        pending.Take(Spread(First, 2));
        var second = Flush(pending, 10);

        Assert.Equal((10, 10), (first.Count, second.Count));
        Assert.Empty(first.Intersect(second));
        Assert.Equal(all - 10, pending.DirtyCount);
    }

    [Fact(DisplayName = "What was dropped leaves the map with the next flush, however much else changes")]
    public void Dropped_is_not_paced()
    {
        var pending = new PendingBuckets(new BucketPool(1_000));
        pending.Take(Spread(First, 1));
        var buckets = Flush(pending, int.MaxValue);

        pending.Take(Spread(Second, 1));
        pending.Drop(First, wasGossiped: false);

        Assert.True(buckets.Count > 10);
        Assert.Superset(buckets, Flush(pending, 10));
    }

    [Fact(DisplayName = "A drop writes only the buckets that were written before")]
    public void Never_written()
    {
        var pending = new PendingBuckets(new BucketPool(1_000));
        pending.Take(Spread(First, 1));
        var written = Flush(pending, 3);

        pending.Drop(First, wasGossiped: false);

        Assert.Equal(written, Flush(pending, int.MaxValue));
        Assert.Equal((3, 0, 0), (written.Count, pending.DirtyCount, pending.IncarnationCount));
    }

    [Fact(DisplayName = "A drop that still waits is not forgotten with a second fill that was never written")]
    public void Dropped_twice()
    {
        var held = new HeldIncarnations();
        held.Add(First);
        var pending = new PendingBuckets(new BucketPool(1));
        var first = Flushed(Bucket.Empty(held), pending, Changed(First, 3, ("s", [1])));

        pending.Drop(First, wasGossiped: false);
        pending.Take(Changed(First, 7, ("s", [7])));
        pending.Drop(First, wasGossiped: false);

        Assert.Empty(Flushed(first, pending).Parts);
    }

    [Theory(DisplayName = "A drop takes out what gossip has brought into a bucket that this host has not written yet")]
    [InlineData(true)]
    [InlineData(false)]
    public void Brought_by_gossip(bool isBrought)
    {
        var (here, there) = (new HeldIncarnations(), new HeldIncarnations());
        here.Add(First);
        there.Add(First);
        var ahead = Flushed(Bucket.Empty(there), new PendingBuckets(new BucketPool(1)), Changed(First, 1, ("s", [1])));
        var pending = new PendingBuckets(new BucketPool(1));
        pending.Take(Changed(First, 1, ("s", [1])));
        if (isBrought)
            Assert.Single(BucketCodec.Decode(BucketCodec.Encode(ahead, there), here).Parts);

        pending.Drop(First, here.Remove(First));

        Assert.Equal(isBrought ? 1 : 0, pending.DirtyCount);
    }

    private static SectionMapProtocol.PartsChanged Spread(IncarnationId incarnation, long sequence) =>
        new(incarnation, [.. Enumerable.Range(0, 200).Select(number => Part(number, sequence, new ContentMemory(), ("s", [1])))]);

    private static HashSet<int> Flush(PendingBuckets pending, int bucketsMax)
    {
        HashSet<int> written = [];
        pending.Flush(bucketsMax);
        while (pending.TryTake(out var bucket, out _))
        {
            pending.Written(bucket);
            written.Add(bucket);
        }

        return written;
    }

    private static Bucket Flushed(Bucket bucket, PendingBuckets pending, params SectionMapProtocol.PartsChanged[] changes)
    {
        foreach (var change in changes)
            pending.Take(change);
        pending.Flush(bucketsMax: 1);
        Assert.True(pending.TryTake(out var index, out var taken));
        pending.Written(index);
        return bucket.With(taken);
    }

    private static string Describe(Bucket bucket) =>
        string.Join(", ", PagesOf(bucket.Parts[First]).Select(page => $"{page.Section} {Convert.ToHexString(page.Bytes)}"))
        + $" as of {bucket.Parts[First].Stamp}";

    [Fact(DisplayName = "20,000 incarnations that came and went leave keys and values where they were")]
    public async Task Churn()
    {
        var pool = new BucketPool(64);
        await using var cluster = await StartAsync(2, pool);
        for (var number = 1; number <= 1000; number++)
            cluster.TellAll(Changed(Number(number), 1, ("s", [1, 2, 3])));
        await cluster.UntilAsync("every bucket is in use", async () => await PartsAsync(cluster) is [1000, 1000]);
        for (var number = 2; number <= 1000; number++)
            cluster.TellAll(new SectionMapProtocol.Dropped(Number(number)));
        await cluster.UntilAsync("one incarnation is left", async () => await PartsAsync(cluster) is [1, 1]);
        var before = (await cluster.DescribeAsync(0), await cluster.DescribeAsync(1));
        Assert.Equal(pool.Count, (await cluster.BucketsAsync(0)).Count);

        for (var number = 10_000; number < 30_000; number++)
        {
            cluster.TellAll(Changed(Number(number), 1, ("s", [1, 2, 3])));
            cluster.TellAll(Changed(Number(number), 2, ("s", [4]), ("t", [5])));
            cluster.TellAll(new SectionMapProtocol.Dropped(Number(number)));
        }

        // Behind all of it in each mailbox, so its arrival says that the churn has been taken in.
        cluster.TellAll(Changed(Second, 1, ("s", [9])));
        await cluster.UntilAsync("the last message is in the maps", async () => await StampsAsync(cluster, Second) is [1, 1]);
        cluster.TellAll(new SectionMapProtocol.Dropped(Second));
        await cluster.UntilAsync("as before", async () => (await cluster.DescribeAsync(0), await cluster.DescribeAsync(1)) == before);
    }

    private static IncarnationId Number(int number) => new(new Guid(number, 0, 0, new byte[8]));

    /// <summary>By host: the stamp of an incarnation's part, or null where there is none.</summary>
    private static async Task<long?[]> StampsAsync(MapCluster cluster, IncarnationId incarnation)
    {
        List<long?> stamps = [];
        for (var host = 0; host < cluster.Maps.Count; host++)
            stamps.Add((await cluster.BucketsAsync(host)).Values.Max(bucket => bucket.Parts.GetValueOrDefault(incarnation)?.Stamp));
        return [.. stamps];
    }

    /// <summary>By host: the number of parts.</summary>
    private static async Task<int[]> PartsAsync(MapCluster cluster)
    {
        List<int> parts = [];
        for (var host = 0; host < cluster.Maps.Count; host++)
            parts.Add((await cluster.BucketsAsync(host)).Values.Sum(bucket => bucket.Parts.Count));
        return [.. parts];
    }
}

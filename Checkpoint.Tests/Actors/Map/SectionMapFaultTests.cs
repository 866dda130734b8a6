using System.Collections;
using System.Collections.Concurrent;
using Akka.Actor;
using Akka.DistributedData;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Actors.Map.MapCluster;
using static Checkpoint.Tests.Actors.Map.MapParts;

namespace Checkpoint.Tests.Actors.Map;

/// <summary>One checkpoint's pages that the map cannot take cost that checkpoint's share of the map.</summary>
public sealed class SectionMapFaultTests
{
    private static readonly IncarnationId Bad = new(new Guid(1, 0, 0, new byte[8]));
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly IncarnationId Good = new(new Guid(2, 0, 0, new byte[8]));

    [Fact(DisplayName = "Pages that cannot be taken leave their incarnation out of the map until it goes; the map lives, and takes all others")]
    public async Task Left_out()
    {
        await using var cluster = await StartAsync(1, new BucketPool(1));
        var map = cluster.Maps[0];
        map.Tell(Changed(Bad, 1, ("s", [1])));
        map.Tell(Changed(Bad, 2, ("s", [2])) with { Parts = new Unreadable() });
        map.Tell(Changed(Bad, 3, ("s", [3])));
        map.Tell(Changed(Good, 1, ("t", [1])));

        await cluster.UntilAsync("the other one is there", async () => await StampAsync(cluster, Good) == 1);
        Assert.Null(await StampAsync(cluster, Bad));

        map.Tell(new SectionMapProtocol.Dropped(Bad));
        map.Tell(Changed(Bad, 4, ("s", [4])));
        await cluster.UntilAsync("made anew it is taken", async () => await StampAsync(cluster, Bad) == 4);
    }

    [Fact(DisplayName = "A bucket that there is no memory to change costs the checkpoints that the change was of, not the map")]
    public async Task Refused_update()
    {
        using var system = ActorSystem.Create("map", SystemConfig());
        var updates = new BlockingCollection<Update>();
        var replicator = system.ActorOf(Props.Create(() => new NarrowReplicator(updates)));
        var map = system.ActorOf(SectionMap.Props(replicator, new BucketPool(1), SectionMapOptions.Default, TimeProvider.System));

        map.Tell(Changed(Bad, 1, ("s", [1])));
        Assert.True(updates.TryTake(out _, Patience));
        Assert.True(updates.TryTake(out _, Patience)); // What was left out is taken out.
        map.Tell(Changed(Bad, 2, ("s", [2])));
        map.Tell(Changed(Good, 1, ("t", [1])));
        Assert.True(updates.TryTake(out var last, Patience));

        var held = MapExtension.Get(system).Held;
        Assert.Equal([Good], ((Bucket)last.Modify(Bucket.Empty(held))).Parts.Keys);
        await system.Terminate();
    }

    private static async Task<long?> StampAsync(MapCluster cluster, IncarnationId incarnation) =>
        (await cluster.BucketsAsync(0)).Values.Select(bucket => bucket.Parts.GetValueOrDefault(incarnation)?.Stamp).Max();

    /// <summary>Has no memory for the first update.</summary>
    private sealed class NarrowReplicator : ReceiveActor
    {
        private int _count;

        public NarrowReplicator(BlockingCollection<Update> updates) => Receive<Update>(update =>
        {
            Sender.Tell(_count++ == 0
                ? new ModifyFailure(update.Key, "Update failed", new OutOfMemoryException(), update.Request)
                : new UpdateSuccess(update.Key, update.Request));
            updates.Add(update);
        });
    }

    private sealed class Unreadable : IReadOnlyList<PartSnapshot>
    {
        public int Count => 1;

        public PartSnapshot this[int index] => throw new NotFiniteNumberException("the test throws");

        public IEnumerator<PartSnapshot> GetEnumerator() => throw new NotFiniteNumberException("the test throws");

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }
}

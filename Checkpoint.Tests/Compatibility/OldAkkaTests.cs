using Akka.Actor;
using Akka.Persistence;
using Checkpoint.Testing;
using Checkpoint.Tests.AkkaApplications;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// <c>akka-leases.jsonl</c> and <c>akka-snapshots.jsonl</c> are what <c>dump</c> said after an Akka node of an earlier release was killed.
/// That node had the lease "held", and a heartbeat timeout of 15 s.
/// </summary>
public sealed class OldAkkaTests
{
    [Theory(DisplayName = "The lease of an earlier release's node is taken until that node's own timeout has passed, and then free")]
    [InlineData(Release.Eighth)]
    [InlineData(Release.Ninth)]
    [InlineData(Release.Tenth)]
    public Task Reservation(string release) => LeaseWorld.RunAsync(async world =>
    {
        await FillAsync(await world.OpenAsync(), release, "akka-leases.jsonl");
        var node = world.Start(timeout: 5);

        world.Pass(14);
        Assert.True(await node.Lease("free").Acquire());
        Assert.False(await node.Lease("held").Acquire());
        world.Pass(6);
        Assert.True(await node.Lease("held").Acquire());
    });

    [Fact(DisplayName = "The lease that a node of 0.7 has left is free after the grace period")]
    public Task Lease_without_session() => LeaseWorld.RunAsync(async world =>
    {
        var leases = await world.OpenAsync();
        await FillAsync(leases, Release.Seventh, "akka-leases.jsonl");
        Assert.NotNull(await leases.TryReadSectionAsync("akka/held"));
        var (one, other) = world.StartTwo();

        Assert.True(await one.Lease("held").Acquire());

        Assert.False(await other.Lease("held").Acquire());
    });

    [Theory(DisplayName = "The snapshots of an earlier release's node give their state, sequence number and time, and take a newer one")]
    [InlineData(Release.Seventh)]
    [InlineData(Release.Ninth)]
    [InlineData(Release.Tenth)]
    public async Task Snapshots(string release)
    {
        await using var service = new FakeCheckpointService();
        var client = await service.ConnectAsync();
        await FillAsync(await client.OpenOrCreateAsync("akka-snapshots-shop"), release, "akka-snapshots.jsonl");
        await using var node = await AkkaNode.StartAsync(client);
        var store = Persistence.Instance.Apply(node.System).SnapshotStoreFor(null);

        var newest = await LoadAsync("cart/1");
        await store.Ask<SaveSnapshotSuccess>(new SaveSnapshot(new("cart/1", 11, DateTime.UnixEpoch), "today"), AkkaNode.Patience);

        Assert.Equal("newest", newest.Snapshot);
        Assert.Equal((10, new DateTime(2027, 1, 1, 0, 0, 10, DateTimeKind.Utc)), (newest.Metadata.SequenceNr, newest.Metadata.Timestamp));
        Assert.Equal("today", (await LoadAsync("cart/1")).Snapshot);
        Assert.Equal("older", (await LoadAsync("cart/1", upTo: 9)).Snapshot);
        Assert.Null(await LoadAsync("cart/1", upTo: 1));
        Assert.Equal(new byte[] { 0, 1, 255 }, (await LoadAsync("bytes")).Snapshot);
        Assert.Equal(new Dictionary<string, int> { ["tea"] = 2 }, (await LoadAsync("counts")).Snapshot);

        async Task<SelectedSnapshot> LoadAsync(string id, long upTo = long.MaxValue)
        {
            var load = new LoadSnapshot(id, SnapshotSelectionCriteria.Latest, upTo);
            return (await store.Ask<LoadSnapshotResult>(load, AkkaNode.Patience)).Snapshot;
        }
    }

    private static async Task FillAsync(ICheckpoint checkpoint, string release, string file)
    {
        var dump = Assert.Single(Release.Documents(release, file));
        foreach (var section in dump.GetProperty("sections").EnumerateArray())
            await checkpoint.SetAsync(section.GetProperty("id").GetString()!, section.GetProperty("data").GetBytesFromBase64());
    }
}

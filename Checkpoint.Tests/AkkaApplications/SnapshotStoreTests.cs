using Akka.Actor;
using Akka.Persistence;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.AkkaApplications;

public sealed class SnapshotStoreTests
{
    [Fact(DisplayName = "Saves that are in flight when their host dies are repeated, so Akka's circuit breaker stays closed")]
    public async Task Host_dies()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Settings.Add("checkpoint.store.level=fsync");
        var host = await cluster.RunAsync(0);
        await using var node = await AkkaNode.StartAsync(
            await CheckpointClient.ConnectAsync($"SocketPath={cluster.SocketPath(0)};CallTimeout=00:00:01"));
        var store = Persistence.Instance.Apply(node.System).SnapshotStoreFor(null);

        host.Pause();
        var saves = Task.WhenAll(Enumerable.Range(0, 5).Select(id => store.Ask(new SaveSnapshot(new($"{id}", 1, default), "s"), AkkaNode.Patience)));
        await Assert.ThrowsAsync<CheckpointException>(async () => await node.Client.ListAsync());
        host.Kill();
        await cluster.RunAsync(0);

        Assert.All(await saves, answer => Assert.IsType<SaveSnapshotSuccess>(answer));
    }

    [Fact(DisplayName = "Snapshots are chosen and deleted by Akka's criteria, a half-done save is skipped, and the last deletion leaves nothing")]
    public async Task Criteria()
    {
        await using var service = new FakeCheckpointService();
        await using var node = await AkkaNode.StartAsync(await service.ConnectAsync());
        var store = Persistence.Instance.Apply(node.System).SnapshotStoreFor(null);
        Assert.Null(await LoadAsync(SnapshotSelectionCriteria.Latest));

        var saved = await Task.WhenAll(Enumerable.Range(8, 5).Select(number => SaveAsync(number, $"s{number}")));
        await SaveAsync(9, new string('x', 3 << 20));
        var checkpoint = await node.Client.OpenAsync("akka-snapshots-shop");
        Assert.Equal("s12", await LoadAsync(SnapshotSelectionCriteria.Latest));
        Assert.Equal(3 << 20, (await LoadAsync(new(9)))!.Length);
        Assert.Null(await LoadAsync(new(12, saved[0].Metadata.Timestamp.AddTicks(-1))));

        await checkpoint.DeleteSectionAsync("12/cart/ü");
        await store.Ask<DeleteSnapshotSuccess>(new DeleteSnapshot(new("cart/ü", 11, default)), AkkaNode.Patience);
        await store.Ask<DeleteSnapshotsSuccess>(new DeleteSnapshots("cart/ü", new(9)), AkkaNode.Patience);
        Assert.Equal(("s10", null), (await LoadAsync(SnapshotSelectionCriteria.Latest), await LoadAsync(new(9))));
        Assert.Matches(@"^10 \d{18}\n12 \d{18}\n$", System.Text.Encoding.ASCII.GetString((await checkpoint.ReadAsync("index/cart/ü")).Span));

        await store.Ask<DeleteSnapshotsSuccess>(new DeleteSnapshots("cart/ü", SnapshotSelectionCriteria.Latest), AkkaNode.Patience);
        Assert.Equal(0, (await node.Client.ListAsync()).Single().SectionCount);

        Task<SaveSnapshotSuccess> SaveAsync(long number, string state) =>
            store.Ask<SaveSnapshotSuccess>(new SaveSnapshot(new("cart/ü", number, TimeProvider.System.GetUtcNow().UtcDateTime), state), AkkaNode.Patience);

        async Task<string?> LoadAsync(SnapshotSelectionCriteria criteria) =>
            (string?)(await store.Ask<LoadSnapshotResult>(new LoadSnapshot("cart/ü", criteria, long.MaxValue), AkkaNode.Patience)).Snapshot?.Snapshot;
    }
}

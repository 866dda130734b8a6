using Akka.Actor;
using Akka.Persistence;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Caching;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.AkkaApplications;

public sealed class SnapshotStoreTests
{
    [Fact(DisplayName = "Saves that are in flight when their host dies are repeated, so Akka's circuit breaker stays closed")]
    [Trait("Category", "Long")]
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

    [Fact(DisplayName = "When all actors save at once, only a few saves reach the client, and a recovery overtakes the others")]
    public async Task Burst()
    {
        await using var service = new FakeCheckpointService();
        var client = await service.ConnectAsync();
        var resumed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var begun = 0;
#pragma warning disable CA2012 // Each proxy returns the task to its caller, who awaits it once.
        await using var node = await AkkaNode.StartAsync(Interposed.On(client, (call, arguments) =>
            call == nameof(client.OpenOrCreateAsync)
                ? OpenAsync((CheckpointName)arguments[0]!, (CheckpointAttributes)arguments[1]!)
                : null));
        var store = Persistence.Instance.Apply(node.System).SnapshotStoreFor(null);
        var load = new LoadSnapshot("other", SnapshotSelectionCriteria.Latest, long.MaxValue);
        await store.Ask<LoadSnapshotResult>(load, AkkaNode.Patience);

        var saves = Task.WhenAll(Enumerable.Range(0, 200)
            .Select(id => store.Ask(new SaveSnapshot(new($"{id}", 1, default), "s"), AkkaNode.Patience)));
        await store.Ask<LoadSnapshotResult>(load, AkkaNode.Patience);

        Assert.InRange(Volatile.Read(ref begun), 0, 64);
        resumed.SetResult();
        Assert.All(await saves, answer => Assert.IsType<SaveSnapshotSuccess>(answer));
        Assert.Equal(200, begun);

        async ValueTask<ICheckpoint> OpenAsync(CheckpointName name, CheckpointAttributes attributes) => Interposed.On(
            await client.OpenOrCreateAsync(name, attributes),
            (call, arguments) => call == nameof(ICheckpoint.TryReadSectionAsync) && IsOfSaver($"{arguments[0]}")
                ? FindNoIndexAsync()
                : null);
#pragma warning restore CA2012

        static bool IsOfSaver(string section) => section.StartsWith("index/", StringComparison.Ordinal) && section != "index/other";

        async ValueTask<SectionContent?> FindNoIndexAsync()
        {
            Interlocked.Increment(ref begun);
            await resumed.Task;
            return null;
        }
    }

    [Fact(DisplayName = "The store raises the limits and the retention of an existing checkpoint before any actor uses it")]
    public async Task Raises_at_the_start()
    {
        await using var service = new FakeCheckpointService();
        var client = await service.ConnectAsync();
        var checkpoint = await client.OpenOrCreateAsync("akka-snapshots-shop");

        await using var node = await AkkaNode.StartAsync(client);

        await Eventually.TrueAsync(
            "the limits are raised", async () => (await checkpoint.GetStatusAsync()).Attributes.MaxSections == uint.MaxValue);
        Assert.Equal(Timeout.InfiniteTimeSpan, (await checkpoint.GetStatusAsync()).Attributes.Retention);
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
        var index = await checkpoint.ReadAsync("index/cart/ü");
        Assert.Matches(@"^-1 \d{18}\n10 \d{18}\n12 \d{18}\n$", System.Text.Encoding.ASCII.GetString(index.Span));

        await store.Ask<DeleteSnapshotsSuccess>(new DeleteSnapshots("cart/ü", SnapshotSelectionCriteria.Latest), AkkaNode.Patience);
        Assert.Equal(0, (await node.Client.ListAsync()).Single(row => $"{row.Name}" == "akka-snapshots-shop").SectionCount);

        Task<SaveSnapshotSuccess> SaveAsync(long number, string state) =>
            store.Ask<SaveSnapshotSuccess>(new SaveSnapshot(new("cart/ü", number, TimeProvider.System.GetUtcNow().UtcDateTime), state), AkkaNode.Patience);

        async Task<string?> LoadAsync(SnapshotSelectionCriteria criteria) =>
            (string?)(await store.Ask<LoadSnapshotResult>(new LoadSnapshot("cart/ü", criteria, long.MaxValue), AkkaNode.Patience)).Snapshot?.Snapshot;
    }
}

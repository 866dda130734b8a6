using Akka.Actor;
using Akka.Persistence;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Caching;

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>After each save that has failed, Akka asks the snapshot store to delete it.</summary>
public sealed class FailedSaveTests : IAsyncLifetime
{
    private const string Settings = "akka.persistence.snapshot-store.checkpoint.circuit-breaker.call-timeout = 2s";

    private static readonly DateTime Noon = new(2030, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    private FakeCheckpointService _service = null!;
    private ICheckpointClient _client = null!;
    private AkkaNode _node = null!;
    private IActorRef _store = null!;

    /// <summary>The name of a method of the checkpoint, and the status with which its calls fail.</summary>
    private (string Call, AisStatus Status)? _fault;

    public async Task InitializeAsync()
    {
        _service = new FakeCheckpointService();
        _client = await _service.ConnectAsync();
        _node = await AkkaNode.StartAsync(Interposed.On(_client, Open), Settings);
        _store = Persistence.Instance.Apply(_node.System).SnapshotStoreFor(null);
    }

    public async Task DisposeAsync()
    {
        await _node.DisposeAsync();
        await _service.DisposeAsync();
    }

    [Theory(DisplayName = "A second save with one sequence number fails, and the first is still there under its time")]
    [InlineData(AisStatus.NoResources)]
    [InlineData(AisStatus.TryAgain)]
    public async Task Same_number(AisStatus status)
    {
        Assert.IsType<SaveSnapshotSuccess>(await SaveAsync(7, "first", Noon));
        _fault = (nameof(ICheckpoint.TryCommitAsync), status);

        Assert.IsType<SaveSnapshotFailure>(await SaveAsync(7, "second", Noon.AddMinutes(1)));

        var found = await LoadAsync();
        Assert.Equal(("first", Noon), (found?.Snapshot, found?.Metadata.Timestamp));
    }

    [Fact(DisplayName = "A snapshot that cannot be serialized leaves the earlier one, which its actor can still replace and delete")]
    public async Task Not_serialized()
    {
        await SaveAsync(7, "first", Noon);

        Assert.IsType<SaveSnapshotFailure>(await SaveAsync(7, new Unserializable(), default));

        Assert.Equal("first", (await LoadAsync())?.Snapshot);
        var saved = Assert.IsType<SaveSnapshotSuccess>(await SaveAsync(7, "third", Noon.AddMinutes(2)));
        Assert.Equal(Noon.AddMinutes(2), (await LoadAsync())?.Metadata.Timestamp);
        await _store.Ask<DeleteSnapshotSuccess>(new DeleteSnapshot(saved.Metadata), AkkaNode.Patience);
        Assert.Null(await LoadAsync());
    }

    [Fact(DisplayName = "Saves that have begun are finished before the actor system ends")]
    public async Task Unanswered_at_the_end()
    {
        // These saves wait in line, which on a busy machine takes longer than the others' call-timeout.
        const int Actors = 1000;
        await using var node = await AkkaNode.StartAsync(
            await _service.ConnectAsync(), "akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 2m");
        var store = Persistence.Instance.Apply(node.System).SnapshotStoreFor(null);
        foreach (var actor in Enumerable.Range(0, Actors))
            store.Tell(new SaveSnapshot(new($"actor-{actor}", 1, Noon), "last"), ActorRefs.Nobody);
        await store.Ask<ActorIdentity>(new Identify(null), AkkaNode.Patience);

        await node.System.Terminate();

        var snapshots = await _client.OpenAsync($"akka-snapshots-{_node.System.Name}");
        var sections = snapshots.SectionsAsync().ToBlockingEnumerable();
        Assert.Equal(Actors, sections.Count(section => $"{section.Id}".StartsWith("1/", StringComparison.Ordinal)));
    }

    [Fact(DisplayName = "Refused saves leave no entries in the index, and do not stop recoveries")]
    public async Task Many_refusals()
    {
        await SaveAsync(1, "first", Noon);
        _fault = (nameof(ICheckpoint.TryCommitAsync), AisStatus.NoResources);

        var saves = await Task.WhenAll(Enumerable.Range(2, 30).Select(number => SaveAsync(number, "later", Noon)));

        Assert.All(saves, save => Assert.IsType<CheckpointException>(Assert.IsType<SaveSnapshotFailure>(save).Cause));
        Assert.Equal("first", (await LoadAsync())?.Snapshot);
        var snapshots = await _client.OpenAsync("akka-snapshots-shop");
        var index = await snapshots.ReadAsync("index/cart");
        Assert.Matches($@"^-1 \d+\n1 {Noon.Ticks}\n$", System.Text.Encoding.ASCII.GetString(index.Span));
    }

    [Fact(DisplayName = "Akka's health check of the store is degraded during an outage, and healthy afterwards")]
    public async Task Health()
    {
        _fault = (nameof(ICheckpoint.TryReadSectionAsync), AisStatus.TryAgain);
        await SaveAsync(1, "first", Noon);
        Assert.Equal(PersistenceHealthStatus.Degraded, await HealthAsync());

        _fault = null;
        await SaveAsync(1, "first", Noon);
        Assert.Equal(PersistenceHealthStatus.Healthy, await HealthAsync());

        async Task<PersistenceHealthStatus> HealthAsync() =>
            (await Persistence.Instance.Apply(_node.System).CheckSnapshotStoreHealthAsync(null)).Status;
    }

    private Task<object> SaveAsync(long number, object state, DateTime time) =>
        _store.Ask(new SaveSnapshot(new("cart", number, time), state), AkkaNode.Patience);

    /// <summary>The operations of one actor run in order, so this follows Akka's deletion.</summary>
    private async Task<SelectedSnapshot?> LoadAsync()
    {
        var load = new LoadSnapshot("cart", SnapshotSelectionCriteria.Latest, long.MaxValue);
        return (await _store.Ask<LoadSnapshotResult>(load, AkkaNode.Patience)).Snapshot;
    }

    private object? Open(string call, object?[] arguments) => call == nameof(_client.OpenOrCreateAsync)
        ? new ValueTask<ICheckpoint>(OpenAsync((CheckpointName)arguments[0]!, (CheckpointAttributes)arguments[1]!))
        : null;

    private async Task<ICheckpoint> OpenAsync(CheckpointName name, CheckpointAttributes attributes) => Interposed.On(
        await _client.OpenOrCreateAsync(name, attributes),
        (call, _) => _fault is { } fault && fault.Call == call ? throw new CheckpointException(fault.Status, "a test's fault") : null);

    private sealed class Unserializable
    {
        public string State => throw new InvalidOperationException($"{this} cannot be read");
    }
}

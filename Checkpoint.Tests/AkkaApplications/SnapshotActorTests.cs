using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Caching;

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>Actors that keep their state only in snapshots, so that all of them have one sequence number.</summary>
public sealed class SnapshotActorTests : IAsyncLifetime
{
    private const string Snapshots = "akka-snapshots-shop";

    private readonly List<AkkaNode> _nodes = [];
    private FakeCheckpointService _service = null!;

    /// <summary>Is told the name of each method that the store of the first node calls.</summary>
    private volatile Action<string>? _beforeCall;

    public Task InitializeAsync()
    {
        _service = new FakeCheckpointService();
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        foreach (var node in _nodes)
            await node.DisposeAsync();
        await _service.DisposeAsync();
    }

    [Theory(DisplayName = "A change that waits for its host while the actor moves does not touch the newer snapshot")]
    [InlineData("late", typeof(SaveSnapshotFailure))]
    [InlineData(Cart.DeleteOne, typeof(DeleteSnapshotFailure))]
    [InlineData(Cart.DeleteAll, typeof(DeleteSnapshotsFailure))]
    public async Task Late_change(string command, Type failure)
    {
        var (first, second) = (await StartAsync(), await StartAsync());
        var former = await RecoverAsync(first);
        await SaveAsync(former, "old");
        _beforeCall = _ => throw new CheckpointException(AisStatus.TryAgain, "its host restarts");
        var late = former.Ask(command, AkkaNode.Patience);

        await SaveAsync(await RecoverAsync(second), "new");
        _beforeCall = null;

        Assert.IsType(failure, await late);
        Assert.Equal("new", await StateAsync(second));
    }

    [Fact(DisplayName = "A woken former node cannot save over the newer snapshot, until the actor has moved back to it")]
    public async Task Woken_node()
    {
        var (first, second) = (await StartAsync(), await StartAsync());
        var former = await RecoverAsync(first);
        await SaveAsync(await RecoverAsync(second), "new");

        var refusal = await former.Ask<SaveSnapshotFailure>("late", AkkaNode.Patience);

        Assert.Contains("later incarnation", refusal.Cause.Message, StringComparison.Ordinal);
        Assert.Equal("new", await StateAsync(second));
        await SaveAsync(await RecoverAsync(first), "back");
        Assert.Equal("back", await StateAsync(second));
    }

    [Fact(DisplayName = "Neither a reader nor a late save that arrives first keeps an actor from saving")]
    public async Task Not_fenced()
    {
        var (first, second) = (await StartAsync(), await StartAsync());
        var former = await RecoverAsync(first);
        var present = await RecoverAsync(second);
        await RecoverAsync(first);

        await SaveAsync(former, "late");
        await SaveAsync(present, "new");

        Assert.Equal("new", await StateAsync(first));
    }

    [Fact(DisplayName = "An actor saves after it has moved from a node whose clock is ahead, and nodes of 0.10 can read its index")]
    public async Task Clock_ahead()
    {
        var node = await StartAsync();
        await SaveAsync(await RecoverAsync(node), "old");
        var snapshots = await node.Client.OpenAsync(Snapshots);
        var ahead = TimeProvider.System.GetUtcNow().AddDays(1).UtcTicks;
        await snapshots.SetAsync("index/cart", Encoding.ASCII.GetBytes($"-1 {ahead}\n0 {ahead}\n"));

        await SaveAsync(await RecoverAsync(node), "new");

        Assert.Equal("new", await StateAsync(node));
        Assert.Matches($@"^-1 {ahead + 1}\n0 \d{{18}}\n$", Encoding.ASCII.GetString((await snapshots.ReadAsync("index/cart")).Span));
    }

    [Fact(DisplayName = "A recovery finds the snapshot that has replaced the one which it was about to read")]
    public async Task Replaced_during_recovery()
    {
        var (first, second) = (await StartAsync(), await StartAsync());
        var store = Persistence.Instance.Apply(second.System).SnapshotStoreFor(null);
        await store.Ask<SaveSnapshotSuccess>(new SaveSnapshot(new("cart", 1, default), "old"), AkkaNode.Patience);
        _beforeCall = call =>
        {
            if (call != nameof(ICheckpoint.TryReadAsync))
                return;
            _beforeCall = null;
            store.Tell(new SaveSnapshot(new("cart", 2, default), "new"), ActorRefs.Nobody);
            store.Ask<DeleteSnapshotsSuccess>(new DeleteSnapshots("cart", new(1)), AkkaNode.Patience).GetAwaiter().GetResult();
        };

        Assert.Equal("new", await StateAsync(first));
    }

    [Trait("Category", "Long")]
    [Theory(DisplayName = "What 2,000 actors save or delete in PostStop is done before the actor system ends")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Changes_in_PostStop(bool saves)
    {
        const int Actors = 2000;
        var node = await StartAsync("akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 2m");
        var atStop = saves ? "last" : Cart.DeleteAll;
        var carts = await Task.WhenAll(Enumerable.Range(0, Actors).Select(id => RecoverAsync(node, $"{id}", atStop)));
        if (!saves)
            await Task.WhenAll(carts.Select(cart => SaveAsync(cart, "old")));

        await node.System.Terminate();

        var sections = (await node.Client.OpenAsync(Snapshots)).SectionsAsync().ToBlockingEnumerable();
        Assert.Equal(saves ? Actors : 0, sections.Count(section => $"{section.Id}".StartsWith("0/", StringComparison.Ordinal)));
    }

    [Theory(DisplayName = "A save in PostStop that is refused, or finds no host in time, is logged")]
    [InlineData(AisStatus.NoResources, "a test's fault")]
    [InlineData(AisStatus.TryAgain, "may not have been made")]
    public async Task Lost_in_PostStop(AisStatus status, string expected)
    {
        var node = await StartAsync("akka.loglevel = WARNING\nakka.coordinated-shutdown.phases.actor-system-terminate.timeout = 2s");
        await RecoverAsync(node, "cart", atStop: "last");
        var log = new WarningLog(expected);
        node.System.EventStream.Subscribe(log, typeof(Warning));
        _beforeCall = _ => throw new CheckpointException(status, "a test's fault");

        await node.System.Terminate();

        await log.Found.Task.WaitAsync(TimeSpan.FromSeconds(20));
    }

    private static async Task<IActorRef> RecoverAsync(AkkaNode node, string id = "cart", string? atStop = null)
    {
        var cart = node.System.ActorOf(Props.Create(() => new Cart(id, atStop)));
        await cart.Ask<string>(Cart.Get, AkkaNode.Patience);
        return cart;
    }

    private static async Task<string> StateAsync(AkkaNode node) =>
        await (await RecoverAsync(node)).Ask<string>(Cart.Get, AkkaNode.Patience);

    private static async Task SaveAsync(IActorRef cart, string state) =>
        Assert.IsType<SaveSnapshotSuccess>(await cart.Ask(state, AkkaNode.Patience));

    private async Task<AkkaNode> StartAsync(string hocon = "")
    {
        var client = await _service.ConnectAsync();
#pragma warning disable CA2012 // The proxy returns the task to its caller, who awaits it once.
        var seen = _nodes.Count > 0 ? client : Interposed.On(client, (call, arguments) => call == nameof(client.OpenOrCreateAsync)
            ? OpenAsync((CheckpointName)arguments[0]!, (CheckpointAttributes)arguments[1]!)
            : null);
#pragma warning restore CA2012
        _nodes.Add(await AkkaNode.StartAsync(seen, hocon));
        return _nodes[^1];

        async ValueTask<ICheckpoint> OpenAsync(CheckpointName name, CheckpointAttributes attributes) =>
            Interposed.On(await client.OpenOrCreateAsync(name, attributes), (call, _) =>
            {
                if ($"{name}" == Snapshots && call != nameof(ICheckpoint.DisposeAsync))
                    _beforeCall?.Invoke(call);
                return null;
            });
    }

    /// <summary>It is no actor, so it still hears what is logged when all actors have stopped.</summary>
    private sealed class WarningLog(string expected) : MinimalActorRef
    {
        public TaskCompletionSource Found { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems, "/warnings");

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef sender)
        {
            if ($"{message}".Contains(expected, StringComparison.Ordinal))
                Found.TrySetResult();
        }
    }

    /// <summary>It saves each text that is no command, and passes the store's answer on.</summary>
    private sealed class Cart : ReceivePersistentActor
    {
        public const string Get = "get", DeleteOne = "delete one", DeleteAll = "delete all";

        private readonly string? _atStop;

        public Cart(string id, string? atStop)
        {
            (PersistenceId, _atStop) = (id, atStop);
            var state = "empty";
            IActorRef asker = ActorRefs.Nobody;
            Recover<SnapshotOffer>(offer => state = (string)offer.Snapshot);
            Command<string>(text => text == Get, _ => Sender.Tell(state));
            Command<string>(text =>
            {
                asker = Sender;
                Change(text);
            });
            Command<ISnapshotResponse>(answer => asker.Tell(answer));
        }

        public override string PersistenceId { get; }

        protected override void PostStop()
        {
            if (_atStop is not null)
                Change(_atStop);
            base.PostStop();
        }

        private void Change(string text)
        {
            if (text == DeleteOne)
                DeleteSnapshot(SnapshotSequenceNr);
            else if (text == DeleteAll)
                DeleteSnapshots(SnapshotSelectionCriteria.Latest);
            else
                SaveSnapshot(text);
        }
    }
}

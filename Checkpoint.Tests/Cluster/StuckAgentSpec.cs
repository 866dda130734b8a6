using Akka.Actor;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Http;
using Checkpoint.Host.Lifecycle;

namespace Checkpoint.Tests.Cluster;

public sealed class StuckAgentSpec
{
    [Fact(DisplayName = "A host whose agent is stuck sends no heartbeats, though its process and its connections live: the others leave it out, and it ends")]
    [Trait("Category", "Long")]
    [Trait("Runs", "Alone")]
    public async Task Stuck()
    {
        await using var cluster = await TestCluster.StartAsync(3, machine: TestCluster.ShortTimes());
        var (a, b, c) = (cluster.Hosts[0], cluster.Hosts[1], cluster.Hosts[2]);
        using var caller = new StuckCaller(c.System);

        c.Node.Services.Agent.Tell(new ReplicaAgentProtocol.GetAgentStatus(TestHost.NextNumber()), caller);
        await cluster.ServingAsync(a, b);
        Assert.True(caller.Holds, "the agent went on before it was let go");

        caller.Release();
        await c.EvictedAsync();
    }

    [Fact(DisplayName = "/healthz fails on a host whose agent hangs, and neither on one that waits for its peers nor on one that starts or stops")]
    [Trait("Category", "Long")]
    [Trait("Runs", "Alone")]
    public async Task Liveness()
    {
        await using var cluster = await TestCluster.StartAsync(3, machine: TestCluster.ShortTimes());
        var (waiting, hung) = (StateOf(cluster.Hosts[0]), StateOf(cluster.Hosts[1]));
        using var caller = new StuckCaller(cluster.Hosts[1].System);
        Assert.Equal(200, Get(new HostState(TimeProvider.System), "/healthz").Code);

        foreach (var host in cluster.Hosts.Skip(1))
            host.Node.Services.Agent.Tell(new ReplicaAgentProtocol.GetAgentStatus(TestHost.NextNumber()), caller);

        await Eventually.TrueAsync("/healthz fails", () => Task.FromResult(Get(hung, "/healthz").Code == 503));
        Assert.StartsWith("its replication agent hangs: ", Get(hung, "/healthz").Body, StringComparison.Ordinal);
        Assert.Contains("\ncheckpoint_serving 0\n", Get(hung, "/metrics").Body, StringComparison.Ordinal);
        Assert.Equal((200, 503), (Get(waiting, "/healthz").Code, Get(waiting, "/readyz").Code));
        hung.Leaves("SIGTERM received");
        Assert.Equal(200, Get(hung, "/healthz").Code);
    }

    private static HostState StateOf(TestHost host)
    {
        var state = new HostState(TimeProvider.System);
        state.Joined(host.Node);
        state.Opened();
        return state;
    }

    private static HttpAnswer Get(HostState state, string path) =>
        new HostPages(state, new ContentGuard(Processes.TestSecret.File)).Answer(new HttpRequest("GET", path));

    /// <summary>Whoever answers it does not return before <see cref="Release"/>.</summary>
    private sealed class StuckCaller(ActorSystem system) : MinimalActorRef, IDisposable
    {
        private readonly ManualResetEventSlim _released = new();
        private int _held;

        public bool Holds => Volatile.Read(ref _held) > 0;

        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "stuck";

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

        public void Release() => _released.Set();

        public void Dispose() => _released.Set(); // Not disposed of: a thread may still be on its way out of it.

        protected override void TellInternal(object message, IActorRef sender)
        {
            Interlocked.Increment(ref _held);
            _released.Wait(2 * TestCluster.Patience);
            Interlocked.Decrement(ref _held);
        }
    }
}

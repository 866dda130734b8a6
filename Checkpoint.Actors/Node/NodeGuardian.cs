using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Tools.Client;
using Akka.DistributedData;
using Akka.Event;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Comparison;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Fencing;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Transit;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Actors.Node;

/// <summary>
/// <c>/user/checkpoint</c>: starts the service's actors of this host in the order in which they need each other, and ends the host when
/// one of them, or the Replicator, stops. Nothing is restarted: a part that failed has lost what it knew, the other hosts have not.
/// </summary>
/// <remarks>
/// A host that the others remove from the cluster hears of it in no certain order: DistributedData stops by itself at the same word of gossip.
/// So when a part stops the cluster is asked first; what it answers comes after that word.
/// </remarks>
internal sealed class NodeGuardian : ReceiveActor, IWithTimers
{
    public const string Name = "checkpoint";

    /// <summary>A cluster that is ending answers nothing.</summary>
    private static readonly TimeSpan ClusterPatience = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly TaskCompletionSource<NodeExit> _exit;
    private readonly NodeServices _services;
    private string _stopped = "";

    /// <param name="clock">Its timestamps are nanoseconds.</param>
    /// <param name="seed">For ids that the machine makes up.</param>
    /// <param name="sockets">For the agent.</param>
    public NodeGuardian(NodeOptions options, TimeProvider clock, ulong seed, LinkSockets sockets, TaskCompletionSource<NodeExit> exit)
    {
        _exit = exit;
        _services = StartParts(options, clock, seed, sockets);
        Receive<GetServices>(_ => Sender.Tell(_services));
        Receive<ReplicaAgentProtocol.LeftOut>(OnLeftOut);
        Receive<OlderClusterRuns>(older => EndFor(new NodeExit.OlderCluster(older.View.Protocol)));
        Receive<Terminated>(OnStopped);
        Receive<ClusterEvent.CurrentClusterState>(OnClusterState);
        Receive<ClusterIsSilent>(_ => EndFor(IsClusterOver ? new NodeExit.Removed() : new NodeExit.PartFailed(_stopped)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodeOptions options, TimeProvider clock, ulong seed, LinkSockets sockets, TaskCompletionSource<NodeExit> exit) =>
        Akka.Actor.Props.Create(() => new NodeGuardian(options, clock, seed, sockets, exit));

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaAgentProtocol.LeftOut));
        Context.System.EventStream.Subscribe(Self, typeof(OlderClusterRuns));
    }

    private static NodeServices StartParts(NodeOptions options, TimeProvider clock, ulong seed, LinkSockets sockets)
    {
        var self = HostIds.Of(Cluster.Get(Context.System).SelfUniqueAddress);
        var replicator = Context.Watch(DistributedData.Get(Context.System).Replicator);
        var views = Watched(ViewJournal.Props(options.Agent.JournalTimeout, options.ConfirmView), "views");
        var pool = options.Pool;
        var map = Watched(SectionMap.Props(replicator, pool, options.Map, clock), "map");
        var content = options.Store?.Memory ?? new ContentMemory { PartsMax = pool.Count };
        MapExtension.Get(Context.System).Store = options.Store?.Store;
        var clocks = NodeClocks.Get(Context.System);
        clocks.Use(self, clock);
        var machine = new MachineGate(
            new HostMachine(self, MachineOptionsOf(options) with { AwaitsShard = true }, seed, content, clocks.Hosts, options.Shown, options.Store?.Contents), clock);
        var memory = MemoryWatch.OfProcess(() => content.Bytes, options.MemoryLimit);
        var held = MapExtension.Get(Context.System).Held;
        var members = Watched(MemberDirectory.Props(self, options.NodeName, machine), MemberDirectory.Name);
        Context.System.EventStream.Subscribe(members, typeof(ViewAdopted)); // Here, before the agent runs, so that it misses no view.
        Context.System.EventStream.Subscribe(members, typeof(ReplicaAgentProtocol.ViewServing));
        Context.System.EventStream.Subscribe(members, typeof(ReplicaAgent.MemberNews));
        var agent = Watched(
            ReplicaAgent.Props(machine, self, clock, options.Agent, new AgentNeighbours(views, map), options.Faults, memory, sockets), "agent");
        members.Tell(new MemberDirectory.UseAgent(agent));
        var stoppedRelays = new Existence.StoppedHosts();
        var services = new NodeServices(self, options.NodeName, clock)
        {
            Agent = agent,
            Map = map,
            Members = members,
            StoppedRelays = stoppedRelays,
            Fences = Watched(FenceActor.Props(self, machine, stoppedRelays), FenceActor.Name),
            KeptHandles = Watched(KeptHandles.Props(self, machine), KeptHandles.Name),
            ReattachHold = new(options.Entities.ReattachGrace),
            Machine = machine,
            ProvesUnwritten = options.ProvesUnwritten,
            IsCountingLosses = options.IsCountingLosses,
            Memory = memory,
            Counters = new() { ReplicaDifferences = () => held.Differences, ContentBytes = memory.ContentBytes, Pauses = memory.Pauses },
            Transit = new TransitBudgets(options.Sessions.NodeInFlightBytesMax, clock),
        };
        var entities = options.Entities with { ContentMaxBytes = options.Machine.BytesMax };
        var checkpoints = CheckpointEntities.Start(
            Context.System, services, entities, () => pool.DrawIncarnation(held.Count, Guid.NewGuid));
        services = services with { Checkpoints = Context.Watch(checkpoints) };
        Watched(DigestMaker.Props(services), DigestMaker.Name);
        var settings = new SessionSettings(options.Sessions, options.Journal, options.Faults) 
        {
            NodeLimits = options.Limits, SocketPath = options.SocketPath, Endpoint = options.Endpoint, StoreDirectory = options.Store?.Directory ?? "",
            Times = new(options.Machine.Detection, options.Machine.LeaseWithMargin, AisTime.FromTimeSpan(options.Entities.ReattachGrace)),
        };
        services = services with { Sessions = Watched(SessionRegistry.Props(services, settings), SessionRegistry.Name) };
        ClusterClientReceptionist.Get(Context.System).RegisterService(Watched(Door.Props(services.Sessions), Door.Name));
        return services;
    }

    private static MachineOptions MachineOptionsOf(NodeOptions options) =>
        ReferenceEquals(options.Faults, FaultSwitch.Off) ? options.Machine : options.Machine with { ContentFault = options.Faults.Throw };

    private static IActorRef Watched(Props props, string name) => Context.Watch(Context.ActorOf(props, name));

    private void OnLeftOut(ReplicaAgentProtocol.LeftOut left)
    {
        // A host that leaves is left out by the next view as it asked to be: its shutdown is on its way, and is no failure.
        if (CoordinatedShutdown.Get(Context.System).ShutdownReason is null)
            _exit.TrySetResult(new NodeExit.LeftOut(left.ViewNumber, left.Reason));
    }

    private bool IsClusterOver => Cluster.Get(Context.System).IsTerminated;

    private void OnStopped(Terminated stopped)
    {
        // In a leave, and when this host was left out, the Replicator stops by itself.
        if (_stopped.Length > 0 || IsEnding || IsClusterOver)
            return;
        _stopped = stopped.ActorRef.Path.ToStringWithoutAddress();
        Cluster.Get(Context.System).SendCurrentClusterState(Self);
        Timers.StartSingleTimer("cluster", ClusterIsSilent.Instance, ClusterPatience);
    }

    private void OnClusterState(ClusterEvent.CurrentClusterState state)
    {
        Timers.Cancel("cluster");
        var self = Cluster.Get(Context.System).SelfUniqueAddress;
        var isGoing = state.Members.Any(member => member.UniqueAddress.Equals(self) && (member.Status is MemberStatus.Down or MemberStatus.Removed));
        EndFor(isGoing ? new NodeExit.Removed() : new NodeExit.PartFailed(_stopped));
    }

    private bool IsEnding => _exit.Task.IsCompleted || CoordinatedShutdown.Get(Context.System).ShutdownReason is not null;

    private void EndFor(NodeExit exit)
    {
        if (IsEnding)
            return;
        if (exit is NodeExit.PartFailed)
            _log.Error("{0} stopped: this host cannot serve any more.", _stopped);
        _exit.TrySetResult(exit);
    }

    /// <summary>Answered by the <see cref="NodeServices"/>.</summary>
    internal sealed record GetServices
    {
        public static readonly GetServices Instance = new();
    }

    private sealed record ClusterIsSilent
    {
        public static readonly ClusterIsSilent Instance = new();
    }
}

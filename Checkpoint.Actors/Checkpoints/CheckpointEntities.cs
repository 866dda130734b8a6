using Akka.Actor;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>Starts what a host needs for the entities of checkpoint names.</summary>
public static class CheckpointEntities
{
    /// <summary>The cluster role of the hosts that have entities.</summary>
    public const string Role = MemberHost.Role;

    private const string RehearsalPrefix = "safCkpt=rehearsal-";

    /// <summary>Of the shard and its entities.</summary>
    internal const string Dispatcher = "checkpoint-entity-dispatcher";

    /// <summary>
    /// This host's shard region, admission and caller, and the waker of the names that the host orders. Needs hocon/actors.conf and cluster.conf in the system's
    /// configuration, and <see cref="NodeServices.Agent"/> set.
    /// </summary>
    /// <returns>Whom to ask: it asks the name's home until the answer comes, and stops when this host's shard region does.</returns>
    public static IActorRef Start(ActorSystem system, NodeServices node, CheckpointEntityOptions options, Func<IncarnationId> newId)
    {
        if (node.Agent.IsNobody())
            throw new ArgumentException("the agent must be there before the entities", nameof(node));

        var own = Akka.Cluster.Cluster.Get(system).SelfAddress;
        IActorRef? admission = null, caller = null;
        var waker = new Lazy<IActorRef>(() => system.ActorOf(CheckpointWaker.Props(node, options, caller!), "checkpoint-waker"));
        var region = HostShard.Start(system, node.Self, Entity, OnShardStarted);
        admission = system.ActorOf(EntityAdmission.Props(node.Self, node.Memory, node.Counters, region), "checkpoint-admission");
        system.ActorOf(LostCommands.Props(HostShard.PathOf(region, node.Self), admission, node.Counters), "checkpoint-lost-commands");
        caller = system.ActorOf(CheckpointCaller.Props(node, admission), "checkpoint-caller");
        _ = waker.Value;
        return caller;

        // No command is admitted before the caller has told of a view.
        Props Entity(string id) => CheckpointActor.Props(
            id, node, options.ForRun(node.Counters.Entities), RegistryOf, newId, waker.Value, admission!);

        void OnShardStarted()
        {
            node.Agent.Tell(MachineInput.ShardStarted.Instance, ActorRefs.NoSender);
            system.EventStream.Publish(MachineInput.ShardStarted.Instance);
        }

        // It has the same path on every host (design: actor tree of a host).
        ICanTell RegistryOf(HostId host) =>
            new EntityAdmission.RegistryRoute(admission!, system.ActorSelection(MemberHost.RegistryPath(MemberHost.AddressOf(host, own))));
    }

    /// <summary>See <see cref="EntityRehearsal"/>: before the host joins, with the journal's plugin warm.</summary>
    public static Task RehearseAsync(ActorSystem system, NodeOptions options, TimeProvider clock)
    {
        var over = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var node = new NodeServices(HostIds.Of(Akka.Cluster.Cluster.Get(system).SelfUniqueAddress), options.NodeName, clock) { ProvesUnwritten = options.ProvesUnwritten };
        var name = new CheckpointName(RehearsalPrefix + node.Self.Address);
        Func<IActorRef, Props> entity = agent => CheckpointActor.Props(
            CheckpointEntityId.Of(name), node with { Agent = agent }, options.Entities, _ => agent, () => new IncarnationId(Guid.NewGuid()), ActorRefs.Nobody, ActorRefs.Nobody);
        system.ActorOf(EntityRehearsal.Props(node.Self, name, entity, over), "checkpoint-rehearsal");
        return over.Task;
    }

    /// <summary>Such a checkpoint never has a replica. Its rows stay in the journal when a host is killed in the middle of its rehearsal.</summary>
    public static bool IsRehearsal(CheckpointName name, CreationAttributes attributes) =>
        attributes == EntityRehearsal.Attributes && name.ToString().StartsWith(RehearsalPrefix, StringComparison.Ordinal);
}

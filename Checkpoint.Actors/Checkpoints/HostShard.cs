using System.Collections.Immutable;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// Akka.Cluster.Sharding with one shard per host. The view assigns each name to a host, and so to a shard. A region keeps its shard while
/// the coordinator is unavailable, so only a joining host needs the coordinator.
/// </summary>
internal static class HostShard
{
    /// <summary>It is part of the paths by which the hosts address each other, so it must stay the same.</summary>
    public const string TypeName = "checkpoint-entities";

    /// <summary>No checkpoint has this entity id.</summary>
    private const string GreeterId = "greeter";

    /// <param name="entity">Makes the props of an entity from its id.</param>
    /// <param name="started">Called once, when this host's shard runs.</param>
    /// <returns>This host's shard region. It takes a <see cref="ShardingEnvelope"/>.</returns>
    public static IActorRef Start(ActorSystem system, HostId self, Func<string, Props> entity, Action started)
    {
        var (sharding, cluster) = (ClusterSharding.Get(system), Cluster.Get(system));

        // An entity that cannot read its history would restart forever. Stop it instead: the next command starts it again and gets an
        // answer.
        var settings = ClusterShardingSettings.Create(system).WithSupervisorStrategy(new OneForOneStrategy(_ => Directive.Stop));
        var region = sharding.Start(
            TypeName,
            id => id == GreeterId ? Props.Create(() => new Greeter(started)) : entity(id),
            settings,
            new OwnShard(IdOf(self)),
            new AtItsHost(cluster),
            CheckpointActor.StopWhenIdle.Instance);
        cluster.RegisterOnMemberUp(() => region.Tell(new ShardingEnvelope(GreeterId, GreeterId), ActorRefs.NoSender));
        return region;
    }

    /// <summary>The parent of this host's entities.</summary>
    public static ActorPath PathOf(IActorRef region, HostId self) => region.Path / Uri.EscapeDataString(IdOf(self));

    private static string IdOf(HostId host) => host.ToString();

    /// <summary>
    /// A command is routed to its entity's host before it enters Sharding, so a region is only asked for its own host's shard.
    /// </summary>
    private sealed class OwnShard(string shardId) : IMessageExtractor
    {
        public string? EntityId(object message) => null; // Sharding opens its own envelope.

        public object EntityMessage(object message) => message;

        public string ShardId(object message) => shardId;

        public string ShardId(string entityId, object? messageHint = null) => shardId;
    }

    /// <summary>
    /// Allocates each shard on the host that it is named after, and never moves it. The shard of a dead host is not allocated.
    /// </summary>
    private sealed class AtItsHost(Cluster cluster) : IShardAllocationStrategy
    {
        public Task<IActorRef> AllocateShard(IActorRef requester, string shardId, IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations)
        {
            var address = requester.Path.Address.HasGlobalScope ? requester.Path.Address : cluster.SelfAddress;
            var isOwn = currentShardAllocations.ContainsKey(requester)
                && cluster.State.Members.Any(member => member.Address == address && IdOf(HostIds.Of(member.UniqueAddress)) == shardId);
            return Task.FromResult(isOwn ? requester : ActorRefs.Nobody);
        }

        public Task<IImmutableSet<string>> Rebalance(
            IImmutableDictionary<IActorRef, IImmutableList<string>> currentShardAllocations, IImmutableSet<string> rebalanceInProgress) =>
            Task.FromResult<IImmutableSet<string>>(ImmutableHashSet<string>.Empty);
    }

    /// <summary>A dummy entity that forces the allocation of the shard: Sharding allocates one only when a message needs it.</summary>
    private sealed class Greeter(Action started) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            started();
            Context.Stop(Self);
        }
    }
}

using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;

namespace Checkpoint.Trials.Leases;

/// <summary>A node's shard regions and singleton, and counts of their starts and stops.</summary>
internal sealed class ShardedActors(TrialOptions options)
{
    /// <summary>A coordinator replicates its whole state for each new shard, and 3,000 shards exceed Akka's frame size.</summary>
    private const int Regions = 10;

    /// <summary>Rebalancing would stop shards for reasons of its own.</summary>
    private const string Settings = """
        akka.cluster.min-nr-of-members = 3
        akka.cluster.seed-node-timeout = 1s
        akka.remote.retry-gate-closed-for = 500ms
        akka.cluster.sharding.rebalance-interval = 1h
        akka.cluster.sharding.distributed-data.durable.keys = []
        akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
        """;

    private int _started;
    private int _stopped;

    public void AddTo(AkkaConfigurationBuilder akka)
    {
        var lease = options.Has("lease") ? new CheckpointLeaseOption() : null;
        var props = Props.Create(() => new Counted(this));
        var sharding = $"""
            akka.cluster.sharding.state-store-mode = ddata
            akka.cluster.sharding.remember-entities-store = {options.Text("remember")}
            akka.cluster.sharding.use-lease = "{lease?.ConfigPath}"
            """;
        akka.WithRemoting("127.0.0.1", options.Number("port"))
            .WithClustering(new() { SeedNodes = [$"akka.tcp://trial@127.0.0.1:{options.Text("first-port")}"] })
            .WithSingleton<ShardedActors>("singleton", props, new() { LeaseImplementation = lease })
            .AddHocon(Settings, HoconAddMode.Prepend)
            .WithActors((system, _) =>
            {
                var settings = ClusterSharding.Get(system).Settings.WithRememberEntities(true);
                for (var region = 0; region < Regions; region++)
                    ClusterSharding.Get(system).Start($"region{region}", props, settings, new ShardPerEntity());
            })
            .AddHocon(sharding, HoconAddMode.Prepend)
            .AddHocon(ClusterSharding.DefaultConfig(), HoconAddMode.Append);
    }

    public int Answer(ActorSystem system, string command) => command switch
    {
        "members" => Cluster.Get(system).State.Members.Count(member => member.Status == MemberStatus.Up),
        "start" => StartEntities(ClusterSharding.Get(system)),
        "started" => Volatile.Read(ref _started),
        "stopped" => Volatile.Read(ref _stopped),
        _ => throw new FormatException($"No command is called {command}."),
    };

    private int StartEntities(ClusterSharding sharding)
    {
        var count = options.Number("shards");
        for (var entity = 0; entity < count; entity++)
            sharding.ShardRegion($"region{entity % Regions}").Tell($"{entity}");
        return count;
    }

    private sealed class Counted(ShardedActors node) : UntypedActor
    {
        protected override void PreStart() => Interlocked.Increment(ref node._started);

        protected override void PostStop() => Interlocked.Increment(ref node._stopped);

        protected override void OnReceive(object message)
        {
            // A message only starts the entity.
        }
    }

    private sealed class ShardPerEntity : IMessageExtractor
    {
        public string? EntityId(object message) => message as string;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => message as string;

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }
}

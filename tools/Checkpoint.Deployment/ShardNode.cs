using Akka;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Checkpoint.Client;

namespace Checkpoint.Deployment;

/// <summary>An Akka node with a <see cref="Counter"/> in each shard, and one as a singleton.</summary>
internal static class ShardNode
{
    /// <summary>
    /// A coordinator replicates its whole state for each shard that it places, so several of them are much faster than one.
    /// </summary>
    private const int Regions = 10;

    /// <summary>Without rebalancing, only the shards of a node that stops move.</summary>
    private const string Settings = """
        akka.remote.retry-gate-closed-for = 500ms
        akka.cluster.sharding.state-store-mode = ddata
        akka.cluster.sharding.rebalance-interval = 1h
        akka.cluster.sharding.distributed-data.durable.keys = []
        akka.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 30s
        """;

    /// <summary>It is part of the names of the leases, so it differs from that of the other Akka cluster in the trial "soak".</summary>
    private const string SystemName = "deployed";

    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(3);

    public static void Add(WebApplicationBuilder builder) => builder.Services.AddAkka(SystemName, akka =>
    {
        var lease = builder.Configuration.GetValue<bool>("Leases") ? new CheckpointLeaseOption() : null;
        var seeds = builder.Configuration["Seeds"]!.Split(',').Select(port => $"akka.tcp://{SystemName}@127.0.0.1:{port}");
        if (lease is not null)
            akka.WithCheckpointLease();
        akka.WithCheckpointSnapshotStore()
            .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory().LogLevel = Akka.Event.LogLevel.WarningLevel)
            .WithRemoting("127.0.0.1", builder.Configuration.GetValue<int>("AkkaPort"))
            .WithClustering(new()
            {
                SeedNodes = [.. seeds],
                SplitBrainResolver = lease is null ? new KeepMajorityOption() : new LeaseMajorityOption { LeaseImplementation = lease },
            })
            .WithSingleton<Counter>(
                "singleton",
                Props.Create(() => new Counter("singleton")),
                new() { LeaseImplementation = lease, TerminationMessage = Counter.Stop })
            .AddHocon(Settings, HoconAddMode.Prepend)
            .AddHocon($"akka.cluster.sharding.use-lease = \"{lease?.ConfigPath}\"", HoconAddMode.Prepend)
            .AddHocon(ClusterSharding.DefaultConfig(), HoconAddMode.Append)
            .WithActors((system, _) => Start(system));
    });

    public static void Map(WebApplication application)
    {
        application.MapPost("/singleton/{command}", (string command, ActorRegistry registry) => AskAsync(registry.Get<Counter>(), command));
        application.MapPost("/{entity:int}/{command}", (int entity, string command, ActorSystem system) =>
            AskAsync(RegionOf(system, entity % Regions), new ShardingEnvelope($"{entity}", command)));
        application.MapPost("/members", (ActorSystem system) => $"{SettledMembers(system)}");
        application.MapPost("/shards", async (ActorSystem system) =>
        {
            var states = await Task.WhenAll(Enumerable.Range(0, Regions)
                .Select(region => RegionOf(system, region).Ask<CurrentShardRegionState>(GetShardRegionState.Instance, AskTimeout)));
            return $"{states.Sum(state => state.Shards.Count)}";
        });
    }

    /// <returns>The number of members, or 0 while one joins or leaves.</returns>
    private static int SettledMembers(ActorSystem system)
    {
        var members = Cluster.Get(system).State.Members;
        return members.All(member => member.Status == MemberStatus.Up) ? members.Count : 0;
    }

    private static IActorRef RegionOf(ActorSystem system, int region) => ClusterSharding.Get(system).ShardRegion($"region{region}");

    private static void Start(ActorSystem system)
    {
        system.ActorOf(Props.Create<Bystander>());
        var sharding = ClusterSharding.Get(system);
        var allocation = ShardAllocationStrategy.LeastShardAllocationStrategy(absoluteLimit: 1, relativeLimit: 0.1);
        for (var region = 0; region < Regions; region++)
            sharding.Start($"region{region}", CounterOf, sharding.Settings, new ShardPerEntity(), allocation, Counter.Stop);

        // This phase follows the handoff of the shards.
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseClusterLeave, "tell", () =>
        {
            Events.Say("handed-off");
            return Task.FromResult(Done.Instance);
        });

        static Props CounterOf(string id) => Props.Create(() => new Counter(id));
    }

    private static async Task<IResult> AskAsync(IActorRef actor, object message)
    {
        try
        {
            return Results.Text($"{await actor.Ask<int>(message, AskTimeout)}");
        }
        catch (AskTimeoutException)
        {
            return Results.StatusCode(StatusCodes.Status504GatewayTimeout);
        }
    }

    /// <summary>Akka itself takes the entity and the message out of an envelope.</summary>
    private sealed class ShardPerEntity : IMessageExtractor
    {
        public string? EntityId(object message) => null;

        public object EntityMessage(object message) => message;

        public string? ShardId(object message) => null;

        public string ShardId(string entityId, object? messageHint = null) => entityId;
    }
}

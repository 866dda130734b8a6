using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Client;
using Akka.DistributedData;

namespace Checkpoint.DesignBenchmark.Literal;

/// <summary>One of the three processes of the literal design.</summary>
internal static class LiteralNode
{
    public const string Joined = "joined";
    public const string Ready = "ready";

    /// <summary>Runs until standard input ends, so that it does not outlive the benchmark.</summary>
    public static async Task RunAsync(int port, int contactPort, string hocon)
    {
        var isContact = port == contactPort;
        var system = LiteralSystem.Start($"""
            akka.actor.provider = cluster
            akka.remote.checkpoint-tcp.port = {port}
            akka.cluster.roles = [{(isContact ? "contact" : "")}]
            {hocon}
            """);
        Cluster.Get(system).Join(LiteralSystem.AddressAt(contactPort));
        var region = await ClusterSharding.Get(system).StartAsync(
            LiteralSystem.Region,
            name => Props.Create(() => new LiteralEntity(name)),
            ClusterShardingSettings.Create(system),
            HashCodeMessageExtractor.Create(100, message => (message as Request)?.Name));
        if (isContact)
            ClusterClientReceptionist.Get(system).RegisterService(region);
        Console.WriteLine(Joined);

        await WaitForReplicasAsync(DistributedData.Get(system).Replicator).WaitAsync(LiteralSystem.Patience);
        Console.WriteLine(Ready);
        await Console.OpenStandardInput().CopyToAsync(Stream.Null);
    }

    /// <summary>WriteAll waits only for the nodes that the replicator knows, and it has no event for a new one.</summary>
    private static async Task WaitForReplicasAsync(IActorRef replicator)
    {
        while (true)
        {
            var replicas = await replicator.Ask<ReplicaCount>(Dsl.GetReplicaCount);
            if (replicas.N == 3)
                return;
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        }
    }
}

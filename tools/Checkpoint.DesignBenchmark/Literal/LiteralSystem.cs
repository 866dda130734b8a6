using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Client;
using Akka.Cluster.Tools.PublishSubscribe;
using Akka.Configuration;
using Akka.DistributedData;

namespace Checkpoint.DesignBenchmark.Literal;

/// <summary>What the nodes and the client of the literal design share.</summary>
internal static class LiteralSystem
{
    public const string Region = "checkpoints";

    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    public static Address AddressAt(int port) => new("akka.tcp", "literal", "127.0.0.1", port);

    public static ActorSystem Start(string hocon)
    {
        using var file = new StreamReader(typeof(LiteralSystem).Assembly.GetManifestResourceStream("literal.conf")!);
        var config = ConfigurationFactory.ParseString(hocon)
            .WithFallback(ConfigurationFactory.ParseString(file.ReadToEnd()))
            .WithFallback(ClusterSharding.DefaultConfig())
            .WithFallback(DistributedData.DefaultConfig())
            .WithFallback(ClusterClientReceptionist.DefaultConfig())
            .WithFallback(DistributedPubSub.DefaultConfig());
        return ActorSystem.Create("literal", config);
    }
}

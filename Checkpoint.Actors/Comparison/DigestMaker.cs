using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;

namespace Checkpoint.Actors.Comparison;

/// <summary>
/// <c>/user/checkpoint/digests</c>: hashes this host's content for a comparison, one checkpoint at a time and off the agent's thread. It
/// sends the digest to the same actor on the requesting host, which publishes it for the waiting <see cref="ReplicaComparison"/>.
/// </summary>
internal sealed class DigestMaker : ReceiveActor
{
    public const string Name = "digests";

    public DigestMaker(NodeServices node)
    {
        Receive<ReplicaAgentProtocol.ToCompare>(content =>
        {
            using var snapshot = content.Content;
            var asker = HostIds.AddressOf(content.Comparison.Asker, Cluster.Get(Context.System).SelfAddress);
            Context.ActorSelection(Self.Path.ToStringWithAddress(asker)).Tell(ReplicaDigest.Of(content, node.Self, node.NodeName), ActorRefs.NoSender);
        });
        Receive<ReplicaDigest>(Context.System.EventStream.Publish);
    }

    public static Props Props(NodeServices node) => Akka.Actor.Props.Create(() => new DigestMaker(node));

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(ReplicaAgentProtocol.ToCompare));
}

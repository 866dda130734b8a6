using Akka.Actor;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>The <see cref="CheckpointCaller"/> of another host, as the sender of its commands here: what it is told goes back as a letter.</summary>
/// <param name="local">This host's caller.</param>
internal sealed class RemoteCaller(HostId host, NodeServices node, IInternalActorRef local) : MinimalActorRef
{
    public override ActorPath Path => local.Path / Uri.EscapeDataString(host.ToString());

    public override IActorRefProvider Provider => local.Provider;

    /// <param name="message">A command or a reply.</param>
    public static void Post(NodeServices node, HostId to, object message) => node.Agent.Tell(
        new ReplicaAgent.Post(to, CheckpointMessageCodec.ManifestOf(message), CheckpointMessageCodec.Encode(message, node.Clock.GetTimestamp())), ActorRefs.NoSender);

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is CheckpointProtocol.Refused refused)
            message = refused with { StatesCause = node.Machine?.Protocol >= ProtocolFor.RefusalCauses };
        Post(node, host, message);
    }
}

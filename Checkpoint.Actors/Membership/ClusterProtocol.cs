using Akka.Actor;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>Tells the host's serializer, which Akka creates, the protocol that it may send. Thread-safe.</summary>
public sealed class ClusterProtocol : IExtension
{
    private volatile int _adopted = HostProtocol.Oldest;

    private ClusterProtocol()
    {
    }

    /// <summary>The protocol of the adopted view. Before the first view it is the oldest one, which every host reads.</summary>
    public int Adopted
    {
        get => _adopted;
        set => _adopted = value;
    }

    public static ClusterProtocol Get(ActorSystem system) => system.WithExtension<ClusterProtocol, Provider>();

    private sealed class Provider : ExtensionIdProvider<ClusterProtocol>
    {
        public override ClusterProtocol CreateExtension(ExtendedActorSystem system) => new();
    }
}

using Akka.Actor;
using Checkpoint.Actors.Store;

namespace Checkpoint.Actors.Map;

/// <summary>How the bucket serializer, which Akka makes, comes to the node's one <see cref="HeldIncarnations"/>.</summary>
public sealed class MapExtension : IExtension
{
    private MapExtension()
    {
    }

    public HeldIncarnations Held { get; } = new();

    /// <summary>For the <see cref="DurableStore"/>, which Akka makes too. Set before the first write batch; null on a host without a store.</summary>
    public ContentStore? Store { get; set; }

    public static MapExtension Get(ActorSystem system) => system.WithExtension<MapExtension, Provider>();

    private sealed class Provider : ExtensionIdProvider<MapExtension>
    {
        public override MapExtension CreateExtension(ExtendedActorSystem system) => new();
    }
}

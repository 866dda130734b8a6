using Akka.Actor;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Node;

/// <summary>
/// How the serializers, which Akka makes, come to the node's clock: deadlines and the beginnings of retentions are points of a host's own monotonic
/// clock, and what is written of them must mean something to another host.
/// </summary>
public sealed class NodeClocks : IExtension
{
    private volatile TimeProvider _clock = BootClock.Instance;
    private volatile HostId? _self;

    private NodeClocks()
    {
    }

    /// <summary>Monotonic nanoseconds.</summary>
    public long Now => _clock.GetTimestamp();

    /// <summary>Nanoseconds since 1970 UTC, by this host's wall clock.</summary>
    public long Wall => AisTime.Now(_clock);

    /// <summary>This run of this host; null before the service has started on it.</summary>
    public HostId? Self => _self;

    /// <summary>What is known of the clocks of the others.</summary>
    public HostClocks Hosts { get; } = new();

    public static NodeClocks Get(ActorSystem system) => system.WithExtension<NodeClocks, Provider>();

    /// <param name="clock">Its timestamps are nanoseconds.</param>
    public void Use(HostId self, TimeProvider clock) => (_self, _clock) = (self, clock);

    private sealed class Provider : ExtensionIdProvider<NodeClocks>
    {
        public override NodeClocks CreateExtension(ExtendedActorSystem system) => new();
    }
}

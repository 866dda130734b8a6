using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>What a host says to others before it joins anybody.</summary>
internal static class HostHellos
{
    /// <summary>Without the cluster's identity.</summary>
    public static HostHello Own(ActorSystem system, HostConfiguration configuration) => new(
        IsAnswer: false,
        HostIds.Of(Cluster.Get(system).SelfUniqueAddress),
        configuration.Options.NodeName,
        Guid.Empty,
        configuration.Node.ComparedLimits());
}

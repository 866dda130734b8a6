using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>What a host says to others before it joins anybody.</summary>
internal static class HostHellos
{
    /// <param name="view">The journal's newest view; null if it has none, or has not been read.</param>
    public static HostHello Own(ActorSystem system, HostConfiguration configuration, View? view = null) => new(
        IsAnswer: false,
        HostIds.Of(Cluster.Get(system).SelfUniqueAddress),
        configuration.Options.NodeName,
        view?.Cluster ?? Guid.Empty,
        configuration.Node.ComparedLimits());
}

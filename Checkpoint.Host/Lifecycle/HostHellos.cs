using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>What a host says to others before it joins anybody.</summary>
internal static class HostHellos
{
    /// <summary>With what its journal says now.</summary>
    /// <exception cref="OperationCanceledException">The journal has not answered by then.</exception>
    public static async Task<HostHello> OwnAsync(ActorSystem system, HostConfiguration configuration, TimeProvider clock, CancellationToken stop) =>
        await JournalViews.ReadAsync(system, configuration.Node.Agent.JournalTimeout, clock, stop) is [.., var newest]
            ? Own(system, configuration) with { Cluster = newest.Cluster }
            : Own(system, configuration);

    /// <summary>Without the cluster's identity.</summary>
    public static HostHello Own(ActorSystem system, HostConfiguration configuration) => new(
        IsAnswer: false,
        HostIds.Of(Cluster.Get(system).SelfUniqueAddress),
        configuration.Options.NodeName,
        Guid.Empty,
        configuration.Node.ComparedLimits());
}

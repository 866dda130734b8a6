using Akka.Actor;

namespace Checkpoint.Actors.Node;

/// <summary>
/// Stops Akka's own actors that send to other systems before remoting stops. Akka terminates <c>/user</c>, then remoting, then
/// <c>/system</c>, and logs an ERROR for each message that is sent after remoting. Most of these actors stop by themselves when the host
/// has left the cluster, but no phase waits for that. Sharding's replicator may still be acknowledging the next coordinator's writes.
/// </summary>
internal static class RemoteSenders
{
    /// <summary>Below <c>/system</c>. The phase <c>cluster-shutdown</c> already waits for <c>/system/cluster</c>.</summary>
    private static readonly string[] Names = ["sharding", "receptionist", "distributedPubSubMediator", "remote-watcher"];

    public static void StopBeforeRemoting(ExtendedActorSystem system) => CoordinatedShutdown.Get(system).AddTask(
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate,
        "stop-remote-senders",
        async () =>
        {
            foreach (var sender in Names.Select(name => system.SystemGuardian.GetChild([name])).Where(child => !child.IsNobody()))
            {
                system.Stop(sender);
                await sender.WatchAsync();
            }

            return Akka.Done.Instance;
        });
}

using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Actors.Node;

/// <summary>Asks another host which cluster it is of, and with which settings.</summary>
public static class SeedHellos
{
    internal const string Name = "checkpoint-hello";

    internal static readonly TimeSpan AnswerPatience = TimeSpan.FromSeconds(2);

    /// <summary>Akka delivers only to the name that a host calls itself. A seed that is listed under another one tells it when it is connected to.</summary>
    /// <returns>Null: it has not answered.</returns>
    public static async Task<HostHello?> AskAsync(ActorSystem system, Address seed, HostHello own, CancellationToken stop)
    {
        var address = OwnNameOf(system, seed);
        try
        {
            return await At(system, address).Ask<HostHello>(own, AnswerPatience, stop);
        }
        catch (AskTimeoutException)
        {
            return OwnNameOf(system, seed).Equals(address) ? null : await AskAsync(system, OwnNameOf(system, seed), own, stop);
        }
    }

    internal static Address OwnNameOf(ActorSystem system, Address seed) => SocketTransport.Of(system)?.OwnNameOf(seed) ?? seed;

    /// <summary>
    /// The actor that answers hellos at that host. Callers are no actors and may outlive remoting, where Akka logs a send as an ERROR. So
    /// once this host has left the cluster, their messages are dead letters.
    /// </summary>
    internal static ActorSelection At(ActorSystem system, Address host) => Cluster.Get(system).IsTerminated
        ? new ActorSelection(system.DeadLetters, Name)
        : system.ActorSelection($"{host}/user/{Name}");
}

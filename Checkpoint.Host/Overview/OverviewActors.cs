using Akka.Actor;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Lifecycle;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Host.Overview;

/// <summary>The actors behind the live page's overview.</summary>
internal static class OverviewActors
{
    /// <summary>To be called before the agent starts, so that no view is missed.</summary>
    public static void Start(ActorSystem system, HostState state)
    {
        var recorder = system.ActorOf(ViewRecorder.Props(state), "checkpoint-view-changes");
        system.EventStream.Subscribe(recorder, typeof(ViewAdopted));
        system.EventStream.Subscribe(recorder, typeof(ViewServing));
        system.ActorOf(SummaryActor.Props(state), SummaryActor.Name);
    }
}

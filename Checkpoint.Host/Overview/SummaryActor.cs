using Akka.Actor;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Overview;

/// <summary>Answers another host whose live page is open. It does nothing unless it is asked.</summary>
internal sealed class SummaryActor : ReceiveActor
{
    public const string Name = "checkpoint-summary";

    public SummaryActor(HostState state) => ReceiveAsync<PeerMessage.SummaryQuery>(async _ =>
    {
        if (state.Node is not { Services: var node })
            return;

        // It has a thread of its own, because it blocks for a second if the agent hangs.
        var summary = await Task.Factory.StartNew(
            () => OwnSummary.Of(state, node), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Sender.Tell(new PeerMessage.Summary(node.Self, summary));
    });

    public static Props Props(HostState state) => Akka.Actor.Props.Create(() => new SummaryActor(state));
}

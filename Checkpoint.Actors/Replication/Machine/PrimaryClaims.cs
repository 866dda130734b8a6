using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Makes the view's first host the primary of the Redis databases that it writes. Sentinel sends clients there, so that saves each of
/// their writes a network hop. It asks once in a view for each, so it never competes with another reason to move a primary.
/// </summary>
internal sealed class PrimaryClaims(
    MachineContext context, ViewKeeper keeper, Replicas replicas, ViewStart recovery, Requests requests, Controls controls, Drain drain)
{
    public void OnWrite(IncarnationId incarnation)
    {
        if (!recovery.IsStarted || keeper.Current!.Hosts[0] != context.Self || drain.HasBegun)
            return;
        if (replicas.Find(incarnation) is not { IsFull: true, IsSetAside: false } replica || replica.ClaimedIn == keeper.Number)
            return;
        replica.ClaimedIn = keeper.Number;
        if (replica.OrdererHost == context.Self)
            return;
        var move = new ReplicaAgentProtocol.Control(0, incarnation, new ControlBody.SetActive(context.Self), context.Now + context.Options.ParkedMax);
        requests.Submit(new ControlRequest(context, controls, move, caller: this) { NeedsAnswer = false });
    }
}

using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Brings the idle replicas of the digest up to a START while its view already serves: each one when it is first looked up, and the others in slices.
/// Whoever looks at <see cref="Replicas.All"/> finishes it at once; the calls that wait for a view do not.
/// </summary>
/// <param name="replicas">All that there were at the START.</param>
/// <param name="carryOut">Its result depends only on the replica and the START, so every host gets the same, whenever it is called.</param>
internal sealed class DeferredStart(View view, Replica[] replicas, int perSlice, Action<Replica> carryOut) : MachineJob
{
    private int _next;

    public void CatchUp(Replica replica)
    {
        if (replica.Fingerprint != 0 && replica.ListedIn != view.Number)
            carryOut(replica);
    }

    public void Finish() => Run(int.MaxValue);

    public override bool Step() => Run(perSlice);

    private bool Run(int count)
    {
        for (; count > 0 && _next < replicas.Length; count--)
            CatchUp(replicas[_next++]);
        if (_next < replicas.Length)
            return false;
        replicas = [];
        return true;
    }
}

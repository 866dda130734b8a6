using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Applies a view change to the idle replicas lazily, while the view already serves: each replica when it is first looked up, and the rest
/// in the background. Reading <see cref="Replicas.All"/> finishes the work at once; calls that wait for the view do not.
/// </summary>
/// <param name="replicas">All replicas at the time of the view change.</param>
/// <param name="carryOut">
/// Its result depends only on the replica and the view change, so it is the same on every host, whenever it is called.
/// </param>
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

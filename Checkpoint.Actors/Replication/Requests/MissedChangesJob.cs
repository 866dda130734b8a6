using Checkpoint.Actors.Content;

namespace Checkpoint.Actors.Replication;

/// <summary>Looks through a table for what somebody has missed. Nothing is ordered or applied meanwhile.</summary>
/// <param name="released">Told after the outcome: updates go on.</param>
/// <param name="done">Told once: what was found; or what it threw; or neither, when the table is not to be looked at any more.</param>
internal sealed class MissedChangesJob(
    Replica replica, MissedChanges search, long sliceWork, Action<Replica> released, Action<MissedChanges?, Exception?> done) : MachineJob
{
    public override bool HoldsOrder => true;

    public override bool Step()
    {
        Exception? failure = null;
        try
        {
            if (!search.Step(sliceWork))
                return false;
        }
        catch (Exception e)
        {
            failure = e;
        }

        done(failure is null ? search : null, failure);
        if (replica.Job == this)
        {
            replica.Job = null;
            released(replica);
        }

        return true;
    }

    protected override void OnCancelled() => done(null, null);
}

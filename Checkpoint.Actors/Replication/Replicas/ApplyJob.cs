using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Applies one large update that is stable. The mark moves when it is done; until then nothing after it is applied.</summary>
/// <param name="ended">Told once: what it threw, or null when it is applied.</param>
internal sealed class ApplyJob(Replica replica, TableUpdate update, long sliceWork, Action<Exception?> ended) : MachineJob
{
    public override bool IsPublishing => update.IsPublishing;

    /// <summary>
    /// Not with more updates behind it: a host that applies more slowly than their orderer does would keep ever more of them.
    /// Nor for a flush, which may have millions of sections and holds up all readers of its checkpoint.
    /// </summary>
    public override bool GivesWay =>
        replica.Log.End == replica.Mark + 1
        && replica.Log[replica.Log.End].Body is not LogBody.Content { Op: ContentOp.Transaction { DeletesAll: true } };

    public override bool Step()
    {
        Exception? failure = null;
        try
        {
            if (!update.Step(sliceWork))
                return false;
        }
        catch (Exception e) when (e is not BrokenOrderException)
        {
            failure = e;
        }

        replica.Job = null;
        ended(failure);
        return true;
    }
}

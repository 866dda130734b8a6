using Checkpoint.Actors.Content;

namespace Checkpoint.Actors.Replication;

/// <summary>Makes a newcomer's table, whose pieces are all here. Until it is done the copy has none, and its log grows.</summary>
/// <param name="sections">In one slice.</param>
/// <param name="ended">Told once: what it threw, or null when the table is made.</param>
internal sealed class FillJob(Replica replica, TableMaker maker, int sections, Action<Exception?> ended) : MachineJob
{
    public override bool Step()
    {
        Exception? failure = null;
        try
        {
            if (!maker.Step(sections))
                return false;
        }
        catch (Exception e)
        {
            failure = e;
        }

        replica.Job = null;
        ended(failure);
        return true;
    }

    /// <summary>Nobody gets the table: its share of the map is given back.</summary>
    protected override void OnCancelled() => maker.Table.Release();
}

using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Gives the checkpoints of a cluster of 0.9 the level that an unset level means after <c>checkpoint upgrade</c>. Each host reports the
/// new level until it has started a view of the new protocol. The view's plan takes the highest, so all replicas get the same one.
/// </summary>
internal sealed class LevelRaise(MachineContext context, Replicas replicas)
{
    private bool _hasStartedOldView;
    private bool _isDue;

    /// <summary>Idle replicas are reported without their state, so those in question become active.</summary>
    public void OnAdopted(View view)
    {
        _isDue = _hasStartedOldView && view.Protocol >= ProtocolFor.DefaultStores && context.Levels.IsUnset;
        if (!_isDue)
            return;
        foreach (var replica in replicas.All.Where(replica => !replica.IsSaved))
        {
            replicas.Activate(replica);
            replicas.Digest.Remove(replica);
        }
    }

    public void OnStarted(View view) => _hasStartedOldView = view.Protocol < ProtocolFor.DefaultStores;

    /// <summary>The state that this host reports in a view change.</summary>
    public IncarnationState StateOf(Replica replica) =>
        _isDue && !replica.IsSaved && (replica.IsJournal || context.Levels.Of(replica.Name) != SaveLevel.Memory)
            ? replica.State with { Level = SaveLevel.Background }
            : replica.State;
}

namespace Checkpoint.Actors.Replication;

/// <summary>Is told what becomes of the replicas of saved checkpoints.</summary>
internal interface IReplicaSaver
{
    /// <summary>Between two updates: its table is newer than before.</summary>
    void OnChanged(Replica replica);

    /// <summary>Its table is gone. The checkpoint may live on.</summary>
    void OnTableLost(Replica replica);

    /// <summary>The checkpoint is deleted.</summary>
    void OnDeleted(Replica replica);
}

namespace Checkpoint.Actors.Replication;

/// <summary>Observes the replicas of saved checkpoints.</summary>
internal interface IReplicaSaver
{
    /// <summary>The table has changed. Called between two updates.</summary>
    void OnChanged(Replica replica);

    /// <summary>For the primary of a checkpoint that has no other full replica: the last update that it may commit.</summary>
    long SurvivesKillUpTo(Replica replica);

    /// <summary>The table was discarded. The checkpoint may still exist.</summary>
    void OnTableLost(Replica replica);

    /// <summary>The checkpoint is deleted.</summary>
    void OnDeleted(Replica replica);
}

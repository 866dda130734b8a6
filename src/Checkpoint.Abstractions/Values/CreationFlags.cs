namespace Checkpoint;

/// <summary>SaCkptCheckpointCreationFlagsT. Legal values are 1, 2, 4, 9, 10 and 12 (ais-ckpt 3.1).</summary>
[Flags]
public enum CreationFlags : uint
{
    /// <summary>No legal value: a checkpoint is of one of the three kinds below.</summary>
    None = 0,

    /// <summary>WR_ALL_REPLICAS: a write is answered when every replica has it.</summary>
    WriteAllReplicas = 1,

    /// <summary>WR_ACTIVE_REPLICA: a write is answered when the active replica has it, all of it or nothing.</summary>
    WriteActiveReplica = 2,

    /// <summary>WR_ACTIVE_REPLICA_WEAK: as <see cref="WriteActiveReplica"/>, and programs must allow for a part of a write.</summary>
    WriteActiveReplicaWeak = 4,

    /// <summary>With one of the three: replicas are where the checkpoint is open, and a program sets the active one.</summary>
    Collocated = 8,
}

/// <summary>What creation flags mean.</summary>
public static class CreationFlagsRules
{
    /// <summary>Whether a checkpoint can be created with them.</summary>
    public static bool IsLegal(this CreationFlags flags) => (uint)flags is 1 or 2 or 4 or 9 or 10 or 12;

    /// <summary>WR_ALL_REPLICAS: acknowledged by every replica; has no active replica.</summary>
    public static bool IsSynchronous(this CreationFlags flags) => (flags & CreationFlags.WriteAllReplicas) != 0;

    /// <summary>Whether a program chooses the active replica.</summary>
    public static bool IsCollocated(this CreationFlags flags) => (flags & CreationFlags.Collocated) != 0;
}

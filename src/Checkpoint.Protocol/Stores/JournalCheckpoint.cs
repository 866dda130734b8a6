namespace Checkpoint.Protocol;

/// <summary>
/// The hidden checkpoint that holds the entities' journal when etcd or Kubernetes decides the views. It has one section for each
/// persistence id, and no entity. Only its id identifies it, so a program may use its name.
/// </summary>
public static class JournalCheckpoint
{
    public static readonly IncarnationId Id = new(new Guid("6a6f7572-6e61-4c00-8000-000000000001"));

    public static readonly CheckpointName Name = new("safCkpt=checkpoint-journal");

    /// <summary><c>memory-max</c> is reached long before these limits.</summary>
    public static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 1UL << 50, AisTime.End, 1U << 28, 4 << 20, 256);
}

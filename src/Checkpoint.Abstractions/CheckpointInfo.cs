namespace Checkpoint;

/// <summary>One of all checkpoints, as <see cref="ICheckpointClient.ListAsync"/> tells it.</summary>
/// <param name="Name">The name that it was created with.</param>
/// <param name="Incarnation">Which life of the name this is.</param>
/// <param name="IsUnlinked">The name is free again; it lives until its last handle is closed.</param>
/// <param name="Flags">Of its creation.</param>
/// <param name="SectionCount">The default section counts.</param>
/// <param name="UsedBytes">The sum of the section sizes.</param>
/// <param name="Orderer">The <c>node-name</c> of the host that orders its changes.</param>
/// <param name="IsSetAside">The host that answers could not apply an update, and has no content of it any more.</param>
public sealed record CheckpointInfo(
    CheckpointName Name, IncarnationId Incarnation, bool IsUnlinked, CreationFlags Flags, int SectionCount, long UsedBytes, string Orderer, bool IsSetAside);

namespace Checkpoint;

/// <summary>
/// Which change made a section what it is: its content and its expiration time. A reader gets it (<see cref="ICheckpoint.ReadSectionAsync"/>), and a change may name it as its
/// condition. In a checkpoint with <see cref="CreationFlags.WriteAllReplicas"/> no two states of sections of one id ever have the same, also after a failover, and when the
/// section or the checkpoint was deleted and came again. In an asynchronous one a failover may lose the last changes, and others get their numbers.
/// </summary>
/// <param name="Incarnation">The life of the checkpoint.</param>
/// <param name="Sequence">The change's number in that life; later changes have higher ones. <see cref="CheckpointChange.Position"/> is the same number.</param>
public readonly record struct SectionPosition(IncarnationId Incarnation, long Sequence);

namespace Checkpoint;

/// <summary>What <see cref="ICheckpoint.GetStatusAsync"/> tells.</summary>
/// <param name="Attributes">As at creation, but with the present limits and <see cref="CheckpointAttributes.Retention"/>.</param>
/// <param name="SectionCount">The default section counts.</param>
/// <param name="UsedBytes">The sum of the section sizes.</param>
public sealed record CheckpointStatus(CheckpointAttributes Attributes, int SectionCount, long UsedBytes);

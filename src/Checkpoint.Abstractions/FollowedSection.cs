namespace Checkpoint;

/// <summary>What <see cref="CheckpointFollower.FollowAsync"/> tells.</summary>
/// <param name="Content">Null: there is no such section any more, or it is corrupted.</param>
public sealed record FollowedSection(SectionId Id, SectionContent? Content);

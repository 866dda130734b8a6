namespace Checkpoint;

/// <summary>A section without its content, as <see cref="ICheckpoint.SectionsAsync"/> tells it.</summary>
/// <param name="Id">Empty for the default section.</param>
/// <param name="Size">Bytes.</param>
/// <param name="Expiration">When the service deletes it; null is never.</param>
/// <param name="LastUpdate">When its content was last changed, by the clock of a host.</param>
/// <param name="IsCorrupted">Its content is lost; setting or overwriting it heals it.</param>
public sealed record SectionInfo(SectionId Id, long Size, DateTimeOffset? Expiration, DateTimeOffset LastUpdate, bool IsCorrupted);

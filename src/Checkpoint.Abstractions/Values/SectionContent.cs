namespace Checkpoint;

/// <summary>A section as one moment had it.</summary>
/// <param name="Data">Its bytes, or the first of them where a size was asked for; the caller's own.</param>
/// <param name="Position">To be named by a change that is to be done only if nobody else has changed the section since.</param>
/// <param name="Expiration">When the service deletes it; null is never.</param>
/// <param name="LastUpdate">When its content was last changed, by the clock of a host.</param>
public sealed record SectionContent(ReadOnlyMemory<byte> Data, SectionPosition Position, DateTimeOffset? Expiration, DateTimeOffset LastUpdate);

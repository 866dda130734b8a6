namespace Checkpoint.Protocol;

/// <summary>What has become of a section while somebody was away: its newest change only.</summary>
/// <param name="Position">The sequence of the update that made it.</param>
/// <param name="Change">A section that is there counts as overwritten as a whole, whatever was done to it.</param>
public readonly record struct MissedChange(long Position, SectionChange Change);

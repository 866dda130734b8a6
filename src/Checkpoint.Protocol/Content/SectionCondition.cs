namespace Checkpoint.Protocol;

/// <summary>What a transaction requires of one section.</summary>
/// <param name="Sequence">Of the section's last change, or <see cref="Absent"/>.</param>
public readonly record struct SectionCondition(SectionId Id, long Sequence)
{
    /// <summary>The section must not exist.</summary>
    public const long Absent = -1;
}

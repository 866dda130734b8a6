namespace Checkpoint.Protocol;

/// <summary>What a transaction requires of one section.</summary>
/// <param name="Sequence">Of the section's last change, <see cref="Absent"/>, or a result of <see cref="AbsentSince"/>.</param>
public readonly record struct SectionCondition(SectionId Id, long Sequence)
{
    /// <summary>The section must not exist.</summary>
    public const long Absent = -1;

    /// <summary>The argument of <see cref="AbsentSince"/>, or null. The lowest number is a position of another incarnation.</summary>
    internal long? Since => Sequence is < Absent and > long.MinValue ? AbsentSince(Sequence) : null;

    /// <summary>The section must not have existed after this update. With the default id, none may have been created since.</summary>
    internal static long AbsentSince(long sequence) => Absent - 1 - sequence;
}

namespace Checkpoint;

/// <summary>One element of a vector read.</summary>
/// <param name="Offset">Bytes from the section's start; 0 or above.</param>
/// <param name="Size">Bytes wanted at most, <see cref="Whole"/> for everything from <paramref name="Offset"/>.</param>
public sealed record ReadElement(SectionId Id, long Offset, long Size)
{
    /// <summary>As <see cref="Size"/>: everything from <see cref="Offset"/> to the section's end.</summary>
    public const long Whole = -1;

    /// <summary>Whether <see cref="Size"/> is <see cref="Whole"/>.</summary>
    public bool IsWhole => Size == Whole;
}

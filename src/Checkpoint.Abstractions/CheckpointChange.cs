namespace Checkpoint;

/// <summary>What <see cref="ICheckpointChanges"/> tells: one section touched by one update, or a gap.</summary>
/// <param name="Kind">What was done; null for a gap. Who was away is told that a section was overwritten as a whole, also when it was created or written in part.</param>
/// <param name="Section">The section touched; the default one for a gap.</param>
/// <param name="Offset">Bytes from the section's start.</param>
/// <param name="Size">Bytes written; 0 for a deletion.</param>
/// <param name="Position">
/// The update's number in the checkpoint's one order; the changes of one update share it. For a gap: what happened up to and
/// including it was not told.
/// </param>
public sealed record CheckpointChange(SectionChangeKind? Kind, SectionId Section, long Offset, long Size, long Position)
{
    /// <summary>The reader was too slow, or was away for too long: changes are missing here, so what they touched has to be read again.</summary>
    public bool IsGap => Kind is null;

    internal static CheckpointChange Gap(long position) => new(null, default, 0, 0, position);
}

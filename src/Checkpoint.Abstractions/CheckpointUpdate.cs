namespace Checkpoint;

/// <summary>Changes that depend on what is there.</summary>
public static class CheckpointUpdate
{
    /// <summary>
    /// Changes a section, whatever others do to it at the same time: reads it, asks for the new content, and saves that if nobody else has changed the section since; else
    /// it begins again. For a checkpoint with <see cref="CreationFlags.WriteAllReplicas"/>.
    /// </summary>
    /// <param name="change">
    /// Makes the new content of the present one, which is empty while there is no such section. It may be called several times, and the last result is what is saved.
    /// </param>
    /// <param name="expiration">As of <see cref="ICheckpoint.SetAsync"/>: a part of the same update.</param>
    /// <returns>What was saved.</returns>
    /// <exception cref="CheckpointException">As of <see cref="ICheckpoint.SetAsync"/>; NOT_EXIST when the section is corrupted.</exception>
    public static async ValueTask<ReadOnlyMemory<byte>> UpdateAsync(
        this ICheckpoint checkpoint, SectionId id, Func<ReadOnlyMemory<byte>, ReadOnlyMemory<byte>> change, SectionExpiration expiration = default, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(change);
        while (true)
        {
            var read = await checkpoint.TryReadSectionAsync(id, cancel: cancel).ConfigureAwait(false);
            var data = change(read?.Data ?? default);
            if (read is null
                ? await checkpoint.TryCreateSectionAsync(id, data, expiration.Time, cancel).ConfigureAwait(false)
                : await checkpoint.TrySetAsync(id, data, read.Position, expiration, cancel).ConfigureAwait(false))
                return data;
            if (read is null)
                await ThrowIfCorruptedAsync(checkpoint, id, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>Such a section can be neither read nor created, however often one tries.</summary>
    private static async ValueTask ThrowIfCorruptedAsync(ICheckpoint checkpoint, SectionId id, CancellationToken cancel)
    {
        await foreach (var section in checkpoint.SectionsAsync(SectionsChosen.Corrupted, cancel: cancel).ConfigureAwait(false))
            if (section.Id == id)
                throw new CheckpointException(AisStatus.NotExist, $"section {id} is corrupted: its content is lost. Overwrite it, or delete it");
    }
}

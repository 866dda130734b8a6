namespace Checkpoint;

/// <summary>Changes that are made of the calls of <see cref="ICheckpoint"/>, and so work with every handle.</summary>
public static class CheckpointUpdate
{
    /// <summary>
    /// Changes a section, whatever others do to it at the same time: reads it, asks for the new content, and saves that if nobody else has changed the section since; else
    /// it begins again. For a checkpoint with <see cref="CreationFlags.WriteAllReplicas"/>.
    /// The callers of one client take turns, so only the changes of other clients and plain writes make it begin again.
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
        return await ChangeAsync(checkpoint, id, present => change(present?.Data ?? default), expiration, cancel).ConfigureAwait(false);
    }

    /// <summary>As <see cref="ICheckpoint.CommitAsync"/>, and tells the position of the update.</summary>
    /// <returns>
    /// The position that each section which was set now has: for the next conditional write, or for <c>ChangesAsync</c>.
    /// Its sequence is 0 if the transaction had nothing to change.
    /// </returns>
    /// <exception cref="CheckpointException">As there.</exception>
    public static ValueTask<SectionPosition> CommitAndGetPositionAsync(
        this ICheckpoint checkpoint, CheckpointTransaction transaction, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return CallSpan.RunAsync(nameof(CommitAndGetPositionAsync), checkpoint.Name, async () =>
        {
            var asking = transaction.AskingForPosition();
            await checkpoint.CommitAsync(asking, cancel).ConfigureAwait(false);
            return PositionOf(asking, checkpoint);
        });
    }

    /// <returns>Null if a condition does not hold; nothing was done.</returns>
    /// <inheritdoc cref="CommitAndGetPositionAsync"/>
    public static ValueTask<SectionPosition?> TryCommitAndGetPositionAsync(
        this ICheckpoint checkpoint, CheckpointTransaction transaction, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        return CallSpan.RunAsync<SectionPosition?>(nameof(TryCommitAndGetPositionAsync), checkpoint.Name, async () =>
        {
            var asking = transaction.AskingForPosition();
            return await checkpoint.TryCommitAsync(asking, cancel).ConfigureAwait(false) ? PositionOf(asking, checkpoint) : null;
        });
    }

    /// <summary>Lets a section expire after a duration, which counts as in <see cref="SectionExpiration.After"/>.</summary>
    /// <exception cref="CheckpointException">NOT_EXIST; INVALID_PARAM for the default section.</exception>
    public static async ValueTask SetExpirationAsync(
        this ICheckpoint checkpoint, SectionId id, TimeSpan duration, CancellationToken cancel = default)
    {
        var change = new CheckpointTransaction().SetExpiration(id, duration);
        await CallSpan.RunAsync(nameof(SetExpirationAsync), checkpoint.Name, async () =>
        {
            await checkpoint.CommitAsync(change, cancel).ConfigureAwait(false);
            return true;
        }).ConfigureAwait(false);
    }

    /// <summary>Lets a section expire after a duration. The commit fails with NOT_EXIST if there is no such section.</summary>
    public static CheckpointTransaction SetExpiration(this CheckpointTransaction transaction, SectionId id, TimeSpan duration) =>
        transaction.Add(id, null, SectionExpiration.After(duration));

    /// <param name="change">Gets null while there is no such section.</param>
    internal static ValueTask<ReadOnlyMemory<byte>> ChangeAsync(
        ICheckpoint checkpoint,
        SectionId id,
        Func<SectionContent?, ReadOnlyMemory<byte>> change,
        SectionExpiration expiration,
        CancellationToken cancel)
    {
        return CallSpan.RunAsync(nameof(UpdateAsync), checkpoint.Name, () => UpdateTurns.RunAsync(checkpoint, id, AttemptAsync, cancel));

        async ValueTask<ReadOnlyMemory<byte>?> AttemptAsync()
        {
            var read = await checkpoint.TryReadSectionAsync(id, cancel: cancel).ConfigureAwait(false);
            var data = change(read);
            if (await TrySetOrCreateAsync(checkpoint, id, data, read?.Position, expiration, cancel).ConfigureAwait(false))
                return data;
            if (read is null)
                await ThrowIfCorruptedAsync(checkpoint, id, cancel).ConfigureAwait(false);
            return null;
        }
    }

    /// <param name="position">Null requires that the section does not exist.</param>
    internal static ValueTask<bool> TrySetOrCreateAsync(
        ICheckpoint checkpoint,
        SectionId id,
        ReadOnlyMemory<byte> data,
        SectionPosition? position,
        SectionExpiration expiration,
        CancellationToken cancel)
    {
        if (position is { } known)
            return checkpoint.TrySetAsync(id, data, known, expiration, cancel);
        return expiration.Duration is null
            ? checkpoint.TryCreateSectionAsync(id, data, expiration.Time, cancel)
            : checkpoint.TryCommitAsync(new CheckpointTransaction().IfAbsent(id).Set(id, data, expiration), cancel);
    }

    private static SectionPosition PositionOf(CheckpointTransaction committed, ICheckpoint checkpoint) =>
        committed.Position ?? throw new NotSupportedException($"{checkpoint.GetType().Name} has made the changes, but tells no position");

    /// <summary>Such a section can be neither read nor created, however often one tries.</summary>
    private static async ValueTask ThrowIfCorruptedAsync(ICheckpoint checkpoint, SectionId id, CancellationToken cancel)
    {
        await foreach (var section in checkpoint.SectionsAsync(SectionsChosen.Corrupted, cancel: cancel).ConfigureAwait(false))
            if (section.Id == id)
                throw new CheckpointException(AisStatus.NotExist, $"section {id} is corrupted: its content is lost. Overwrite it, or delete it");
    }
}

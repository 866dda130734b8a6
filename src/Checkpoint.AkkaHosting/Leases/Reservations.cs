namespace Checkpoint.Client;

/// <summary>
/// Reads and writes reservations for one session. A lease is free if it has no reservation, or if that names a removed session.
/// </summary>
internal sealed class Reservations(LeaseSession session, ICheckpoint leases)
{
    /// <returns>The transaction that reserves the lease, or null if another owner has it.</returns>
    public async Task<CheckpointTransaction?> PrepareAsync(LeaseKey key, CancellationToken cancel)
    {
        var found = await leases.TryReadSectionAsync(key.Section, cancel).ConfigureAwait(false);
        if (found is not null && !key.Owns(found) && await HasSessionAsync(found, cancel).ConfigureAwait(false))
            return null;
        return new CheckpointTransaction()
            .IfUnchanged(key.Section, found?.Position)
            .Set(key.Section, key.ContentIn(session.Id));
    }

    /// <returns>Null if the lease has changed since the transaction was prepared.</returns>
    public async Task<Reservation?> CommitAsync(LeaseKey key, CheckpointTransaction transaction, CancellationToken cancel)
    {
        var isCommitted = await leases.TryCommitAsync(transaction, cancel).ConfigureAwait(false);
        if (!isCommitted)
            return null;
        var written = await leases.TryReadSectionAsync(key.Section, cancel).ConfigureAwait(false);
        if (written is null || !key.Owns(written) || !session.IsInEpoch(written.Position))
            throw new CheckpointException(AisStatus.TryAgain, "the hosts have restarted");
        return new Reservation(session, key, written.Position);
    }

    /// <param name="known">It saves two calls, so that a shard's next node finds the lease free.</param>
    public async Task DeleteAsync(LeaseKey key, Reservation? known)
    {
        if (known is not null)
        {
            var isDeleted = await TryDeleteAsync(key.Section, known.Position).ConfigureAwait(false);
            if (isDeleted)
                return;
        }

        // A read can overtake an unanswered commit, but a write cannot.
        await leases.TrySetExpirationAsync(SessionList.HeartbeatOf(session.Id), null).ConfigureAwait(false);
        var found = await leases.TryReadSectionAsync(key.Section).ConfigureAwait(false);
        if (found is not null && found.Data.Span.SequenceEqual(key.ContentIn(session.Id)))
            await TryDeleteAsync(key.Section, found.Position).ConfigureAwait(false);
    }

    /// <summary>Frees the room of reservations whose sessions were removed.</summary>
    public async Task DeleteAbandonedAsync()
    {
        await foreach (var section in leases.SectionsAsync(SectionsChosen.Forever).ConfigureAwait(false))
        {
            if (!LeaseKey.IsReservation(section.Id))
                continue;
            var found = await leases.TryReadSectionAsync(section.Id).ConfigureAwait(false);
            if (found is not null && !await HasSessionAsync(found, CancellationToken.None).ConfigureAwait(false))
                await TryDeleteAsync(section.Id, found.Position).ConfigureAwait(false);
        }
    }

    /// <returns>The index of a reservation that is gone, or null if the hosts have them all.</returns>
    public async Task<int?> FindDeletedAsync(IEnumerable<Reservation> held, CancellationToken cancel)
    {
        var transaction = new CheckpointTransaction();
        foreach (var (_, key, position) in held)
            transaction.IfUnchanged(key.Section, position);
        try
        {
            await leases.CommitAsync(transaction, cancel).ConfigureAwait(false);
            return null;
        }
        catch (CheckpointException changed) when (changed is { Status: AisStatus.FailedOperation, ErroneousIndex: >= 0 })
        {
            return changed.ErroneousIndex;
        }
    }

    private ValueTask<bool> TryDeleteAsync(SectionId id, SectionPosition position) =>
        leases.TryCommitAsync(new CheckpointTransaction().IfUnchanged(id, position).Delete(id));

    private async Task<bool> HasSessionAsync(SectionContent reservation, CancellationToken cancel)
    {
        var heartbeat = SessionList.HeartbeatOf(LeaseKey.SessionOf(reservation));
        return await leases.TryReadSectionAsync(heartbeat, cancel).ConfigureAwait(false) is not null;
    }
}

namespace Checkpoint.Client;

/// <summary>
/// Reads and writes reservations for one session. A lease is free if it has no reservation, or if that names a removed session.
/// Packages up to 0.7 know no sessions, so each reservation has a copy for them, which expires by the hosts' wall clock.
/// </summary>
/// <param name="leaders">The checkpoint in which those packages also hold a leadership for each lease.</param>
internal sealed class Reservations(LeaseSession session, ICheckpoint leases, ICheckpoint leaders)
{
    public static readonly TimeSpan LegacyRefreshInterval = TimeSpan.FromSeconds(30);

    /// <summary>This covers the time between two refreshes, and a wall clock of the hosts that jumps by more than two minutes.</summary>
    private static readonly TimeSpan LegacyMargin = TimeSpan.FromMinutes(3);

    private DateTimeOffset LegacyExpiration => session.HostTime + session.HeartbeatTimeout + LegacyMargin;

    /// <returns>The transaction that reserves the lease, or null if another owner has it.</returns>
    public async Task<CheckpointTransaction?> PrepareAsync(LeaseKey key, CancellationToken cancel)
    {
        var legacy = await leases.TryReadSectionAsync(key.LegacySection, cancel).ConfigureAwait(false);
        var found = await leases.TryReadSectionAsync(key.Section, cancel).ConfigureAwait(false);
        if (found is not null && !key.Owns(found) && await HasSessionAsync(found, cancel).ConfigureAwait(false))
            return null;

        // An old package whose wall clock is behind holds its lease by the leadership alone.
        var hasLegacyOwner = legacy is null ? await HasLeaderAsync(key, cancel).ConfigureAwait(false) : !IsCopy(legacy, found);
        if (hasLegacyOwner)
            return null;

        var content = key.ContentIn(session.Id);
        return new CheckpointTransaction()
            .IfUnchanged(key.Section, found?.Position)
            .IfUnchanged(key.LegacySection, legacy?.Position)
            .Set(key.Section, content)
            .Set(key.LegacySection, content, LegacyExpiration);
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

        // An old package may have taken the lease just before the commit.
        if (await HasLeaderAsync(key, cancel).ConfigureAwait(false))
            throw new CheckpointException(AisStatus.TryAgain, "a node with a package up to 0.7 asks for the same lease");
        return new Reservation(session, key, written.Position);
    }

    /// <param name="known">It saves three calls, so that a shard's next node finds the lease free.</param>
    public async Task DeleteAsync(LeaseKey key, Reservation? known)
    {
        if (known is not null)
        {
            var both = new CheckpointTransaction().IfUnchanged(key.Section, known.Position).Delete(key.Section).Delete(key.LegacySection);
            var isDeleted = await leases.TryCommitAsync(both).ConfigureAwait(false);
            if (isDeleted)
                return;
        }

        // A read can overtake an unanswered commit, but a write cannot.
        await leases.TrySetExpirationAsync(SessionList.HeartbeatOf(session.Id), null).ConfigureAwait(false);
        var found = await leases.TryReadSectionAsync(key.Section).ConfigureAwait(false);
        if (found is not null && found.Data.Span.SequenceEqual(key.ContentIn(session.Id)))
            await DeleteAsync(key.Section, found).ConfigureAwait(false);
    }

    /// <summary>Frees the room of reservations whose sessions were removed, and lets old packages take these leases.</summary>
    public async Task DeleteAbandonedAsync()
    {
        await foreach (var section in leases.SectionsAsync(SectionsChosen.Forever).ConfigureAwait(false))
        {
            if (!LeaseKey.IsReservation(section.Id))
                continue;
            var found = await leases.TryReadSectionAsync(section.Id).ConfigureAwait(false);
            if (found is not null && !await HasSessionAsync(found, CancellationToken.None).ConfigureAwait(false))
                await DeleteAsync(section.Id, found).ConfigureAwait(false);
        }
    }

    /// <summary>Extends the copies of all these reservations, or of none.</summary>
    /// <returns>Null, or the index of a reservation that is gone.</returns>
    public async Task<int?> RefreshLegacyAsync(IEnumerable<Reservation> held, CancellationToken cancel)
    {
        var transaction = new CheckpointTransaction();
        foreach (var (_, key, position) in held)
            transaction.IfUnchanged(key.Section, position).Set(key.LegacySection, key.ContentIn(session.Id), LegacyExpiration);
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

    private static bool IsCopy(SectionContent legacy, SectionContent? reservation) =>
        reservation is not null && legacy.Data.Span.SequenceEqual(reservation.Data.Span);

    private async Task DeleteAsync(SectionId id, SectionContent reservation)
    {
        var legacyId = LeaseKey.LegacySectionOf(id);
        var legacy = await leases.TryReadSectionAsync(legacyId).ConfigureAwait(false);
        var transaction = new CheckpointTransaction().IfUnchanged(id, reservation.Position).Delete(id);
        if (legacy is not null && IsCopy(legacy, reservation))
            transaction.Delete(legacyId);
        await leases.TryCommitAsync(transaction).ConfigureAwait(false);
    }

    private async Task<bool> HasSessionAsync(SectionContent reservation, CancellationToken cancel)
    {
        var heartbeat = SessionList.HeartbeatOf(LeaseKey.SessionOf(reservation));
        return await leases.TryReadSectionAsync(heartbeat, cancel).ConfigureAwait(false) is not null;
    }

    private async Task<bool> HasLeaderAsync(LeaseKey key, CancellationToken cancel) =>
        await leaders.TryReadSectionAsync(key.LegacySection, cancel).ConfigureAwait(false) is not null;
}

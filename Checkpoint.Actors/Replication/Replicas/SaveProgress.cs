namespace Checkpoint.Actors.Replication;

/// <summary>How much of one replica is in this host's store. Numbers are sequences; -1 means none.</summary>
internal sealed class SaveProgress
{
    /// <summary>The last update of the current table that is on disk.</summary>
    public long Committed { get; set; } = -1;

    /// <summary>The last update of the current table that is on disk or in the batch in flight.</summary>
    public long Submitted { get; set; } = -1;

    /// <summary>A table that this replica has since discarded went into a batch.</summary>
    public bool HasStoredEarlierTable { get; init; }

    /// <summary>Writes up to this sequence were acknowledged without waiting for this store.</summary>
    public long DeferredUpTo { get; set; }

    /// <summary>The table came by state transfer and is not on disk yet. Writing it takes long, so no caller waits for that.</summary>
    public bool AwaitsFirstWrite { get; set; }

    /// <summary>
    /// The next batch needs all parts that are newer than <see cref="Committed"/>, not only those that changed since the last batch.
    /// </summary>
    public bool NeedsRescan { get; set; } = true;

    /// <summary>The last batch skipped the replica, because it was in the middle of a large update.</summary>
    public bool WasSkipped { get; set; }

    /// <summary>When the store last committed an update of the table.</summary>
    public long ChangedAt { get; set; }
}

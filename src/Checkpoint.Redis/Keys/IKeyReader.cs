namespace Checkpoint.Redis;

/// <summary>One incarnation of a checkpoint, as commands read it at this host. No member waits for another host. Thread-safe.</summary>
internal interface IKeyReader
{
    IncarnationId Incarnation { get; }

    /// <summary>Of one transaction.</summary>
    long MaxBytes { get; }

    long ValueMaxBytes { get; }

    /// <inheritdoc cref="IRedisHost.FootprintOf"/>
    long FootprintOf(int keyLength, long size);

    /// <inheritdoc cref="IHostSession.TryLookup"/>
    FoundSection? TryLookup(SectionId id, long bytes, out long state);

    /// <inheritdoc cref="IHostSession.TryPeek"/>
    FoundSection? TryPeek(SectionId id, long offset, int bytes);

    /// <inheritdoc cref="IHostSession.TryIsBookkeeping"/>
    bool? TryIsBookkeeping(SectionId id, long first, long last);

    /// <inheritdoc cref="IHostSession.TryLastDeletionOf"/>
    (long Deleted, long Applied)? TryLastDeletionOf(SectionId id);

    /// <inheritdoc cref="IHostSession.TrySnapshot"/>
    ISectionSnapshot? TrySnapshot(IReadOnlyCollection<SectionId>? ids);
}

namespace Checkpoint.Redis;

/// <summary>
/// Chooses where one run reads a key: in a snapshot, in the result of the last lookup, or in this host's replica. It never waits, and
/// records how far the run can trust what it has read. Not thread-safe.
/// </summary>
/// <param name="fetched">Null in a first run.</param>
/// <param name="snapshot">If it is given, the keys of the lookup are read from it, or all keys without a lookup.</param>
internal sealed class KeySource(IKeyReader reader, Fetched? fetched, ISectionSnapshot? snapshot)
{
    /// <summary>Each attempt waits for a millisecond at most.</summary>
    private const int PeekAttemptsMax = 100;

    /// <summary>Stands for the state that the lookup has seen.</summary>
    private const long FetchedState = -1;

    private long? _state;

    public bool HasSeenSeveralStates { get; private set; }

    /// <summary>A key was read as this host has committed it, although it may have changed.</summary>
    public bool HasGuessed { get; private set; }

    /// <summary>A read was answered wrongly, so the run's results are void.</summary>
    public bool HasMissed { get; private set; }

    /// <summary>The run has read this host's own replica. A host that has quarantined that asks another host, and has no snapshot.</summary>
    public bool HasReadReplica { get; private set; }

    /// <summary>Among the thousands of reads of a long run, one is sure to find the host busy for a moment, and is then repeated.</summary>
    public bool IsLongRun { get; set; }

    /// <summary>A key that cannot be read counts as absent.</summary>
    public FoundSection ReadBeginning(SectionId id, int bytes)
    {
        var state = FetchedState;
        var found = IsInSnapshot(id) ? snapshot!.Read(id, 0, bytes) : fetched?.At(id, 0);
        found ??= reader.TryLookup(id, bytes, out state);
        HasReadReplica |= found is not null && state != FetchedState;
        HasGuessed |= found is null;
        found ??= TryPeek(id, 0, bytes);
        HasMissed |= found is null;
        _state ??= state;
        HasSeenSeveralStates |= _state != state;
        return found ?? new(SectionFacts.Absent, default);
    }

    /// <returns>Null unless the range is at hand in the state in which the run has read the key's beginning.</returns>
    public ReadOnlyMemory<byte>? TryRead(Key key, long offset, int length)
    {
        if (fetched?.At(key.Id, offset) is { } range && range.Data.Length == length)
            return range.Data;
        var found = TryPeek(key.Id, offset, length);
        if (found?.Facts.Sequence == key.Stored!.Value.Sequence)
            return found.Value.Data;
        HasMissed = true;
        return null;
    }

    /// <inheritdoc cref="IHostSession.TryIsBookkeeping" path="/summary"/>
    public bool IsBookkeeping(SectionId id, long first, long last)
    {
        var isBookkeeping = reader.TryIsBookkeeping(id, first, last);
        HasMissed |= isBookkeeping is null;
        return isBookkeeping ?? true;
    }

    /// <inheritdoc cref="IHostSession.TryLastDeletionOf" path="/summary"/>
    public (long Deleted, long Applied) LastDeletionOf(SectionId id)
    {
        var last = reader.TryLastDeletionOf(id);
        HasMissed |= last is null;
        return last ?? default;
    }

    private FoundSection? TryPeek(SectionId id, long offset, int length)
    {
        if (IsInSnapshot(id))
            return snapshot!.Read(id, offset, length);
        var attempts = IsLongRun && !HasMissed ? PeekAttemptsMax : 1;
        FoundSection? found = null;
        for (; attempts > 0 && found is null; attempts--)
            found = reader.TryPeek(id, offset, length);
        HasReadReplica |= found is not null;
        return found;
    }

    private bool IsInSnapshot(SectionId id) => snapshot is not null && (fetched is null || fetched.At(id, 0) is not null);
}

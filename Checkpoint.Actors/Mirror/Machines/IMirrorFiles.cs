namespace Checkpoint.Actors.Mirror;

/// <summary>What a mirror knows of its saved round beside the content.</summary>
/// <param name="Time">When it began, by the sender's wall clock; 0 if that is not known.</param>
/// <param name="AskedAt">When the mirror asked for it, by its own monotonic clock. So the lag needs no comparison of two clocks.</param>
/// <param name="Restores">The times at which its checkpoints were last restored.</param>
internal sealed record SavedRound(long Time, long AskedAt, IReadOnlySet<long> Restores);

internal enum Promotion
{
    None,
    Begun,
    Done,
}

/// <summary>The files beside a mirror's store. A write is on disk when it returns, or throws <see cref="IOException"/>.</summary>
internal interface IMirrorFiles
{
    Promotion Promotion { get; }

    /// <returns>Null if there is no record.</returns>
    SavedRound? ReadRound();

    void Record(SavedRound round);

    void Record(Promotion promotion);

    /// <summary>Writes the checkpoints to a new export file, unless the earlier files have reached their bound.</summary>
    void Export(IReadOnlyList<SavedCheckpoint> checkpoints);
}

using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>Updates of one checkpoint, for one file of the <see cref="RedoLog"/>.</summary>
public sealed record RedoBatch(long File, IncarnationId Incarnation, LogEntry[] Updates);

/// <summary>What a starting host has found in its <see cref="RedoLog"/>.</summary>
/// <param name="FirstFile">The first file that the store's rows need.</param>
/// <param name="NextFile">No file has this number or a higher one.</param>
/// <param name="Replayed">For each checkpoint that is newer than its rows, its sequence.</param>
/// <param name="Deleted">The checkpoints that are deleted, although they may have rows.</param>
public sealed record RedoReplay(
    long FirstFile, long NextFile, IReadOnlyDictionary<IncarnationId, long> Replayed, IReadOnlyList<IncarnationId> Deleted)
{
    public static readonly RedoReplay None = new(0, 0, new Dictionary<IncarnationId, long>(), []);

    /// <summary>The bytes that follow incomplete or damaged records.</summary>
    public long UnreadBytes { get; init; }
}

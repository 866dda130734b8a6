using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>How an open that may create a checkpoint raises the retention of one that exists. Durations are in nanoseconds.</summary>
internal static class RetentionRaise
{
    /// <param name="named">Null if the open names no retention.</param>
    public static bool IsDue(long present, long? named) =>
        named is null ? present == CreationAttributes.FormerDefaultRetention : named > present;

    /// <summary>Opens the checkpoint once more, because the program's own handle may lack the right to write.</summary>
    /// <returns>A handle whose retention the caller sets, and which it then closes.</returns>
    /// <exception cref="CheckpointException">NOT_EXIST if the checkpoint was unlinked meanwhile.</exception>
    public static async ValueTask<ICheckpoint> OpenAsync(ICheckpointClient client, ICheckpoint opened, CancellationToken cancel)
    {
        var again = await client.OpenAsync(opened.Name, OpenFlags.Write | OwnOpenFlags.RaisesRetention, cancel).ConfigureAwait(false);
        if (again.Incarnation == opened.Incarnation)
            return again;
        await again.DisposeAsync().ConfigureAwait(false);
        throw new CheckpointException(AisStatus.NotExist, $"{opened.Name} was unlinked while it was being opened");
    }
}

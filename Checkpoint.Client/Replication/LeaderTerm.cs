using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>One period of leadership. A leader job can take it in its constructor.</summary>
/// <param name="fencing">See <see cref="Fencing"/>.</param>
public sealed class LeaderTerm(long fencing)
{
    private readonly (CheckpointClient Client, Term Term)? _elected;

    internal LeaderTerm(CheckpointClient client, string name, long fencing)
        : this(fencing) => _elected = (client, new(ActiveNames.SectionOf(name), fencing));

    /// <summary>Higher for each later leader. Send it with writes to other systems, so that they can reject a former leader.</summary>
    public long Fencing => fencing;

    /// <summary>
    /// Opens a checkpoint once more, for writes that the hosts refuse with ACCESS once this term has ended. When it returns, no write that
    /// was bound to an earlier term can take effect any more. So bind first, and then read.
    /// </summary>
    /// <returns>A new handle, which the caller disposes of. The given one stays as it is.</returns>
    /// <exception cref="CheckpointException">ACCESS if the term has ended. BAD_OPERATION if the checkpoint is unlinked.</exception>
    public async ValueTask<ICheckpoint> BindAsync(ICheckpoint checkpoint, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(checkpoint);
        var client = _elected?.Client ?? throw new InvalidOperationException("this term comes from no election");
        if (checkpoint is not SessionCheckpoint)
            await checkpoint.GetStatusAsync(cancel).ConfigureAwait(false); // The handle of AddCheckpoint opens at its first call.

        var bound = (SessionCheckpoint?)await client.TryOpenAsync(checkpoint.Name, cancel: cancel).ConfigureAwait(false);
        try
        {
            if (bound?.Incarnation != checkpoint.Incarnation)
                throw new CheckpointException(AisStatus.BadOperation, $"{checkpoint.Name} is unlinked, or in another cluster");
            await FenceAsync(bound, cancel).ConfigureAwait(false);
            return bound;
        }
        catch when (bound is not null)
        {
            await bound.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// T1: binds the handle itself. Its empty transaction is answered only when all that the primary had ordered is committed, and the
    /// primary orders nothing of an earlier term after it.
    /// </summary>
    internal async Task FenceAsync(SessionCheckpoint handle, CancellationToken cancel)
    {
        handle.Term = _elected!.Value.Term;
        try
        {
            await handle.CommitInTermAsync(new(), cancel).ConfigureAwait(false);
        }
        catch (CheckpointException idle) when (idle.Status == AisStatus.NotExist && handle.Attributes.Flags.IsCollocated())
        {
            // Without an active replica, no write is under way.
        }
    }
}

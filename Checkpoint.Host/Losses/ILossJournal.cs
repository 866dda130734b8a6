using Checkpoint.Actors.Existence;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Losses;

/// <summary>What a <see cref="LossDetector"/> needs of a journal.</summary>
internal interface ILossJournal : IAsyncDisposable
{
    /// <summary>Lists the checkpoints that should have a replica. It may omit those that have one.</summary>
    /// <param name="includesLost">Also those that an entity has recorded as lost, which it does when somebody opens the name.</param>
    Task ListAsync(bool includesLost, Action<CheckpointLife, CheckpointName> found, CancellationToken stop);

    /// <returns>0 and null when there has been no loss.</returns>
    Task<(long Sequence, LossRecord? Record)> ReadAsync(CancellationToken stop);

    /// <summary>Does nothing when another host has written this sequence number: read again.</summary>
    Task AppendIfAbsentAsync(long sequence, LossRecord record, CancellationToken stop);
}

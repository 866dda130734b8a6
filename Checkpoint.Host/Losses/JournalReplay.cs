using Akka.Event;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Losses;

/// <summary>Replays the rows of one name without its entity.</summary>
/// <param name="wall">
/// Nanoseconds since 1970 UTC. The hosts that wrote the rows may be gone, so retention is measured by wall clocks.
/// </param>
internal sealed class JournalReplay(long wall, ILoggingAdapter log)
{
    /// <summary>The present is 0 on the monotonic scale of the decoded events.</summary>
    private readonly JournalTimes _times = new(null, 0, wall, new HostClocks());

    /// <summary>
    /// Lists the checkpoints that should have a replica: those of applications that are not deleted, not unlinked, and within their
    /// retention.
    /// </summary>
    public void Replay(string id, IEnumerable<(string Manifest, ReadOnlyMemory<byte> Message)> rows, bool includesLost, Action<CheckpointLife, CheckpointName> found)
    {
        if (StateOf(id, rows, includesLost) is not { Name: { } name } state || ServiceCheckpoints.TreatmentOf(name).IsDisposable)
            return;
        foreach (var life in state.Lives.Values)
        {
            if (!life.Unlinked && life.RetentionEnd > 0 && !CheckpointEntities.IsRehearsal(name, life.Attributes))
                found(life, name);
        }
    }

    /// <returns>Null if the rows cannot be read.</returns>
    public CheckpointState? StateOf(string id, IEnumerable<(string Manifest, ReadOnlyMemory<byte> Message)> rows, bool includesLost)
    {
        try
        {
            return rows.Select(row => CheckpointEventCodec.Decode(row.Manifest, row.Message, _times))
                .SkipWhile(first => first is not (CheckpointEvents.TermStarted or CheckpointEvents.Kept))
                .Where(happened => !(includesLost && happened is CheckpointEvents.Deleted { Reason: DeletionReason.Lost }))
                .Aggregate(CheckpointState.Absent, (state, happened) => state.Apply(happened));
        }
        catch (Exception e) when (e is WireFormatException or InvalidOperationException)
        {
            log.Warning("the check for lost checkpoints skips {0}, whose journal rows it cannot read: {1}", id, e.Message);
            return null;
        }
    }
}

using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Keeps optimistic transactions from starving. A session on the primary's host learns of each commit first, so on a hot section it would
/// win every race. A loser that asks for priority therefore gets its sections reserved until its retry. Safety does not depend on this,
/// so only the primary knows of it.
/// </summary>
internal sealed class RetryPriority
{
    /// <summary>Nanoseconds after which a session that has not retried loses its priority.</summary>
    public const long Duration = 250 * AisTime.NanosecondsPerMillisecond;

    private readonly Dictionary<IncarnationId, (SessionId Session, HashSet<SectionId> Ids, long Until)> _holders = [];

    public bool MustYield(IncarnationId incarnation, SessionId session, ContentOp.Transaction transaction) =>
        _holders.TryGetValue(incarnation, out var holder)
        && holder.Session != session
        && SectionOps.IdsOf(transaction).Any(holder.Ids.Contains);

    public void OnChecked(IncarnationId incarnation, SessionId session, ContentOp.Transaction transaction, AisStatus status, long now)
    {
        if (status == AisStatus.FailedOperation && transaction.AsksPriority)
            _holders.TryAdd(incarnation, (session, [.. transaction.Conditions.Select(condition => condition.Id)], now + Duration));
        else if (_holders.TryGetValue(incarnation, out var holder) && holder.Session == session)
            _holders.Remove(incarnation);
    }

    public void Tick(long now)
    {
        foreach (var (incarnation, holder) in _holders)
            if (now >= holder.Until)
                _holders.Remove(incarnation);
    }
}

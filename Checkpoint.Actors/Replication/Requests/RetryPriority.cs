using Checkpoint.Actors.Content;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Keeps optimistic transactions from starving. A session on the primary's host learns of each commit first, so on a hot section it would
/// win every race. A loser that asks for priority therefore gets its sections reserved until its retry. Safety does not depend on this,
/// so only the primary knows of it.
/// </summary>
/// <remarks>
/// Among very many sections one is always about to expire. So for a loser that is checked in slices, time stands still as well: nothing
/// expires that its check has not found due. Redis does the same during a command.
/// </remarks>
internal sealed class RetryPriority
{
    /// <summary>Nanoseconds after which a session that has not retried loses its priority.</summary>
    public const long Duration = 250 * AisTime.NanosecondsPerMillisecond;

    /// <summary>Nanoseconds more for each of its conditions or changes, since it has to read them again.</summary>
    public const long DurationPerCondition = 80_000;

    /// <summary>Whatever a session asks for, it holds the others up for no longer.</summary>
    private const long DurationMax = 25 * AisTime.NanosecondsPerSecond;

    private readonly Dictionary<IncarnationId, Holder> _holders = [];

    /// <summary>Whether it would change a section that another session has reserved. The default id reserves all sections.</summary>
    public bool MustYield(IncarnationId incarnation, SessionId session, ContentOp.Transaction transaction) =>
        _holders.GetValueOrDefault(incarnation) is { } holder && holder.Session != session
        && (holder.Ids.Contains(SectionId.Default)
            ? transaction.Changes.Count > 0
            : SectionOps.IdsOf(transaction).Any(holder.Ids.Contains));

    /// <summary>Whether it would delete a reserved section for which time stands still.</summary>
    public bool MustYield(IncarnationId incarnation, ContentOp.ExpireSections expiry) =>
        _holders.GetValueOrDefault(incarnation) is { ExpiryTime: not null } holder && expiry.Ids.Any(holder.Ids.Contains);

    /// <summary>The time by which the sections of a retry expire; null if it is the present.</summary>
    public long? ExpiryTimeOf(IncarnationId incarnation, SessionId session, ContentOp.Transaction transaction) =>
        _holders.GetValueOrDefault(incarnation) is { } holder && holder.Session == session && transaction.AsksPriority ? holder.ExpiryTime : null;

    /// <summary>Until when the primary must not expire sections by itself.</summary>
    public long ExpiryPausedUntil(IncarnationId incarnation) =>
        _holders.GetValueOrDefault(incarnation) is { ExpiryTime: not null } holder ? holder.Until : long.MinValue;

    /// <param name="expiryTime">By which it was checked, if that was done in slices.</param>
    public void OnChecked(IncarnationId incarnation, SessionId session, ContentOp.Transaction transaction, AisStatus status, long now, long? expiryTime)
    {
        var holder = _holders.GetValueOrDefault(incarnation);
        if (status == AisStatus.FailedOperation && transaction.AsksPriority)
        {
            var retryTime = Math.Max(transaction.RetryTime, DurationPerCondition * transaction.Count);
            var until = now + Duration + Math.Min(retryTime, DurationMax);
            _holders[incarnation] = holder ?? new(session, [.. transaction.Conditions.Select(condition => condition.Id)], until, expiryTime);
        }
        else if (holder?.Session == session && (holder.ExpiryTime is null || transaction.AsksPriority || !transaction.IsEmpty))
        {
            // A short read of the same session, which only asks whether a section has expired, is not the retry of a long transaction.
            _holders.Remove(incarnation);
        }
    }

    /// <summary>A holder's host may be gone.</summary>
    public void OnAdopted() => _holders.Clear();

    public void Tick(long now)
    {
        foreach (var (incarnation, holder) in _holders)
            if (now >= holder.Until)
                _holders.Remove(incarnation);
    }

    private sealed record Holder(SessionId Session, HashSet<SectionId> Ids, long Until, long? ExpiryTime);
}

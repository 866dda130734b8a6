using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>J1: every view that serves has the <see cref="JournalCheckpoint"/>. Pure.</summary>
internal static class JournalPlan
{
    /// <summary>
    /// Adds an empty journal unless a host or a store has its content, or a missing store may have it. Entities then rebuild their state
    /// from the replicas.
    /// </summary>
    /// <param name="start">Already includes the restored checkpoints.</param>
    /// <param name="wall">Nanoseconds since 1970 UTC.</param>
    public static HostMessage.Start Add(HostMessage.Start start, View view, IReadOnlyDictionary<HostId, HostMessage.Logs> logs, SaveLevel level, long wall)
    {
        if (!start.Missing.IsEmpty || (start.Items.Any(IsJournal) && !IsQuarantinedEverywhere(logs)))
            return start;

        // As after a restore, no sequence is used twice: a late conditional write cannot match a new section.
        var (primary, first) = (view.Hosts[0], RestorePlan.FirstSequence(view));
        var state = IncarnationState.Of(JournalCheckpoint.Id, JournalCheckpoint.Name, JournalCheckpoint.Attributes, primary, wall) with { Level = level };
        var item = new StartItem(state, primary, first, primary, [.. view.Hosts.Select(host => new FullHost(host, first))]);
        return start with { Items = [.. start.Items.Where(other => !IsJournal(other)), item] };
    }

    private static bool IsJournal(StartItem item) => item.State.Incarnation == JournalCheckpoint.Id;

    private static bool IsQuarantinedEverywhere(IReadOnlyDictionary<HostId, HostMessage.Logs> logs) =>
        logs.Values.SelectMany(answer => answer.Summaries).Where(log => log.State.Incarnation == JournalCheckpoint.Id).ToList() is { Count: > 0 } copies
        && copies.TrueForAll(log => log.IsSetAside);
}

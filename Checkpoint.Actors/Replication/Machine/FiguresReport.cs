using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Views;

namespace Checkpoint.Actors.Replication;

/// <summary>What this host tells its operator's monitoring. It walks over all checkpoints once, and makes nothing for each.</summary>
internal static class FiguresReport
{
    private static readonly Spread None = new Durations().Read();

    public static ReplicaAgentProtocol.AgentFigures Make(
        MachineContext context, ulong number, ViewKeeper keeper, Heartbeats heartbeats, ViewJournalGate journal, Replicas replicas, ViewStart recovery)
    {
        var hosts = keeper.Current?.Hosts ?? [];
        var (all, ordered, setAside, sections) = (0, 0, 0, 0L);
        foreach (var replica in replicas.All)
        {
            setAside += replica.IsSetAside ? 1 : 0;
            if (replica.IsJournal)
                continue;
            all++;
            ordered += replica.OrdererHost == context.Self ? 1 : 0;
            sections += replica.Table?.Count ?? 0;
        }

        return new ReplicaAgentProtocol.AgentFigures(
            number,
            keeper.Number,
            hosts,
            [.. hosts.Where(host => !heartbeats.IsHeard(host))],
            recovery.IsStarted && keeper.HasLease && !recovery.IsRecovering,
            journal.IsAway,
            all,
            ordered,
            setAside,
            sections,
            replicas.RecountIfStale(),
            context.Options.BytesMax,
            context.Rounds.Read(),
            context.Decided.Read(),
            context.Started.Read(),
            [.. StatusReport.LinksOf(context.Self, keeper, heartbeats).Select(row =>
                new ReplicaAgentProtocol.LinkFigures(row, 0, heartbeats.Known(row.Host)?.Spread() ?? None))])
        {
            WithoutLease = recovery.IsStarted ? keeper.WithoutLease : null,
        };
    }
}

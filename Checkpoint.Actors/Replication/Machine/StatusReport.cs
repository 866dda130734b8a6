using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>What this host says of itself to an operator.</summary>
internal static class StatusReport
{
    public static ReplicaAgentProtocol.AgentStatus Make(
        HostId self, ulong number, ViewKeeper keeper, Heartbeats heartbeats, ViewJournalGate journal, Replicas replicas, ViewStart recovery, MachineOptions options,
        IEnumerable<Replica> listed)
    {
        var hosts = keeper.Current?.Hosts ?? [];
        Dictionary<IReadOnlyList<HostId>, HostId[]> sorted = new(ReferenceEqualityComparer.Instance);
        return new ReplicaAgentProtocol.AgentStatus(
            number,
            keeper.Number,
            hosts,
            recovery.IsStarted && keeper.HasLease && !recovery.IsRecovering,
            journal.IsAway,
            [.. hosts.Where(host => !heartbeats.IsHeard(host))],
            [.. listed.Where(replica => !replica.IsJournal).Select(replica => Of(replica, sorted))],
            replicas.BytesUsed,
            options.BytesMax)
        {
            Count = replicas.Visible,
            Clocks = [.. hosts.Select(host => ClockOf(host, heartbeats)).OfType<SessionProtocol.ClockRow>()],
            Links = [.. LinksOf(self, keeper, heartbeats)],
        };
    }

    /// <summary>For each host of the view, the number of checkpoints of which it is the primary.</summary>
    public static Dictionary<HostId, int> PrimaryCounts(ViewKeeper keeper, Replicas replicas)
    {
        var hosts = keeper.Current?.Hosts ?? [];
        var counts = new int[hosts.Length];
        foreach (var replica in replicas.All)
            if (!replica.IsJournal && keeper.Current?.IndexOf(replica.OrdererHost) is >= 0 and { } index)
                counts[index]++;
        return hosts.Zip(counts).ToDictionary();
    }

    /// <summary>To each other host of the view and of the cluster, as far as heartbeats tell.</summary>
    public static IEnumerable<SessionProtocol.LinkRow> LinksOf(HostId self, ViewKeeper keeper, Heartbeats heartbeats) =>
        keeper.Up.Union(keeper.Current?.Hosts ?? []).Where(host => host != self).Order().Select(host => LinkOf(host, heartbeats.Known(host)));

    private static SessionProtocol.ClockRow? ClockOf(HostId host, Heartbeats heartbeats) =>
        heartbeats.SkewOf(host) is { } best ? new SessionProtocol.ClockRow(host, best.Offset, best.Error) : null;

    private static SessionProtocol.LinkRow LinkOf(HostId host, Peer? peer) => new(
        host, SessionProtocol.LinkEnds.None, SessionProtocol.LinkEnds.None, 0, 0, peer?.Skew.RoundTrip, peer?.Gaps() ?? new(0, 0, 0, 0, 0));

    /// <param name="sorted">Idle replicas share their lists of full hosts, and so do their statuses.</param>
    private static HostId[] ReplicaHostsOf(Replica replica, Dictionary<IReadOnlyList<HostId>, HostId[]> sorted)
    {
        if (!replica.IsIdle || replica.IsCollocated)
            return Sorted(replica);
        if (!sorted.TryGetValue(replica.FullHosts, out var hosts))
            sorted.Add(replica.FullHosts, hosts = Sorted(replica));
        return hosts;
    }

    private static HostId[] Sorted(Replica replica) =>
        [.. replica.FullHosts.Except(replica.StillBehind()).Where(host => !replica.IsCollocated || replica.State.HasRemoteReplica || replica.State.Replicas.Contains(host)).Order()];

    private static ReplicaAgentProtocol.IncarnationStatus Of(Replica replica, Dictionary<IReadOnlyList<HostId>, HostId[]> sorted)
    {
        var state = replica.State;
        HostId? active = replica.IsSynchronous ? null : replica.IsCollocated && !state.IsRemoteActive ? state.Active : replica.OrdererHost;
        return new ReplicaAgentProtocol.IncarnationStatus(
            replica.Id,
            state.Name,
            state.PresentAttributes,
            state.CreationTime,
            state.RetentionDuration,
            state.Unlinked,
            replica.OrdererHost,
            active,
            ReplicaHostsOf(replica, sorted),
            replica.Mark,
            replica.Table?.Count ?? 0,
            replica.Table?.CorruptCount ?? 0,
            replica.Table?.BytesUsed ?? 0,
            replica.IsSetAside)
        {
            Level = state.Level,
            WrittenAt = replica.WrittenAt,
            Writes = replica.IsFull ? replica.Writes : WriteHistory.Unknown,
            LimitsAtCreation = state.Raised is null ? null : LimitSet.Of(state.Attributes),
            Quarantined = replica is { IsSetAside: false, Orderer: { } orderer } ? [.. replica.FullHosts.Where(orderer.Aside.IsKnownAt)] : [],
        };
    }
}

using System.Numerics;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Plans the view change when hosts report idle replicas in short form. If all full replicas of an incarnation are idle at the same
/// sequence, nothing has to be rolled forward and the result is in short form too. All other incarnations go to <see cref="StartPlan"/>,
/// with the state that the view's first host has.
/// </summary>
internal sealed class IdlePlan
{
    private readonly View _view;
    private readonly IReadOnlyList<IdleLog> _own;
    private readonly Func<IncarnationId, IncarnationState> _stateOf;
    private readonly Dictionary<IncarnationId, int> _indexOf;
    private readonly List<LogSummary>[] _summaries;

    /// <summary>
    /// For each of the first host's idle replicas, one bit for each host that is idle at the same sequence; 0 once it has summaries.
    /// </summary>
    private readonly ulong[] _agreeing;

    private IdlePlan(View view, IReadOnlyDictionary<HostId, HostMessage.Logs> logs, Func<IncarnationId, IncarnationState> stateOf)
    {
        (_view, _own, _stateOf) = (view, logs[view.Hosts[0]].Idle, stateOf);
        _summaries = [.. view.Hosts.Select(host => logs[host].Summaries.ToList())];
        _indexOf = new(_own.Count);
        _agreeing = new ulong[_own.Count];
        for (var index = 0; index < _own.Count; index++)
            (_indexOf[_own[index].Incarnation], _agreeing[index]) = (index, 1);
    }

    /// <param name="logs">One answer of every host of the view.</param>
    /// <param name="stateOf">Returns the state of a full replica on the view's first host.</param>
    /// <returns>Null if another host has an idle replica that is ahead of the first host: its summary is needed.</returns>
    public static HostMessage.Start? Make(View view, IReadOnlyDictionary<HostId, HostMessage.Logs> logs, Func<IncarnationId, IncarnationState> stateOf)
    {
        var plan = new IdlePlan(view, logs, stateOf);
        var others = plan.Match(logs);
        var dropped = logs.Values.SelectMany(answer => answer.Dropped).ToHashSet();
        var summarized = logs.Values.SelectMany(answer => answer.Summaries).Select(summary => summary.State.Incarnation);
        foreach (var id in others.Select(other => other.Log.Incarnation).Concat(summarized).Concat(dropped))
            plan.Summarize(id);
        if (!plan.TrySummarize(others.Where(other => !dropped.Contains(other.Log.Incarnation))))
            return null;

        var items = plan.Items();
        var rest = view.Hosts.Index().ToDictionary(host => host.Item, host => logs[host.Item] with { Summaries = plan._summaries[host.Index] });
        return StartPlan.Make(view, rest) with { Idle = items };
    }

    /// <param name="full">One bit for each host of the view that has the replica idle at <paramref name="end"/>.</param>
    /// <returns>Null for a collocated checkpoint whose last AIS replica is gone.</returns>
    public static IdleItem? ItemOf(View view, IncarnationState state, long end, ulong full)
    {
        if (state.EndsWithItsHosts() && !IsAnyAmong(view, state.Replicas, full))
            return null;
        var orderer = IsAmong(view, state.NamedOrderer, full) ? view.IndexOf(state.NamedOrderer) : Chosen(view, state.Name, full);
        return new IdleItem(state.Incarnation, end, full, (byte)orderer, state.Active == view.Hosts[orderer]);
    }

    /// <summary>The state that <see cref="StartPlan"/> would have produced.</summary>
    public static IncarnationState StateIn(View view, IdleItem item, IncarnationState state)
    {
        var orderer = view.Hosts[item.Orderer];
        var active = item.IsActive ? orderer : state.LastingActive();
        var replicas = state.ReplicasIn(view);
        return state.NamedOrderer == orderer && state.Active == active && ReferenceEquals(replicas, state.Replicas)
            ? state
            : state with { NamedOrderer = orderer, Active = active, Replicas = replicas };
    }

    /// <returns>The idle replicas of the other hosts that the first host does not have idle at the same sequence.</returns>
    private List<(int Host, IdleLog Log)> Match(IReadOnlyDictionary<HostId, HostMessage.Logs> logs)
    {
        List<(int Host, IdleLog Log)> others = [];
        for (var host = 1; host < _view.Hosts.Length; host++)
            foreach (var log in logs[_view.Hosts[host]].Idle)
                if (_indexOf.TryGetValue(log.Incarnation, out var index) && _own[index].LogEnd == log.LogEnd)
                    _agreeing[index] |= 1UL << host;
                else
                    others.Add((host, log));
        return others;
    }

    private void Summarize(IncarnationId id)
    {
        if (!_indexOf.TryGetValue(id, out var index))
            return;
        for (; _agreeing[index] != 0; _agreeing[index] &= _agreeing[index] - 1)
            _summaries[BitOperations.TrailingZeroCount(_agreeing[index])].Add(SummaryOf(_own[index]));
    }

    /// <summary>
    /// These summaries use the first host's state, which may be newer. That is harmless as long as the first host's log is at least as
    /// long.
    /// </summary>
    private bool TrySummarize(IEnumerable<(int Host, IdleLog Log)> others)
    {
        var ends = _summaries[0].Where(summary => !summary.IsSetAside).ToDictionary(summary => summary.State.Incarnation, summary => summary.LogEnd);
        foreach (var (host, log) in others)
        {
            if (!ends.TryGetValue(log.Incarnation, out var end) || end < log.LogEnd)
                return false;
            _summaries[host].Add(SummaryOf(log));
        }

        return true;
    }

    private LogSummary SummaryOf(IdleLog log) => new(_stateOf(log.Incarnation), IsFull: true, log.LogEnd, log.LogEnd, IsDeleted: false, IsSetAside: false);

    private List<IdleItem> Items()
    {
        List<IdleItem> items = new(_own.Count);
        for (var index = 0; index < _own.Count; index++)
        {
            if (_agreeing[index] is not (> 0 and var full))
                continue;
            var (id, end) = _own[index];
            if (ItemOf(_view, _stateOf(id), end, full) is { } item)
                items.Add(item);
            else
                Summarize(id);
        }

        return items;
    }

    private static bool IsAnyAmong(View view, IReadOnlyList<HostId> hosts, ulong full) => hosts.Any(host => IsAmong(view, host, full));

    private static bool IsAmong(View view, HostId host, ulong full) => view.IndexOf(host) is >= 0 and var index && (full >> index & 1) != 0;

    /// <summary>
    /// The hash includes the view number. Otherwise all primaries that one failover moved to a host would move together again in the next.
    /// </summary>
    private static int Chosen(View view, CheckpointName name, ulong full)
    {
        for (var skipped = IdleDigest.Mix((ulong)((view.Number << 32) + name.GetHashCode())) % (ulong)BitOperations.PopCount(full); skipped > 0; skipped--)
            full &= full - 1;
        return BitOperations.TrailingZeroCount(full);
    }
}

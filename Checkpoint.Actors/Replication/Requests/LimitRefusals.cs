using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Raises an alarm for checkpoints whose limits refuse writes. It looks at one refusal of a checkpoint at a time, and tells the other
/// hosts of it. A cache answers NO_SPACE by evicting and writing again, so a refusal does not count if its section is created within
/// 10 s. An eviction lists all entries, which takes seconds in a large cache.
/// </summary>
internal sealed class LimitRefusals(MachineContext context, ViewKeeper keeper, Replicas replicas)
{
    private const long RetryTime = 10 * AisTime.NanosecondsPerSecond;
    private const long AlarmTime = 60 * AisTime.NanosecondsPerSecond;
    private const int AlarmsMax = 8;

    private readonly Dictionary<IncarnationId, Refusal> _recent = [];
    private readonly Dictionary<IncarnationId, Refusal> _confirmed = [];

    public IEnumerable<Alarm> Alarms => _confirmed.Values.Where(IsUnsolved).Take(AlarmsMax).Select(AlarmOf);

    /// <summary>The primary has answered a change with NO_SPACE.</summary>
    public void OnNoSpace(Replica replica, ContentOp op, int index)
    {
        var limits = replica.State.Limits;
        var refused = op is ContentOp.Transaction all ? all.Changes.ElementAtOrDefault(index) : op;
        var section = (refused as ContentOp.CreateSection)?.Id ?? (refused as ContentOp.Set)?.Id ?? SectionId.Default;
        var lacksIds = section.IsDefault && replica.Pending!.Count < limits.MaxSections;
        var needed = lacksIds ? new LimitSet(MaxSectionIdSize: limits.MaxSectionIdSize + 1) : new(MaxSections: limits.MaxSections + 1);
        OnRefused(replica.Id, needed, section);
    }

    /// <param name="needed">The limit that the write would have needed; the others are 0.</param>
    /// <param name="section">The section for which there was no room, if the write has named one.</param>
    public void OnRefused(IncarnationId incarnation, LimitSet needed, SectionId section = default) =>
        _recent.TryAdd(incarnation, new(incarnation, needed, section, context.Now));

    public void OnReport(HostMessage.LimitReached report) =>
        _confirmed[report.Incarnation] = new(report.Incarnation, report.Needed, default, context.Now);

    /// <summary>The primary has accepted a change.</summary>
    public void OnUpdate(IncarnationId incarnation, ContentOp op)
    {
        if (_recent.Count == 0 || _recent.GetValueOrDefault(incarnation) is not { WasRetried: false } refusal)
            return;
        foreach (var change in op is ContentOp.Transaction all ? all.Changes : [op])
            refusal.WasRetried |= change is ContentOp.CreateSection create && create.Id == refusal.Section;
    }

    public void OnPeriod()
    {
        foreach (var (incarnation, refusal) in _confirmed)
            if (context.Now - refusal.At >= AlarmTime || !IsUnsolved(refusal))
                _confirmed.Remove(incarnation);
        foreach (var (incarnation, refusal) in _recent)
        {
            if (context.Now - refusal.At < RetryTime)
                continue;
            _recent.Remove(incarnation);
            if (!refusal.WasRetried)
                Confirm(refusal);
        }
    }

    private void Confirm(Refusal refusal)
    {
        _confirmed[refusal.Incarnation] = refusal;
        if (keeper.Current is not { } view)
            return;
        foreach (var host in view.Hosts.Where(host => host != context.Self))
            context.Send(host, new HostMessage.LimitReached(view.Number, refusal.Incarnation, refusal.Needed));
    }

    private bool IsUnsolved(Refusal refusal) =>
        replicas.Peek(refusal.Incarnation) is { State: { Unlinked: false } state } && !state.Limits.Covers(refusal.Needed);

    private Alarm AlarmOf(Refusal refusal)
    {
        var state = replicas.Peek(refusal.Incarnation)!.State;
        var (name, option, _, limit) = refusal.Needed.Above(state.Limits).First();
        return new(
            Alarm.LimitReached,
            $"{state.Name} has refused writes in the last minute, because its {name} is {limit}",
            $"if its program needs more, raise the limit: checkpoint raise NAME {option} N",
            [])
        {
            PrivateSubject = $"{state.Name}",
        };
    }

    private sealed record Refusal(IncarnationId Incarnation, LimitSet Needed, SectionId Section, long At)
    {
        public bool WasRetried { get; set; }
    }
}

using Checkpoint.Protocol;
using static Checkpoint.Protocol.HostMessage;

namespace Checkpoint.Actors.ClusterMembers;

/// <summary>
/// The first host of a view orders the changes of the membership, and commits each when all hosts have accepted it. That host is the
/// oldest, so it has every change that an earlier view has committed, and need not ask for them. Pure; it lasts for one view.
/// </summary>
internal sealed class MemberSequencer(HostId self, View view)
{
    public const long ResendInterval = 100 * AisTime.NanosecondsPerMillisecond;

    /// <summary>After a failover or an outage, relays have this long to connect again before they count as gone.</summary>
    public const long ReconnectTime = 1500 * AisTime.NanosecondsPerMillisecond;

    private readonly Dictionary<HostId, MemberReport> _reports = [];
    private (long Last, long Committed) _offered;
    private long _resendAt;
    private long? _servesSince;
    private bool _isDeparturePending;

    /// <summary>The newest change that all hosts have accepted, or 0.</summary>
    public long Accepted => view.Hosts.Min(host => _reports.GetValueOrDefault(host)?.Accepted ?? 0);

    /// <summary>Time alone may bring a change or another offer.</summary>
    public bool IsBusy => _isDeparturePending || _servesSince is null || Behind.Any();

    private IEnumerable<HostId> Behind =>
        view.Hosts.Where(host => host != self
            && !(_reports.TryGetValue(host, out var report) && (report.Accepted, report.Committed) == _offered));

    public void OnReport(HostId from, MemberReport report)
    {
        if (report.View == view.Number && view.Hosts.Contains(from))
            _reports[from] = report;
    }

    public void Watch(bool isServing, long now) => _servesSince = isServing ? _servesSince ?? now : null;

    /// <returns>The log with one more change, or null if none is due.</returns>
    public MemberLog? Change(MemberLog log, long committed, IReadOnlyDictionary<HostId, NodeFacts> hosts, long now)
    {
        if (!view.Hosts.All(hosts.ContainsKey))
            return null;
        var members = log.Current.Where(member => member.Host is null).Select(member => new MemberRelay(member.RelayRun, member.Facts)).ToList();
        var connected = _reports.Values.SelectMany(report => report.Relays).ToList();
        var runs = connected.Select(relay => relay.Run).ToHashSet();
        _isDeparturePending = !members.TrueForAll(member => runs.Contains(member.Run));

        // Changes of relays wait for the change before them, so that many at once make few changes.
        if (committed < log.Last)
            return MemberChanges.Apply(log, view, hosts, members);

        // A relay counts as gone only when every host has reported, and the relay has had time to connect again.
        var mayRemove = _reports.Count == view.Hosts.Length && now - _servesSince >= ReconnectTime;
        var wanted = mayRemove ? connected : [.. members, .. connected];
        return MemberChanges.Apply(log, view, hosts, wanted);
    }

    public void Offer(MemberLog log, long committed, long now, Action<HostId, HostMessage> send)
    {
        if (_offered == (log.Last, committed) && now < _resendAt)
            return;
        _offered = (log.Last, committed);
        _resendAt = now + ResendInterval;
        foreach (var host in Behind)
            send(host, new MemberOffer(view.Number, log, committed));
    }
}

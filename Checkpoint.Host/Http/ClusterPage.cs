using Checkpoint.Actors;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Overview;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Http;

/// <summary>
/// <c>/cluster</c>: hosts, links and takeovers as one host sees them, and the summaries that it has, for the live page. It needs no secret, so
/// it names no checkpoint or key. Times are milliseconds.
/// </summary>
public static class ClusterPage
{
    public static HttpAnswer Answer(
        NodeServices node,
        ReplicaAgentProtocol.AgentFigures agent,
        IEnumerable<HostId> members,
        IReadOnlyList<HostHello> hellos,
        IReadOnlyList<PeerSummaries.Row> summaries)
    {
        var missing = node.Counters.Missing;
        var addresses = agent.ViewHosts.Append(node.Self).Concat(members).Concat(missing.Select(row => row.Host))
            .Select(host => host.Address).Distinct().OrderBy(NameOf, StringComparer.Ordinal);
        return HttpAnswer.Json(new
        {
            node.Self.Address,
            node.Self.Uid,
            agent.Serving,
            View = agent.ViewNumber,
            agent.JournalAway,
            agent.Hosts.Protocol,
            PossibleProtocol = agent.Hosts.PossibleProtocol(missing.Count),
            Hosts = addresses.Select(address => new
            {
                Address = address,
                Name = NameOf(address),
                Page = HelloOf(address) is { } hello ? PageOrigins.Of(hello) : null,
                Release = ReportOf(address)?.Release?.Version,
                NotReady = ReportOf(address) is { Readiness: not (HostReadiness.Ready or HostReadiness.Unknown) } late ? late.Text : null,
                InView = agent.ViewHosts.Any(host => host.Address == address),
                Missing = missing.Any(row => row.Host.Address == address),
                Silent = summaries.Any(row => row.Host.Address == address && row.IsSilent),
                Linked = agent.Links.Any(link => link.Row.Host.Address == address && !agent.Unheard.Contains(link.Row.Host)
                    && link.Row.Control == (SessionProtocol.LinkEnds.In | SessionProtocol.LinkEnds.Out)),
            }),
            node.Counters.Relays,
            Mirrors = agent.Mirrors.Select(report => new { report.Name, State = report.StateName, Lag = Milliseconds(report.Lag), report.Summary }),
            Delays = agent.Delays.Select(link => new { One = link.One.Address, Other = link.Other.Address, Delay = Milliseconds(link.Delay) }),
            CallBounds = Durations.Bounds.ToArray().Select(Milliseconds),
            Summaries = summaries.Where(row => row.Summary is not null).Select(row => PublicPartOf(row.Host, row.Summary!)),
            Takeovers = (node.Machine?.Takeovers.Read() ?? []).Select(row => new
            {
                row.View,
                Without = NameOf(row.Without.Address),
                At = row.At / AisTime.NanosecondsPerMillisecond,
                Decided = row.Decided / AisTime.NanosecondsPerMillisecond,
                Served = row.Served / AisTime.NanosecondsPerMillisecond,
            }),
        });

        HostReport? ReportOf(string address) => agent.Hosts.Rows.FirstOrDefault(row => row.Host.Address == address);

        HostHello? HelloOf(string address) => hellos.FirstOrDefault(hello => hello.Sender.Address == address);

        string NameOf(string address) => address == node.Self.Address
            ? node.NodeName
            : HelloOf(address)?.NodeName ?? missing.FirstOrDefault(row => row.Host.Address == address)?.NodeName ?? address;
    }

    /// <summary><c>/content/refusals</c>. A reason can quote a command or name a database, so it is guarded as content is.</summary>
    public static HttpAnswer RefusalReasons(IEnumerable<PeerSummaries.Row> summaries) => HttpAnswer.Json(new
    {
        Rows = summaries.SelectMany(row => row.Summary?.Refusals ?? [])
            .Select(refusal => new { refusal.User, refusal.Command, At = Milliseconds(refusal.LastTime), Reason = refusal.LastReason }),
    });

    /// <summary><c>/content/alarms</c>. Several hosts raise the same alarm, each with its own figures, so the first one's counts.</summary>
    public static HttpAnswer PrivateAlarms(IEnumerable<PeerSummaries.Row> summaries) => HttpAnswer.Json(new
    {
        Rows = summaries.SelectMany(row => row.Summary?.Details.PrivateAlarms ?? [], (row, alarm) => (row.Host, Alarm: alarm))
            .GroupBy(raised => (raised.Alarm.Kind, raised.Alarm.Subject))
            .SelectMany(same => same.Where(raised => raised.Host == same.First().Host))
            .Select(raised => new { raised.Alarm.Kind, raised.Alarm.Subject, raised.Alarm.Text }),
    });

    private static object PublicPartOf(HostId host, HostSummary summary) => new
    {
        host.Address,
        host.Uid,
        Time = Milliseconds(summary.Time),
        summary.WhyNotReady,
        summary.Programs,
        summary.Primaries,
        summary.BytesUsed,
        summary.BytesMax,
        summary.Details.ProcessBytes,
        summary.Calls,
        summary.FailedCalls,
        summary.Redis,
        summary.Users,
        Refusals = summary.Refusals.Select(refusal => new { refusal.User, refusal.Command, refusal.Count, At = Milliseconds(refusal.LastTime) }),
        summary.Alarms,
        Views = summary.Views.Select(view => new { view.Number, At = Milliseconds(view.At), view.IsComplete, view.Reason }),
    };

    private static double Milliseconds(long nanoseconds) => nanoseconds / (double)AisTime.NanosecondsPerMillisecond;
}

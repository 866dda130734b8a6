using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Measures this host's delay to each other host of the view, and keeps what those report. The delay of a link is the larger of its two
/// ends' figures, because a host does not notice its own pauses.
/// </summary>
internal sealed class LinkDelays(MachineContext context, ViewKeeper keeper)
{
    /// <summary>Chunks wait for this long on a healthy link that is busy.</summary>
    private const long StallMin = 100 * AisTime.NanosecondsPerMillisecond;

    private readonly Dictionary<HostId, (HostMessage.Health Health, long At)> _reports = [];
    private Dictionary<HostId, RoundTrips> _trips = [];

    /// <summary>The links of the view whose delay is known, as of the last <see cref="Measure"/>.</summary>
    public IReadOnlyList<LinkDelay> Links { get; private set; } = [];

    /// <summary>This host's delays in the order of the view, as of the last <see cref="Measure"/>.</summary>
    public IReadOnlyList<long> Own { get; private set; } = [];

    public long Slowest => SlowestOf(_ => true);

    public static string TextOf(long delay) => $"{delay / AisTime.NanosecondsPerMillisecond} ms";

    public long SlowestWith(HostId host) => SlowestOf(link => link.Has(host));

    public long SlowestWithout(HostId host) => SlowestOf(link => !link.Has(host));

    public bool WasEverQuick(HostId host) => _trips[host].Quickest <= context.Options.Health.DelayMax;

    /// <inheritdoc cref="RoundTrips.AnsweredUpTo"/>
    public long AnsweredUpTo(HostId host) => _trips[host].AnsweredUpTo;

    /// <summary>Whether this host's delay to that one is now twice that of every link between the others, as far as they report it.</summary>
    public bool HasWorseLinkTo(HostId host) =>
        _trips.ContainsKey(host) && DelayTo(host) > Math.Max(2 * SlowestWithout(context.Self), context.Options.Health.DelayMax / 4);

    /// <summary>Null unless that host has sent a report of this view recently.</summary>
    public HostMessage.Health? ReportOf(HostId host) =>
        _reports.TryGetValue(host, out var report) && context.Now - report.At <= context.Options.Health.AgeMax ? report.Health : null;

    /// <summary>Nobody answers the heartbeats of an earlier view.</summary>
    public void OnAdopted(View view)
    {
        _trips = view.Hosts.ToDictionary(host => host, host => _trips.GetValueOrDefault(host) ?? new(context.Options.Health.Window));
        foreach (var trips in _trips.Values)
            trips.ForgetUnanswered();
        _reports.Clear();
        Measure();
    }

    public void OnHeartbeatSent(HostId to) => _trips.GetValueOrDefault(to)?.OnSent(context.Now);

    public void OnHeartbeatAnswered(HostId from, long sentAt) => _trips[from].OnAnswer(sentAt, context.Now);

    public Handled OnReport(HostId from, HostMessage.Health health)
    {
        if (health.Delays.Count == keeper.Current!.Hosts.Length)
            _reports[from] = (health, context.Now);
        return Handled.Yes;
    }

    public void Measure()
    {
        var hosts = keeper.Current!.Hosts;
        var own = new long[hosts.Length];
        for (var index = 0; index < hosts.Length; index++)
            own[index] = DelayTo(hosts[index]);

        var rows = hosts.Select(host => host == context.Self ? own : ReportOf(host)?.Delays).ToList();
        List<LinkDelay> links = [];
        for (var one = 0; one < hosts.Length; one++)
            for (var other = one + 1; other < hosts.Length; other++)
                if (rows[one] is not null || rows[other] is not null)
                    links.Add(new(hosts[one], hosts[other], Math.Max(rows[one]?[other] ?? 0, rows[other]?[one] ?? 0)));
        Links = links;
        Own = own;
    }

    private long DelayTo(HostId host)
    {
        var stall = context.Backlogs.StallOf(host);
        return Math.Max(_trips[host].Mean(context.Now), stall > StallMin ? stall : 0);
    }

    private long SlowestOf(Func<LinkDelay, bool> counts)
    {
        var slowest = 0L;
        foreach (var link in Links.Where(counts))
            slowest = Math.Max(slowest, link.Delay);
        return slowest;
    }
}

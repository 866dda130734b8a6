using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Decides whether one host slows all others, and tells it so. Nobody qualifies while all hosts are slow, or while two are.
/// <code>
///   qualifies --the better choice of a link's two ends--> suspect --in 16 of 30 periods--> verdict, repeated in each period
/// </code>
/// </summary>
/// <param name="readinessOf">How this host judges a host of its view.</param>
internal sealed class SlowVerdicts(
    MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, LinkDelays delays, Func<HostId, HostReadiness> readinessOf)
{
    /// <summary>A slow host has a link that is so many times as slow as every link between the others.</summary>
    public const int Ratio = 8;

    /// <summary>Two hosts must stay, and of two hosts nobody can tell which is the slow one.</summary>
    public const int HostsMin = 3;

    private const int PeriodsKept = 30;
    private const int PeriodsNeeded = 16;

    /// <summary>A period in which writes stop altogether counts so many times.</summary>
    private const int StopWeight = 4;

    /// <summary>After an outage of the whole network, a busy link can take 8 s longer to recover than an idle one.</summary>
    private const int PeriodsAfterOutage = 10;

    /// <summary>A state transfer or a burst of large writes can cause this much delay on a healthy link.</summary>
    private const long BusyDelayMax = 500 * AisTime.NanosecondsPerMillisecond;

    /// <summary>Without this pause, a load that slows whichever host carries it would drive the hosts out in turn.</summary>
    private const long OtherAddressAfter = 3_600 * AisTime.NanosecondsPerSecond;

    /// <summary>The suspect of each recent period of this view.</summary>
    private readonly Queue<Suspicion?> _history = new();
    private (Suspicion Suspicion, long At)? _lastVerdict;
    private long _judgesFrom = long.MinValue;

    /// <summary>The verdict that a host got just before it left, until a host joins.</summary>
    public Suspicion? Departed { get; private set; }

    private View View => keeper.Current!;

    public void OnAdopted(View view)
    {
        _history.Clear();
        if (_lastVerdict is var (last, at) && context.Now - at <= PeriodsKept * context.Options.Health.Period && view.Dead.Contains(last.Host))
            Departed = last;
        if (view.Hosts.Any(host => !view.Previous.Contains(host)))
            Departed = null;
    }

    public void OnDrained(HostId host)
    {
        if (host == Departed?.Host)
            Departed = null;
    }

    /// <param name="maySend">False while this host leaves, or the journal could not record another's leave.</param>
    public void OnPeriod(bool maySend)
    {
        if (View.Hosts.Length < HostsMin)
            return;
        if (!View.Hosts.Any(host => host != context.Self && heartbeats.IsHeard(host)))
            _judgesFrom = context.Now + (PeriodsAfterOutage * context.Options.Health.Period);
        var suspicion = context.Now >= _judgesFrom ? FindSuspect() : null;
        _history.Enqueue(suspicion);
        if (_history.Count > PeriodsKept)
            _history.Dequeue();
        if (suspicion is null || suspicion.Host == context.Self || !maySend)
            return;
        if (!HasLasted(suspicion.Host) || !MayFollowLastVerdict(suspicion))
            return;
        _lastVerdict = (suspicion, context.Now);
        context.Send(suspicion.Host, new HostMessage.SlowVerdict(keeper.Number, suspicion.Reason));
    }

    private Suspicion? FindSuspect()
    {
        var failing = View.Hosts.FirstOrDefault(host => heartbeats.Known(host) is { IsStoreFailing: true });
        if (failing is not null && AreOthersWell(failing))
            return new(failing, StopsWrites: true, "its store could not be written");

        var candidates = View.Hosts.Where(Qualifies).ToList();
        if (candidates.Count > 1 && delays.Slowest > BusyDelayMax)
            TestLargeMessages();

        // The younger host comes later in the view, and is chosen if both are equal.
        candidates.Reverse();
        var suspect = candidates.MinBy(DelayAfterLeave);
        if (suspect is null)
            return null;
        var delay = delays.SlowestWith(suspect);
        var others = delays.SlowestWithout(suspect);
        var reason = $"its delay was {LinkDelays.TextOf(delay)}, against {LinkDelays.TextOf(others)} between the other hosts";
        return new(suspect, StopsWrites: delay > context.Options.Detection, reason);
    }

    /// <summary>Small delays count as equal, so that all hosts choose the same end of a link.</summary>
    private long DelayAfterLeave(HostId host) => Math.Max(delays.SlowestWithout(host), context.Options.Health.DelayMax / 4);

    private bool Qualifies(HostId host)
    {
        var delay = delays.SlowestWith(host);
        if (delay <= context.Options.Health.DelayMax)
            return false;
        if (delay / Ratio < delays.SlowestWithout(host))
            return false;
        if (delay <= BusyDelayMax && readinessOf(host) == HostReadiness.CatchingUp)
            return false;
        return AreOthersWell(host);
    }

    private bool AreOthersWell(HostId suspect) => View.Hosts.All(host => host == suspect || IsWell(host));

    private bool IsWell(HostId host)
    {
        var hasReported = host == context.Self || delays.ReportOf(host) is not null;
        return hasReported && readinessOf(host) == HostReadiness.Ready;
    }

    /// <summary>If a host cannot receive large messages, only the link that carries some looks slow, and its other end could be chosen.</summary>
    private void TestLargeMessages()
    {
        foreach (var host in View.Hosts.Where(host => host != context.Self && !context.Backlogs.IsBusy(host)))
            context.Send(host, new HostMessage.Echo(keeper.Number, context.Now, Probation.Padding));
    }

    private bool HasLasted(HostId suspect) =>
        _history.Where(past => past?.Host == suspect).Sum(past => past!.StopsWrites ? StopWeight : 1) >= PeriodsNeeded;

    /// <summary>Each host needs the verdicts of all others, so this also keeps two hosts from leaving together.</summary>
    private bool MayFollowLastVerdict(Suspicion next)
    {
        if (_lastVerdict is not var (last, at) || last.Host.Address == next.Host.Address)
            return true;
        if (next.StopsWrites && !View.Contains(last.Host))
            return true;
        return context.Now - at >= OtherAddressAfter;
    }

    /// <param name="Reason">For the operator.</param>
    internal sealed record Suspicion(HostId Host, bool StopsWrites, string Reason);
}

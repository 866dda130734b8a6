using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Decides whether one host slows all others, and tells it so. Nobody qualifies while all hosts are slow, or while two are.
/// <code>
///   step       condition                                                         exception
///   judging    three hosts, and all but the suspect are ready and report         not for 10 periods after an outage or this host's own pause
///   qualifies  its store cannot be written, or one of its links is above         a state transfer explains up to 500 ms on a link that
///              delay-max and 8 times as slow as every link between the others    was quick before
///   suspect    the end of the link without which the others are quicker          the younger end, if both are below a quarter of delay-max
///   verdict    suspected now, and in 16 of the last 30 periods                   a period counts 4 times if writes stop
///   only one   every other host's verdict has lapsed, which takes 10 periods
///   in turn    no host of another address has left for a verdict within an hour  unless writes stop
///   leaving    verdicts of all others, at most 3 periods old (SlowLeave)         not with a last replica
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

    /// <summary>A host that still answers so long after its last verdict has either decided to leave, or cannot do so any more.</summary>
    private const int PeriodsUntilLapse = 10;

    /// <summary>A state transfer or a burst of large writes can cause this much delay on a healthy link.</summary>
    private const long BusyDelayMax = 500 * AisTime.NanosecondsPerMillisecond;

    /// <summary>Without this pause, a load that slows whichever host carries it would drive the hosts out in turn.</summary>
    private const long OtherAddressAfter = 3_600 * AisTime.NanosecondsPerSecond;

    /// <summary>The suspect of each recent period of this view.</summary>
    private readonly Queue<Suspicion?> _history = new();

    /// <summary>The last verdict that this host has sent to each host of the view.</summary>
    private readonly Dictionary<HostId, (Suspicion Suspicion, long At)> _verdicts = [];
    private (string Address, long At)? _lastLeave;
    private long _judgesFrom = long.MinValue;

    /// <summary>The verdict that a host got just before it left, until a host joins.</summary>
    public Suspicion? Departed { get; private set; }

    private View View => keeper.Current!;

    public void OnAdopted(View view)
    {
        _history.Clear();
        foreach (var (host, verdict) in _verdicts.Where(pair => !view.Contains(pair.Key)).ToList())
        {
            _verdicts.Remove(host);
            if (context.Now - verdict.At > PeriodsKept * context.Options.Health.Period)
                continue;
            _lastLeave = (host.Address, context.Now);
            if (view.Dead.Contains(host))
                Departed = verdict.Suspicion;
        }

        if (view.Hosts.Any(host => !view.Previous.Contains(host)))
            Departed = null;
    }

    /// <summary>This host has heard nobody for a while, or has stood still. The others may have too.</summary>
    public void OnOutage() => _judgesFrom = context.Now + (PeriodsAfterOutage * context.Options.Health.Period);

    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    public void Verify()
    {
        if (_verdicts.Keys.Count(StillCounts) > 1)
            throw new InvalidOperationException("Two hosts have a verdict that still counts.");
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
            OnOutage();
        var suspicion = context.Now >= _judgesFrom ? FindSuspect() : null;
        _history.Enqueue(suspicion);
        if (_history.Count > PeriodsKept)
            _history.Dequeue();
        if (suspicion is null || suspicion.Host == context.Self || !maySend)
            return;
        if (!HasLasted(suspicion.Host) || IsAnotherAsked(suspicion.Host) || WouldLeaveInTurn(suspicion))
            return;
        _verdicts[suspicion.Host] = (suspicion, context.Now);
        context.Send(suspicion.Host, new HostMessage.SlowVerdict(keeper.Number, suspicion.Reason));
    }

    private Suspicion? FindSuspect()
    {
        var failing = View.Hosts.FirstOrDefault(host => heartbeats.Known(host) is { IsStoreFailing: true });
        if (failing is not null && AreOthersWell(failing))
            return new(failing, StopsWrites: true, "its store could not be written");

        var candidates = View.Hosts.Where(Qualifies).ToList();
        if (candidates.Count > 0 && delays.Slowest > BusyDelayMax)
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
        if (delay <= BusyDelayMax && readinessOf(host) == HostReadiness.CatchingUp && delays.WasEverQuick(host))
            return false;
        return AreOthersWell(host);
    }

    private bool AreOthersWell(HostId suspect) => View.Hosts.All(host => host == suspect || IsWell(host));

    private bool IsWell(HostId host)
    {
        var hasReported = host == context.Self || delays.ReportOf(host) is not null;
        return hasReported && readinessOf(host) == HostReadiness.Ready;
    }

    /// <summary>Only links that carry large messages show that those are slow, so a healthy primary could be chosen.</summary>
    private void TestLargeMessages()
    {
        foreach (var host in View.Hosts.Where(host => host != context.Self && !context.Backlogs.IsBusy(host)))
            context.Send(host, new HostMessage.Echo(keeper.Number, context.Now, Probation.Padding));
    }

    private bool HasLasted(HostId suspect) =>
        _history.Where(past => past?.Host == suspect).Sum(past => past!.StopsWrites ? StopWeight : 1) >= PeriodsNeeded;

    /// <summary>A host needs the verdicts of all others, and one that leaves sends none. So two never leave together.</summary>
    private bool IsAnotherAsked(HostId suspect) => _verdicts.Keys.Any(host => host != suspect && StillCounts(host));

    private bool StillCounts(HostId host) => delays.AnsweredUpTo(host) < _verdicts[host].At + (PeriodsUntilLapse * context.Options.Health.Period);

    private bool WouldLeaveInTurn(Suspicion next) =>
        _lastLeave is var (address, at) && address != next.Host.Address && !next.StopsWrites && context.Now - at < OtherAddressAfter;

    /// <param name="Reason">For the operator.</param>
    internal sealed record Suspicion(HostId Host, bool StopsWrites, string Reason);
}

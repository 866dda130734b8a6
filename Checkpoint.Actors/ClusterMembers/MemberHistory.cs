using Checkpoint.Protocol;
using static Checkpoint.Protocol.HostMessage;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.ClusterMembers;

/// <summary>
/// One host's copy of the membership that programs see. A view of the hosts enters the log once it has started, since the leases of evicted
/// hosts have then expired. Programs see only committed changes, so all see the same ones in the same order. Pure.
/// </summary>
/// <param name="send">The message may be lost.</param>
internal sealed class MemberHistory<TSession>(HostId self, RelaySessions<TSession> relays, Action<HostId, HostMessage> send)
    where TSession : notnull
{
    private const long BusyInterval = 20 * AisTime.NanosecondsPerMillisecond;

    /// <summary>Nothing confirms a report of the connected relays, so it is repeated.</summary>
    private const long ReportInterval = AisTime.NanosecondsPerSecond;

    private readonly Dictionary<HostId, NodeFacts> _introduced = [];
    private View? _adopted;
    private View? _started;
    private MemberSequencer? _sequencer;

    /// <summary>The view whose first host has written this log. Offers of earlier views are ignored.</summary>
    private long _logView;
    private MemberReport? _reported;
    private long _reportAt;

    public MemberLog Log { get; private set; } = MemberLog.Empty;

    /// <summary>The newest change that programs may see.</summary>
    public long Committed { get; private set; }

    /// <summary>Hosts whose name, address and boot time are not known yet.</summary>
    public IEnumerable<HostId> UnknownHosts => _adopted?.Hosts.Where(host => !_introduced.ContainsKey(host)) ?? [];

    /// <summary>Nanoseconds until <see cref="Proceed"/> is wanted even without an input; null if it is not.</summary>
    public long? TickAfter => (_sequencer?.IsBusy ?? (Follows && _reported is null)) ? BusyInterval : relays.HasRelays ? ReportInterval : null;

    private bool Follows => _sequencer is null && _started?.Number == _logView;

    public void OnAdopted(View view) => _adopted = view;

    public void OnServing(long number)
    {
        if (_adopted is not { } view || view.Number != number || _started?.Number == number)
            return;
        _started = view;
        foreach (var gone in _introduced.Keys.Where(host => !view.Contains(host)).ToList())
            _introduced.Remove(gone);
        _sequencer = null;
        if (number <= _logView || view.Hosts[0] != self)
            return;
        _sequencer = new(self, view);
        _logView = number;
    }

    public void OnIntroduced(HostId host, NodeFacts facts) => _introduced[host] = facts;

    public void OnReport(HostId from, MemberReport report) => _sequencer?.OnReport(from, report);

    public void OnOffer(MemberOffer offer)
    {
        if (offer.View < Math.Max(_logView, _started?.Number ?? 0) || (offer.View == _logView && offer.Log.Last < Log.Last))
            return;
        _sequencer = null;
        _logView = offer.View;
        _reported = null;

        // A new first host may not know yet what its predecessor has committed.
        Accept(offer.Log, offer.Log.Numbers.Contains(Committed) ? Math.Max(Committed, offer.Committed) : offer.Committed);
    }

    /// <summary>Call it after each input, and after <see cref="TickAfter"/>.</summary>
    /// <param name="isServing">A host that does not serve accepts nothing, because an eviction ends sessions without waiting.</param>
    public void Proceed(bool isServing, long now)
    {
        if (_sequencer is { } sequencer)
            Lead(sequencer, isServing, now);
        else if (Follows && isServing)
            Report(now);
        else
            _reported = null;
    }

    /// <param name="after">0: the newest.</param>
    /// <returns>The members after the next committed change. A host's own programs see no change from before it joined.</returns>
    public Members? Next(long after, TSession asker)
    {
        var own = Log.Members.LastOrDefault(member => member.Host == self);
        var relayId = relays.IdOf(asker);
        if (own is null && relayId is null)
            return null;
        var visible = Log.Numbers.Where(number => number > after && number <= Committed && (relayId is not null || number >= own!.From));
        var next = after == 0 ? visible.LastOrDefault() : visible.FirstOrDefault();
        return next == 0 ? null : new(next, relayId ?? own!.Id, [.. Log.At(next).Select(RowOf).OrderBy(row => row.Id)]);
    }

    private static MemberRow RowOf(LoggedMember member) => new(member.Id, member.Facts.Name, member.Facts.Address, member.Facts.BootTime, member.Since);

    private MemberReport OwnReport() => new(_logView, relays.AreFenced ? Log.Last : 0, Committed, [.. relays.Connected]);

    private void Lead(MemberSequencer sequencer, bool isServing, long now)
    {
        sequencer.Watch(isServing, now);
        while (true)
        {
            if (isServing)
                sequencer.OnReport(self, OwnReport());
            if (sequencer.Accepted > Committed)
                Accept(Log, sequencer.Accepted);
            if (sequencer.Change(Log, Committed, _introduced, now) is not { } changed)
                break;
            Accept(changed, Committed);
        }

        sequencer.Offer(Log, Committed, now, send);
    }

    private void Report(long now)
    {
        var report = OwnReport();
        var isKnown = _reported?.Accepted == report.Accepted && _reported.Relays.SequenceEqual(report.Relays);
        if (isKnown && now < _reportAt)
            return;
        _reported = report;
        _reportAt = now + (ReportInterval / 2); // A tick may come early.
        send(_started!.Hosts[0], report);
    }

    private void Accept(MemberLog log, long committed)
    {
        Log = log;
        Committed = committed;
        relays.Follow(log, committed);
    }
}

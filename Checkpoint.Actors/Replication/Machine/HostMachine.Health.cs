using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>Connects the rules for slow links, stuck commits and slow hosts.</content>
public sealed partial class HostMachine
{
    private readonly LinkDelays _delays;
    private readonly SlowLinks _slowLinks;
    private readonly StuckCommits _stuck;
    private readonly SlowVerdicts _verdicts;
    private readonly SlowLeave _leave;
    private readonly Probation _probation;
    private readonly ProbationPeers _probationPeers;
    private readonly LimitRefusals _limitRefusals;
    private readonly NearLimits _nearLimits;
    private readonly MissedChangesAlarms _missedChanges;
    private readonly CredentialAlarms _credentials;
    private readonly AlarmLog _alarmLog;
    private IReadOnlyList<Alarm> _localAlarms = [];
    private long? _periodAt;

    internal bool IsOnProbation => _probation.IsOn;

    internal bool HasBacklogs => !_context.Backlogs.IsEmpty;

    /// <summary>Unless this is true, each <see cref="PrimaryClockOffset"/> is 0.</summary>
    internal bool HasClockCorrections { get; private set; }

    private bool IsJournalBlocked => _journal.IsAway || _journal.HasFailedAppend || _journalAlarm is { BlocksViews: true };

    private List<Alarm> HealthAlarms =>
    [
        .. new[] { _probation.Alarm, _stuck.Alarm, _leave.Alarm, _slowLinks.Alarm, HostDeparted(), LevelDiffers() }.OfType<Alarm>(),
        .. _probationPeers.Alarms,
        .. _limitRefusals.Alarms,
        .. _missedChanges.Alarms,
        .. _localAlarms,
        .. _credentials.Alarms(),
        .. MirrorReports().SelectMany(report => report.AlarmsAtHosts),
    ];

    /// <inheritdoc cref="Views.ViewKeeper.IsStarting"/>
    internal bool IsStarting(HostId host) => _keeper.IsStarting(host);

    /// <summary>The nanoseconds by which the wall clock of a checkpoint's primary is ahead of this host's. Call it between two steps.</summary>
    internal long PrimaryClockOffset(CheckpointName name) =>
        _replicas.Named(name).LastOrDefault(replica => !replica.State.Unlinked) is { } named ? CorrectionOf(named.OrdererHost) : 0;

    private long CorrectionOf(HostId host) => _heartbeats.Known(host)?.Skew.Correction ?? 0;

    private void OnStoodStill(long duration)
    {
        _heartbeats.StoodStill(duration);
        _saver?.Redo.OnStoodStill();
        if (duration > _context.Options.Detection / 2)
            _verdicts.OnOutage();
    }

    private void TickHealth()
    {
        _probation.Tick();
        var period = _context.Options.Health.Period;
        _periodAt ??= _context.Now + period;
        if (_context.Now < _periodAt)
            return;

        // A late tick does not lengthen the periods, and those that a pause has missed are not made up for.
        _periodAt = Math.Max(_periodAt.Value + period, _context.Now + (period / 2));
        _probation.OnPeriod();
        _limitRefusals.OnPeriod();
        _missedChanges.OnPeriod();
        _probationPeers.ForgetOld();
        if (_keeper is { Current: { } view, IsSuspended: false })
            JudgeHealth(view);
        _alarmLog.Update(HealthAlarms);
    }

    private void JudgeHealth(View view)
    {
        _delays.Measure();
        _slowLinks.OnPeriod();
        _credentials.OnPeriod(view);
        if (_recovery.IsStarted)
            _stuck.OnPeriod();

        var health = new HostMessage.Health(view.Number, _delays.Own, _stuck.Own, IsStoreBehind);
        foreach (var host in view.Hosts)
            if (host != _context.Self && !_heartbeats.IsDead(host))
                _context.Send(host, health);
        var isLeaving = _drain.HasBegun || _leave.DecidedAt is not null;
        var canChangeView = !IsJournalBlocked && !_repair.IsNeeded;
        _verdicts.OnPeriod(maySend: !isLeaving && canChangeView);
    }

    private void ResetHealth(View view)
    {
        _delays.OnAdopted(view);
        _stuck.OnAdopted();
        _verdicts.OnAdopted(view);
        _leave.OnAdopted();
        _probationPeers.ForgetOld();
    }

    private Alarm? HostDeparted()
    {
        const string Advice = "check its network, its load and its disk, and that its supervisor starts it again; if it is gone for good, drain it";
        if (_verdicts.Departed is not { } left || _probationPeers.Has(left.Host.Address))
            return null;
        var what = $"{left.Host.Address} has left, because {left.Reason}";
        return new(Alarm.HostSlow, what, Advice, []) { Subject = left.Host.Address, PublicText = what };
    }

    /// <summary>The verdicts have just shown that the other hosts are ready and stay, so they are not asked again over a bad link.</summary>
    private string? LastReplicasHere() =>
        LastReplicas.Of(StatusOf(0, _replicas.All), _context.Self, "it", new Dictionary<HostId, string>());

    /// <summary>A slow host does not wait for the whole drain timeout if one of its links makes no progress.</summary>
    private bool IsDrainStuck() =>
        _context.Now - _leave.DecidedAt > _context.Options.Detection && _delays.SlowestWith(_context.Self) > _context.Options.Detection;

    private bool WaitsFor(HostId host) =>
        _stuck.WaitsFor(host) || _requests.Open.Any(request => request.Peer == host || request.Stage == RequestStage.Held);
}

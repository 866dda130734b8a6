using System.Collections.Immutable;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// What lives, and who has it open: the start, changes of view, and the roll call.
/// </summary>
internal sealed partial class EntityMachine
{
    private readonly Queue<(SessionRegistryProtocol.Present Present, ImmutableHashSet<OpenerKey> Gone)> _answers = [];

    private ReplicaAgentProtocol.ViewServing _view = new(-1, []);
    private RollCallRound? _rollCall;

    /// <summary>When who has not answered the roll call is asked again.</summary>
    private long _callAt = AisTime.End;

    /// <summary>Doubles with each repetition.</summary>
    private TimeSpan _callPause;
    private long _calledAt = long.MinValue;
    private long _recheckAt = AisTime.End;

    /// <summary>The highest term that a host has named in refusing a roll call.</summary>
    private long _termSeen;

    /// <summary>Not before then is tried again what had to wait for opens in flight or for the agent.</summary>
    private long _heldBackUntil = long.MinValue;

    private GracePeriods Grace => field ??= new(_options, Hold, Stopped, StoppedRelays);

    private OpenerLedger Ledger => field ??= new(Grace, Ended);

    private IEnumerable<(long At, Func<IEnumerable<Wait?>> Work)> PlanOpeners()
    {
        if (_answers.Count > 0)
            yield return (long.MinValue, TakeAnswer);
        if (_termSeen > State.Term && !State.IsAbsent)
            yield return (long.MinValue, RaiseTerm);
        yield return (_recheckAt, Recheck);
        yield return (Math.Max(State.NextRetentionEnd, Math.Max(_heldBackUntil, _restoreGraceEnd)), EndRetentions);
        if (Ledger.Awaited.Count > 0)
            yield return (Math.Max(Ledger.AwaitedUntil(State), Math.Max(_heldBackUntil, _restoreGraceEnd)), CloseOrphans);
        foreach (var incarnation in Ledger.Awaited)
            if (IsInRestoreGrace && IsUnlinked(incarnation))
                yield return (Math.Max(Grace.End(Ledger.CountedUntil(incarnation)), _heldBackUntil), CloseOrphans);
        foreach (var (host, counted) in Ledger.CountedHosts(State))
            yield return (Math.Max(Grace.End(counted), _lostKeptUntil), () => CloseLost(host));
        if (Ledger.AnyLost && Ledger.MovedOpener(State, _now) is { } moved)
            yield return (_now, () => Depart(OpenerKey.Of(moved), Ledger.GiveUp(State, moved, _now)));
        if (Ledger.AnyLost && Ledger.EndedOpeners(State) is { Count: > 0 } ended)
            yield return (_now, () => Depart(ended.Contains, _now));
    }

    /// <summary>
    /// The term is fenced by the journal: from here on no older run of this entity writes. What retention counts from is written anew by this host's
    /// clocks: a later run may be on a host that never heard the one that wrote it before.
    /// </summary>
    private IEnumerable<Wait?> Start()
    {
        Phase = EntityPhase.Starting;
        (_absentSince, _formerTerm) = (AisTime.End, State.Term);
        yield return Record([Term(), .. State.ClosedAgain()], AisStatus.TryAgain);
        foreach (var wait in LookAround())
            yield return wait;
    }

    private TermStarted Term() => new(Name!, Math.Max(_lastSequence, State.Term) + 1);

    /// <summary>The rest of a start. A new view begins it anew.</summary>
    private IEnumerable<Wait?> LookAround()
    {
        (_rollCall, _callAt) = (null, AisTime.End);
        RefuseExpired();
        yield return AskWhatLives();
        ReplicaAgentProtocol.Live? live;
        while ((live = Live()) is null)
        {
            if (Phase == EntityPhase.Moving)
                yield break;
            yield return new Wait.Pause(After(_options.RetryInterval));
            RefuseExpired();
            yield return AskWhatLives();
        }

        yield return Record(_memory.Missing(State, live.Held, _errands.BeingDeleted), AisStatus.TryAgain);
        yield return Record(Compare(live), AisStatus.TryAgain);
        SendErrands(again: false);
        var notes = NotesIn(live);
        foreach (var wait in Claim())
            yield return wait;
        if (notes is not null)
        {
            yield return Record(RetentionsBy(notes), AisStatus.TryAgain);
            Resume(notes);
        }
        else if (!State.IsAbsent) // Else no opener can be of interest.
            foreach (var wait in HearEveryHost())
                yield return wait;

        // Every host has answered: now retention may run and what nobody has open may go.
        yield return Record(State.DecideReopened().Events, AisStatus.TryAgain);
        Phase = EntityPhase.Ready;
        foreach (var life in State.Lives.Values)
        {
            Ledger.OnStarted(life, hasNote: notes is not null, _now);
            if (life.Unlinked)
                _errands.MarkUnlinked(life.Id);
            if (life.RetentionDuration != life.Attributes.RetentionDuration
                || live.Held.Any(held => held.State.Incarnation == life.Id && held.State.RetentionDuration != life.RetentionDuration))
                _errands.SetRetention(life.Id);
        }
    }

    /// <summary>
    /// Hosts do not answer a run that another one has followed, and before its first view a run cannot tell that it has missed one. So after a long silence it
    /// writes a row that changes nothing: the journal refuses that of an older run, which ends it.
    /// </summary>
    private IEnumerable<Wait?> HearEveryHost()
    {
        CallRoll();
        for (var patience = _options.AgentPatience; ; patience *= 2)
        {
            yield return new Wait.Openers(After(patience));
            if (_rollCall!.IsComplete)
                yield break;
            if (_termSeen > State.Term)
                foreach (var wait in RaiseTerm())
                    yield return wait;
            else
                yield return Record([State.Forget(_now).Keep()], AisStatus.TryAgain);
        }
    }

    /// <summary>
    /// A host has answered a higher term. If a newer run has that term, the journal refuses this row, which ends this run. If the journal takes the row, it has lost
    /// that term, and this run is the newest.
    /// </summary>
    private IEnumerable<Wait?> RaiseTerm()
    {
        yield return Record([State.Forget(_now).Keep() with { Term = _termSeen + 1 }], AisStatus.TryAgain);
        CallRoll();
    }

    private Wait.Answer AskWhatLives() => Ask(n => new ReplicaAgentProtocol.GetLive(n, Name!), After(_options.AgentPatience));

    /// <summary>What the agent has answered; null when it did not, and when this is the first word of a view in which the name is at home elsewhere.</summary>
    private ReplicaAgentProtocol.Live? Live()
    {
        if (_reply is not ReplicaAgentProtocol.Live { Status: AisStatus.Ok } live)
            return null;
        _hasLooked = true;
        NoteRestore(live);
        Adopt(new ReplicaAgentProtocol.ViewServing(live.ViewNumber, live.Hosts));
        if (WouldHideLoss(live))
        {
            _reply = new ReplicaAgentProtocol.Done(live.Number, AisStatus.TryAgain, "the host is still looking for lost checkpoints");
            return null;
        }

        return Phase == EntityPhase.Moving ? null : live;
    }

    /// <summary>The rows are the only evidence of a loss, so they stay as they are until the host has counted it.</summary>
    private bool WouldHideLoss(ReplicaAgentProtocol.Live live) =>
        IsCountingLosses() && !ServiceCheckpoints.TreatmentOf(Name!).IsDisposable && !State.Lives.Keys.All(live.Incarnations.Contains);

    private IReadOnlyList<Event> Compare(ReplicaAgentProtocol.Live live)
    {
        _errands.DeleteAgain(live.Incarnations);
        var isSame = live.Incarnations.Count == State.Lives.Count && live.Incarnations.All(State.Lives.ContainsKey); // As before nearly every command.
        var deletions = isSame ? [] : State.DecideLive(live.Incarnations, _errands.BeingDeleted).Events;
        return [.. deletions, .. UnrecordedActives(live)];
    }

    private void Take(ReplicaAgentProtocol.ViewServing view)
    {
        if (view.ViewNumber <= _view.ViewNumber || Name is null)
            return;
        Adopt(view);
        if (Phase == EntityPhase.Starting)
            (_work, _wait) = (LookAround().GetEnumerator(), null);
        else if (Phase == EntityPhase.Ready)
            RequestRecheck();
    }

    private void Adopt(ReplicaAgentProtocol.ViewServing view)
    {
        if (view.ViewNumber <= _view.ViewNumber)
            return;
        var hasMissedOne = _view.ViewNumber > 0 && view.ViewNumber > _view.ViewNumber + 1; // The name may have been at home elsewhere in it.
        _view = view;
        if (hasMissedOne || CheckpointHome.Of(Name!, view.Hosts) != _self)
        {
            // Another run may have begun there. This one answers nobody any more who asks again: they ask there as well, and are answered as if it had died.
            if (_commands.Current is { IsRepeated: true })
                _commands.Drop();
            Move();
            return;
        }

        Ledger.LoseAbsentHosts(State, view.Hosts, _now);
    }

    private IEnumerable<Wait?> CloseLost(HostId host) => Depart(opener => opener.Host == host, Ledger.GiveUp(State, host));

    /// <summary>Those openers leave; for the last ones the journal knows it first.</summary>
    private IEnumerable<Wait?> Depart(Func<CheckpointProtocol.Opener, bool> leaves, long time)
    {
        yield return RecordDeparture(leaves, time, by: null);
        State = State.Leave(leaves, time);
    }

    /// <summary>One opener leaves, without a look at all the others.</summary>
    private IEnumerable<Wait?> Depart(OpenerKey key, long time, RequestOrigin? by = null)
    {
        yield return RecordDeparture(opener => OpenerKey.Of(opener) == key, time, by);
        State = State.Leave(key, time);
    }

    private Wait? RecordDeparture(Func<CheckpointProtocol.Opener, bool> leaves, long time, RequestOrigin? by) =>
        Record(Spared(State.DecideLeave(leaves, time, by).Events), AisStatus.Timeout, ifRefused: AisStatus.TryAgain);

    private void CallRoll() => CallRoll(_view.Hosts);

    private void CallRoll(IReadOnlyCollection<HostId> hosts)
    {
        _rollCall = new RollCallRound(++_number, hosts, State);
        (_calledAt, _callPause, _hasUnconfirmedOpeners) = (_now, _options.RetryInterval, false);
        CallMissing();
    }

    private void CallMissing()
    {
        foreach (var host in _rollCall!.Missing)
            _effects.Add(new EntityEffect.CallRoll(host, new SessionRegistryProtocol.RollCall(Name!, State.Term, _rollCall.Number)));
        _callAt = After(_callPause);
        _callPause = 2 * _callPause < _options.AgentPatience ? 2 * _callPause : _options.AgentPatience;
        RefuseExpired();
    }

    private void Take(SessionRegistryProtocol.Present present)
    {
        if (present.Number == RollCallTerms.RefusalNumber)
        {
            _termSeen = Math.Max(_termSeen, present.Term);
            if (_termSeen > State.Term && _wait is Wait.Openers)
                _wait = null;
            return;
        }

        if (_rollCall is not { } call || present.Term != State.Term || !call.Take(present))
            return;
        if (call.IsComplete)
            _callAt = AisTime.End;
        if (Phase != EntityPhase.Starting)
        {
            _answers.Enqueue((present, call.Gone(present)));
            return;
        }

        Join(present);
        if (call.IsComplete)
            _wait = null;
    }

    private IEnumerable<Wait?> TakeAnswer()
    {
        var (present, gone) = _answers.Dequeue();
        var needless = present.Opens.SelectMany(open => Ledger.NeedlessCreation(open.Incarnation, open.Opener));
        yield return Record([.. needless], AisStatus.TryAgain);
        gone = gone.Union(present.Opens.Where(IsCountedElsewhere).Select(open => OpenerKey.Of(open.Opener)));
        foreach (var wait in Depart(opener => gone.Contains(OpenerKey.Of(opener)), _now))
            yield return wait;
        Join(present);
        yield return Record(State.DecideReopened().Events, AisStatus.TryAgain);
    }

    /// <summary>Two runs have answered its open, with two incarnations. Its host knows which answer it took.</summary>
    private bool IsCountedElsewhere(SessionRegistryProtocol.OpenPresent open) =>
        open.Incarnation != default && State.OpenedBy(OpenerKey.Of(open.Opener)) is { } life && life.Id != open.Incarnation;

    private void Join(SessionRegistryProtocol.Present present)
    {
        State = Ledger.OnPresent(State, present);
        if (!_view.Hosts.Contains(present.Host))
            Ledger.LoseAbsentHosts(State, _view.Hosts, _now); // Its answer has outlived it, and no roll call asks it again.
        if (Ledger.AnyInFlight)
            RequestRecheck();
    }

    /// <summary>Not before the last one is old enough, and not all entities at once: a view may change often.</summary>
    private void RequestRecheck()
    {
        if (_recheckAt != AisTime.End || Phase == EntityPhase.Dormant)
            return;
        var spread = _options.RecheckInterval * ((uint)Name!.GetHashCode() % 256 / 1024.0);
        _recheckAt = After(spread, Math.Max(_now, After(_options.RecheckInterval, _calledAt)));
    }

    private IEnumerable<Wait?> Recheck()
    {
        _recheckAt = AisTime.End;
        yield return AskWhatLives();
        if (Live() is not { } live)
        {
            _recheckAt = After(_options.RetryInterval);
            yield break;
        }

        yield return Record(Compare(live), AisStatus.TryAgain);
        if (State.IsAbsent)
            Ledger.ForgetOpensInFlight(); // No roll call would end them, and nothing is left that an earlier run could have given them.
        else
            CallRoll();
    }

    /// <summary>Callers gave these up; they must not keep others out of the queue.</summary>
    private void RefuseExpired() => _commands.RefuseExpired(_now, "the deadline passed before every host of the view had answered");
}

using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>What callers ask for. Each ends in exactly one reply, after the journal and, where it says so, after the replicas.</summary>
internal sealed partial class EntityMachine
{
    private IEnumerable<Wait?> Do(CheckpointCommand command)
    {
        if (command.Origin is { Id: var request } && State.Requests.IsGivenUp(request))
        {
            _commands.Drop(); // A copy that was overtaken: nobody waits for it.
            yield break;
        }

        if (command.Origin is { Id: var known } && State.Requests.IsDone(known))
        {
            Done(); // By an earlier run, whose answer was lost.
            yield break;
        }

        if (command is CheckpointProtocol.Unlink { Origin.Id: var asked } && _refused.Of(asked) is { } refusal)
        {
            Answer(_ => refusal); // As an earlier run did. The journal goes first: another host may have done a copy since.
            yield break;
        }

        if (command.Deadline <= _now)
        {
            Refuse(AisStatus.TryAgain, "the deadline passed before the checkpoint's owner could begin");
            yield break;
        }

        yield return AskWhatLives();
        if (Live() is not { } live)
        {
            Refuse(AisStatus.TryAgain, Phase == EntityPhase.Moving ? MovingText : Outcome().Reason);
            yield break;
        }

        if (Phase == EntityPhase.Dormant && live.Incarnations.Count > 0)
        {
            // Replicas of which the journal knows nothing: only a run with a term may take them over, or delete them.
            _commands.PutBack();
            foreach (var wait in Start())
                yield return wait;
            yield break;
        }

        yield return Record(Compare(live), AisStatus.TryAgain);
        yield return Record(RetentionEnds(), AisStatus.TryAgain); // An open that comes late finds nothing, even when this entity was not awake in time.
        foreach (var wait in Execute(command, live))
            yield return wait;
    }

    private IEnumerable<Wait?> Execute(CheckpointCommand command, ReplicaAgentProtocol.Live live) => command switch
    {
        CheckpointProtocol.Close close => Close(close),
        CheckpointProtocol.Describe => Describe(),
        CheckpointProtocol.Ping => Ping(),
        { IsRepeated: true } when !CanRememberRequest() => Refused(
            AisStatus.TryAgain,
            $"{State.Requests.Count} requests of this name may still be repeated; the limit is {RequestMemory.CountMax}"),
        CheckpointProtocol.Open open => Open(open, live),
        CheckpointProtocol.Unlink unlink => Unlink(unlink),
        CheckpointProtocol.SetRetention set => SetRetention(set),
        CheckpointProtocol.SetActive set => SetActive(set),
    };

    private bool CanRememberRequest()
    {
        if (State.Requests.Count >= RequestMemory.CountMax)
            State = State.Forget(_now);
        return State.Requests.Count < RequestMemory.CountMax;
    }

    private IEnumerable<Wait?> Ping()
    {
        RequestRecheck();
        Done();
        return [];
    }

    private IEnumerable<Wait?> Open(CheckpointProtocol.Open open, ReplicaAgentProtocol.Live live)
    {
        var replica = live.Held.FirstOrDefault(held => held.State.Incarnation == State.Linked?.Id)?.State;
        var key = OpenerKey.Of(open.Opener);
        if (Ledger.HasClosed(key))
            Refuse(AisStatus.TryAgain, "this open was closed before it came here");
        else if (!_view.Hosts.Contains(open.Opener.Host))
            Refuse(AisStatus.TryAgain, $"{open.Opener.Host} is not in view {_view.ViewNumber}");
        else if (State.OpenedBy(key) is { } joined)
            Opened(joined.Id, open.Opener); // Asked again: the first answer was lost on its way.
        else
            return (_followers.Refusal(State, open, _now) ?? Ledger.Vacated(State, open).Decide(open, replica)) switch
            {
                CheckpointDecision.Refuse refuse => Refused(refuse.Status, refuse.Reason),
                CheckpointDecision.Create create => Create(open, create.Attributes),
                CheckpointDecision.Join join => Join(open, join, live),
                CheckpointDecision.Record => throw new InvalidOperationException("An open is refused, creates or joins."),
            };

        return [];
    }

    /// <summary>
    /// Journal, then replicas, then the reply. What did not reach the replicas is deleted again, in the same order. A name without history has no start of
    /// its own: no replica is there to compare and no opener to call. Its term and its creation are one write, so that of two runs which both found nothing
    /// the unique key lets one create.
    /// </summary>
    private IEnumerable<Wait?> Create(CheckpointProtocol.Open open, CreationAttributes attributes)
    {
        var id = ActiveNames.Checkpoint.Equals(Name) ? FencingBase.Next(_newIncarnation(), _wall, _view.ViewNumber, _memory.LastCreated) : _newIncarnation();
        var created = new Created(id, attributes, _wall, open.Origin);
        yield return Record(Phase == EntityPhase.Dormant ? [Term(), created] : [created], AisStatus.TryAgain);
        Phase = EntityPhase.Ready;
        State = Ledger.OnCreated(State, created.Incarnation, open.Opener);

        var state = IncarnationState.Of(created.Incarnation, open.Name, attributes, open.Opener.Host, created.CreationTime);
        if (attributes.Flags.IsCollocated())
            state = state with { Replicas = [open.Opener.ReplicaHost] };
        yield return Ask(open.Deadline, created.Incarnation, new ControlBody.Create(state));
        var (status, reason) = Outcome();
        if (status == AisStatus.Ok)
        {
            Opened(created.Incarnation, open.Opener);
            yield break;
        }

        var cause = ReplicaAgentProtocol.CauseOf(_reply);
        yield return Record([new Deleted(created.Incarnation, DeletionReason.NotCreated)], AisStatus.Timeout);
        NotOpened(open, status, reason, cause);
    }

    private IEnumerable<Wait?> Join(CheckpointProtocol.Open open, CheckpointDecision.Join join, ReplicaAgentProtocol.Live live)
    {
        if (join.AddReplica)
        {
            yield return Ask(open.Deadline, join.Life.Id, new ControlBody.AddReplica(open.Opener.ReplicaHost));
            var (status, reason) = Outcome();
            if (status != AisStatus.Ok)
            {
                NotOpened(open, status, reason);
                yield break;
            }
        }

        if (RestoresActive(open, join.Life, live))
        {
            foreach (var wait in RestoreActive(open, join.Life, live))
                yield return wait;
            if (_commands.Current is null)
                yield break; // It was refused, or another run answers it.
        }

        yield return Record(join.StopRetention ? [new OpenedFirst(join.Life.Id)] : [], AisStatus.TryAgain);
        State = Ledger.OnOpened(State, join.Life.Id, open, _now);
        Opened(join.Life.Id, open.Opener);
    }

    /// <summary>
    /// Whatever the replicas did, the opener is not counted and a creation is taken back: TRY_AGAIN, unless the caller's time is up.
    /// NOT_EXIST from the replicas means that the view changed meanwhile; what exists in the new one the next try will see.
    /// </summary>
    private void NotOpened(CheckpointProtocol.Open open, AisStatus status, string reason, RefusalCause cause = RefusalCause.None) =>
        Refuse(
            status switch
            {
                AisStatus.Timeout when open.Deadline <= _now => AisStatus.Timeout,
                AisStatus.Timeout or AisStatus.NotExist or AisStatus.Unavailable => AisStatus.TryAgain,
                _ => status,
            },
            reason,
            cause);

    /// <summary>
    /// An open in flight stays so until the next roll call, whatever this run answers: the run before this one may have answered it, and its caller takes the first answer.
    /// </summary>
    private void Opened(IncarnationId incarnation, CheckpointProtocol.Opener opener)
    {
        _hasUnconfirmedOpeners = true;
        Answer(n => new CheckpointProtocol.Opened(n, incarnation, State.Lives[incarnation].Attributes));
        if (!_view.Hosts.Contains(opener.Host))
            Ledger.Lose(opener.Host, _now); // The view changed while it was opened.
    }

    private IEnumerable<Wait?> Close(CheckpointProtocol.Close close)
    {
        Ledger.OnClosing(State, close, _now);
        var needless = Ledger.NeedlessCreation(close.Incarnation, close.Opener);
        yield return Record([.. needless], AisStatus.Timeout, ifRefused: AisStatus.TryAgain);
        foreach (var wait in Depart(OpenerKey.Of(close.Opener), _now, close.Origin))
            yield return wait;
        Done();
    }

    private IEnumerable<Wait?> Unlink(CheckpointProtocol.Unlink unlink)
    {
        if (Decided(State.Decide(unlink)) is not { } rows)
            yield break;
        var life = State.Linked!;
        yield return Record(Spared(rows), AisStatus.Timeout, ifRefused: AisStatus.TryAgain);
        if (NameFollowers.AreAffected(life))
        {
            // The replicas refuse the calls of those programs, so they have to know it before the operator does.
            yield return Ask(unlink.Deadline, life.Id, new ControlBody.MarkUnlinked());
            _followers.Pause(After(UnlinkPause));
            if (Outcome() is { Status: not (AisStatus.Ok or AisStatus.NotExist) } failure)
            {
                Refuse(AisStatus.Timeout, failure.Reason);
                yield break;
            }
        }

        Done();
    }

    /// <summary>Retention counts by the journal; the replicas only show the duration. A failure is TIMEOUT: the journal has it already.</summary>
    private IEnumerable<Wait?> SetRetention(CheckpointProtocol.SetRetention set)
    {
        if (Decided(State.Decide(set)) is not { } rows)
            yield break;
        yield return Record(rows, AisStatus.Timeout, ifRefused: AisStatus.TryAgain);
        var duration = State.Lives[set.Incarnation].RetentionDuration;
        yield return Ask(set.Deadline, set.Incarnation, new ControlBody.SetRetention(duration));
        var (status, reason) = Outcome();
        if (status == AisStatus.Ok)
        {
            Done();
            yield break;
        }

        _errands.SetRetention(set.Incarnation);
        Refuse(status == AisStatus.NotExist ? status : AisStatus.Timeout, reason);
    }

    private IEnumerable<Wait?> SetActive(CheckpointProtocol.SetActive set)
    {
        if (Decided(State.Decide(set)) is not { } rows)
            yield break;
        yield return Ask(set.Deadline, set.Incarnation, new ControlBody.SetActive(set.Host));
        var (status, reason) = Outcome();
        if (status != AisStatus.Ok)
        {
            Refuse(status == AisStatus.Unavailable ? AisStatus.TryAgain : status, reason);
            yield break;
        }

        yield return Record(rows, AisStatus.Timeout);
        Done();
    }

    private IEnumerable<Wait?> Describe()
    {
        if (State.Linked is { } life)
            Answer(n => new CheckpointProtocol.Described(
                n, life.Id, life.CreationTime, life.Attributes, life.RetentionDuration, [.. life.Openers.Values.Where(IsShown)]));
        else
            Refuse(AisStatus.NotExist, $"no checkpoint {Name}");
        return [];
    }

    private bool IsShown(CheckpointProtocol.Opener opener) => Ledger.IsShown(State, opener, _now);

    /// <returns>What is to be recorded; null when the command is refused.</returns>
    private IReadOnlyList<Event>? Decided(CheckpointDecision decision)
    {
        if (decision is CheckpointDecision.Record record)
            return record.Events;
        var refuse = (CheckpointDecision.Refuse)decision;
        Refuse(refuse.Status, refuse.Reason);
        return null;
    }

    private IEnumerable<Wait?> Refused(AisStatus status, string reason)
    {
        Refuse(status, reason);
        return [];
    }

    private void Done() => Answer(n => new CheckpointProtocol.Done(n));

    private void Refuse(AisStatus status, string reason, RefusalCause cause = RefusalCause.None) =>
        Answer(n => new CheckpointProtocol.Refused(n, status, reason) { Cause = cause });

    private void Answer(Func<ulong, CheckpointProtocol.IReply> reply)
    {
        if (_commands.Current is { } command)
            _commands.Answer(reply(command.Number));
    }
}

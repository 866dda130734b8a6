using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// An idle entity stores an <see cref="EntityNote"/> in the replicas and stops. When it starts again it reads its openers from the note
/// instead of asking all hosts. An incarnation without a note has a running entity, or the waker starts one.
/// </summary>
internal sealed partial class EntityMachine
{
    /// <summary>Nanoseconds. If journal and note disagree by more than this on the end of a retention, the note wins.</summary>
    private const long RetentionTolerance = AisTime.NanosecondsPerSecond;

    /// <summary>
    /// An open checkpoint is going to be closed, which needs its entity. With the default times, running for this many times as long costs
    /// about as much as a second start.
    /// </summary>
    private const int OpenIdleFactor = 30;

    /// <summary>A host that stops waits a second for its entities.</summary>
    private static readonly TimeSpan LeavePatience = TimeSpan.FromMilliseconds(500);

    /// <summary>When a run whose host stops gives up its note.</summary>
    private long _leaveAt = AisTime.End;
    private long _usedAt = long.MinValue;

    /// <summary>The term under which this run removed the notes; 0 if it has only created.</summary>
    private long _claim;

    /// <summary>The term of this entity's previous run.</summary>
    private long _formerTerm;

    /// <summary>
    /// An open was answered since the hosts last reported their openers. Its client may have timed out, and would then never close it.
    /// </summary>
    private bool _hasUnconfirmedOpeners;
    private bool _isPassivated;

    /// <summary>Lost openers are not closed before this time.</summary>
    private long _lostKeptUntil = long.MinValue;

    /// <summary>The entity only waits for a command or for the end of a retention.</summary>
    private bool IsAtRest =>
        _errands.IsEmpty && !_commands.AnyWaits && _answers.Count == 0 && _rollCall is null or { IsComplete: true }
        && !State.IsAbsent && State.OpenerCount <= (_options.IsResident && !IsLeaving ? 0 : EntityNote.OpenersMax)
        && !Ledger.AnyInFlight && Ledger.Awaited.Count == 0 && !Ledger.HasOpenersOfCrashedHosts(State, _now);

    private bool IsLeaving => _leaveAt != AisTime.End;

    /// <summary>Waiting this long for the end of a retention costs less than a second start.</summary>
    private long RetentionMin => Saturating.Multiply(AisTime.FromTimeSpan(_options.PassivateAfter), 6);

    private TimeSpan IdleMax => _options.IsWithinBudget && State.OpenerCount > 0 ? OpenIdleFactor * _options.PassivateAfter : _options.PassivateAfter;

    /// <summary>An entity is not passivated shortly before a retention ends, since it would have to start again at once.</summary>
    private long PassivationTime =>
        IsLeaving && IsAtRest ? Math.Max(_now, _heldBackUntil)
        : IsAtRest && After(IdleMax, _usedAt) is var at && State.NextRetentionEnd > Saturating.Add(at, RetentionMin)
            ? Math.Max(at, Math.Max(_heldBackUntil, _followers.PausedUntil))
            : AisTime.End;

    /// <summary>No roll call reaches a host that has stopped, so only a note can tell the next run what is open there.</summary>
    private Handled Leave()
    {
        var mayNote = State.OpenerCount is > 0 and <= EntityNote.OpenersMax && Ledger.Awaited.Count == 0 && _commands.Current is null;
        if (Phase != EntityPhase.Ready || _view.Hosts.Count == 1 || !mayNote)
        {
            Move();
            return Handled.Yes;
        }

        _leaveAt = Math.Min(_leaveAt, After(LeavePatience));
        _commands.RefuseWaiting(MovingText);
        return Handled.Yes;
    }

    private IEnumerable<Wait?> LeaveWithoutNote()
    {
        Move();
        return [];
    }

    private IEnumerable<Wait?> Passivate()
    {
        if (_hasUnconfirmedOpeners && State.OpenerCount > 0)
        {
            CallRoll([.. _view.Hosts.Where(host => State.Lives.Values.Any(life => life.HasOpenerOn(host)))]);
            yield break;
        }

        yield return AskWhatLives();
        if (Live() is not { } live)
        {
            _heldBackUntil = After(_options.RetryInterval);
            yield break;
        }

        yield return Record(Compare(live), AisStatus.TryAgain);
        if (!IsAtRest || Phase != EntityPhase.Ready)
            yield break;

        // A note may take effect even if its request fails, so this run must not change any state after this point.
        var isNoted = true;
        foreach (var life in State.Lives.Values)
        {
            yield return Ask(After(_options.AgentPatience), life.Id, new ControlBody.SetNote(_claim == 0 ? State.Term : _claim, NoteOf(life)));
            isNoted &= Outcome().Status == AisStatus.Ok;
        }

        _isPassivated = isNoted;
        Move();
    }

    private EntityNote NoteOf(CheckpointLife life) => new(
        Remaining.Of(life.Openers.IsEmpty ? life.RetentionEnd : AisTime.End, _now),
        [.. life.Openers.Values.Select(opener => new NotedOpener(opener.Host, opener.Session, opener.Handle, opener.Flags))]);

    /// <summary>
    /// Removes the notes before this run answers any command. From then on the primary rejects a delayed note of an earlier run.
    /// </summary>
    private IEnumerable<Wait?> Claim()
    {
        _claim = State.Term;
        foreach (var id in State.Lives.Keys)
        {
            while (true)
            {
                yield return Ask(After(_options.AgentPatience), id, new ControlBody.SetNote(_claim, null));
                if (Outcome().Status is AisStatus.Ok or AisStatus.NotExist)
                    break;
                RefuseExpired();
                yield return new Wait.Pause(After(_options.RetryInterval));
            }
        }
    }

    /// <returns>Null unless the run just before this one has left a note for every incarnation.</returns>
    private Dictionary<IncarnationId, ReplicaAgentProtocol.HeldNote>? NotesIn(ReplicaAgentProtocol.Live live)
    {
        var notes = live.Held.Where(held => held.Note?.Term == _formerTerm).ToDictionary(held => held.State.Incarnation, held => held.Note!);
        return !State.IsAbsent && State.Lives.Keys.All(notes.ContainsKey) ? notes : null;
    }

    private void Resume(Dictionary<IncarnationId, ReplicaAgentProtocol.HeldNote> notes)
    {
        foreach (var (id, note) in notes)
        {
            foreach (var (host, session, handle, flags) in note.Openers)
            {
                State = State.Join(id, new CheckpointProtocol.Opener(host, session, handle, flags));
                if (!_view.Hosts.Contains(host))
                    Ledger.LoseNoted(host, note.LostAt ?? _now);
            }
        }

        // The grace period may be over by now. A waiting client command runs first, since it may be a lost opener that reattaches. A ping
        // runs last, which paces the waker.
        if (_commands.AnyClientWaits)
            _lostKeptUntil = After(_options.RetryInterval);
    }

    /// <summary>
    /// The replicas measured the retention with monotonic clocks. The journal's time may come from a host whose clock offset is unknown.
    /// </summary>
    private List<Event> RetentionsBy(Dictionary<IncarnationId, ReplicaAgentProtocol.HeldNote> notes) => [.. State.Lives.Values
        .Where(life => life is { Unlinked: false, RetentionEnd: not AisTime.End } && notes[life.Id].WakeAt is not AisTime.End and var end
            && Math.Abs(Saturating.Subtract(end, life.RetentionEnd)) > RetentionTolerance)
        .Select(life => new ClosedLast(life.Id, notes[life.Id].WakeAt - life.RetentionDuration))];
}

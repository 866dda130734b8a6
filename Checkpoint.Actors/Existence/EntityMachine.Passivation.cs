using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// An entity that nobody asks leaves an <see cref="EntityNote"/> with the replicas and stops. The next run takes its openers from the note instead of a roll call.
/// An incarnation without a note has a running entity, or the waker starts one.
/// </summary>
internal sealed partial class EntityMachine
{
    /// <summary>Nanoseconds. The journal and the note may disagree by so much on the end of a retention before the note counts.</summary>
    private const long RetentionTolerance = AisTime.NanosecondsPerSecond;

    private long _usedAt = long.MinValue;

    /// <summary>The term under which this run removed the notes; 0 if it has only created.</summary>
    private long _claim;

    /// <summary>The term of the run before this one.</summary>
    private long _formerTerm;

    /// <summary>An open was answered since the last roll call. Its client may have given up, and would never close it.</summary>
    private bool _hasUnconfirmedOpeners;
    private bool _isPassivated;

    /// <summary>Lost openers are not closed before this time.</summary>
    private long _lostKeptUntil = long.MinValue;

    /// <summary>Nothing is left to do but to wait for a command or for the end of a retention.</summary>
    private bool IsAtRest =>
        _errands.IsEmpty && !_commands.AnyWaits && _inFlight.Count == 0 && _awaitedSince.Count == 0 && _answers.Count == 0 && _rollCall is null or { IsComplete: true }
        && !State.IsAbsent && State.OpenerCount <= (_options.IsResident ? 0 : EntityNote.OpenersMax)
        && !_lostAt.Keys.Any(host => State.Lives.Values.Any(life => life.HasOpenerOn(host)));

    /// <summary>Not shortly before the end of a retention: the entity would have to start again at once.</summary>
    private long PassivationTime =>
        IsAtRest && After(_options.PassivateAfter, _usedAt) is var at && State.NextRetentionEnd > After(_options.PassivateAfter, at)
            ? Math.Max(at, _heldBackUntil)
            : AisTime.End;

    private IEnumerable<Wait?> Passivate()
    {
        if (_hasUnconfirmedOpeners && State.OpenerCount > 0)
        {
            CallRoll([.. State.Lives.Values.SelectMany(life => life.Openers.Values).Select(opener => opener.Host).Distinct()]);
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

        // A note may take effect whatever the answer is, so this run decides nothing more.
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

    /// <summary>Removes the notes, before this run answers anybody. From then on the primary refuses the late note of an earlier run.</summary>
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
                    _lostAt[host] = Math.Max(note.LostAt ?? _now, _lostAt.GetValueOrDefault(host, long.MinValue));
            }
        }

        // The grace may be over by now. A client's command goes first, since it may be the opener that comes back. A ping goes last, which paces the waker.
        if (_commands.AnyClientWaits)
            _lostKeptUntil = After(_options.RetryInterval);
    }

    /// <summary>The replicas have counted the retention by monotonic clocks. The journal's time may be that of a host whose clock nobody remembers.</summary>
    private List<IEvent> RetentionsBy(Dictionary<IncarnationId, ReplicaAgentProtocol.HeldNote> notes) => [.. State.Lives.Values
        .Where(life => life is { Unlinked: false, RetentionEnd: not AisTime.End } && notes[life.Id].WakeAt is not AisTime.End and var end
            && Math.Abs(Saturating.Subtract(end, life.RetentionEnd)) > RetentionTolerance)
        .Select(life => new ClosedLast(life.Id, notes[life.Id].WakeAt - life.RetentionDuration))];
}

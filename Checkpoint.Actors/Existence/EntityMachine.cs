using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// The pure machine of one run of a name's entity: which incarnations exist, who has them open, when retention ends. It touches no clock, actor or
/// journal: the same inputs at the same times give the same effects.
/// <code>
///   Recovering --nothing in the journal--> Dormant --create: term and creation journaled as one--> Ready
///        |                                    `------ unknown replicas -----------------> Starting
///        `------ incarnations ----------------------------------------------------------^  |
///   Starting: term journaled -> agent says what lives -> every host of the view answers the roll call -> Ready
///   Ready:    a new view is compared with (agent, roll call) while the work goes on
///   Ready --nobody asks--> leaves a note with the replicas --> Ended; the next run needs no roll call
///   Dormant, Ready without incarnations --linger--> Ended
///   any --a view in which the name's home is another host, a view that it has missed, or this host leaves--> Moving: finishes the piece under way --> Ended
/// </code>
/// It does one piece of work at a time. Each is written down from its first line to its last: where it waits for the journal, the agent or other hosts it
/// yields a <see cref="Wait"/>, and goes on in the next line when that is over.
/// Each command first asks this host's agent what lives: the answer needs the lease, so an entity that a newer one has replaced answers
/// TRY_AGAIN and not from its memory. What changes the journal is fenced by the journal's unique key besides. There one
/// row of an absent name stays, which fences a late writer; after an hour the host's JournalPurge takes it out of the table.
/// </summary>
internal sealed partial class EntityMachine
{
    private const string MovingText = "the checkpoint's owner is moving";
    private const string SilentText = "replication does not respond";

    private readonly HostId _self;
    private readonly CheckpointEntityOptions _options;
    private readonly Func<IncarnationId> _newIncarnation;
    private readonly RefusedUnlinks _refused;
    private readonly CommandQueue _commands;
    private readonly AgentErrands _errands = new();
    private readonly RowHistory _memory = new();
    private readonly NameFollowers _followers = new();
    private List<EntityEffect> _effects = [];
    private IEnumerator<Wait?>? _work;
    private Wait? _wait;

    /// <summary>What the agent has answered to the last question; null when it stayed silent.</summary>
    private ReplicaAgentProtocol.IReply? _reply;
    private long _now;
    private long _wall;
    private long _lastSequence;
    private ulong _number;
    private int _rows;
    private bool _isNew = true;

    /// <summary>The journal may have rows that it did not confirm. A creation among them must be taken back.</summary>
    private bool _mayHaveWritten;

    /// <summary>The agent has told this run what lives.</summary>
    private bool _hasLooked;
    private long _absentSince = AisTime.End;
    private long _errandsAt = AisTime.End;

    /// <param name="self">The host that this run is on.</param>
    /// <param name="refused">That host's.</param>
    public EntityMachine(HostId self, CheckpointEntityOptions options, Func<IncarnationId> newIncarnation, RefusedUnlinks refused)
    {
        (_self, _options, _newIncarnation, _refused) = (self, options, newIncarnation, refused);
        _commands = new CommandQueue(options.QueuedCommandsMax, refused, (caller, reply) => _effects.Add(new EntityEffect.Reply(caller, reply)));
    }

    /// <summary>Null until the journal or a command says it.</summary>
    public CheckpointName? Name { get; private set; }

    /// <summary>That of this run's host; null where no client attaches again.</summary>
    public ReattachHold? Hold { get; init; }

    /// <summary>That of this run's host; null where there are no relays.</summary>
    public EndedPrograms? Ended { get; init; }

    /// <summary>That of this run's host; null where no host stops cleanly.</summary>
    public StoppedHosts? Stopped { get; init; }

    /// <summary>The same for relays.</summary>
    public StoppedHosts? StoppedRelays { get; init; }

    /// <summary>This run's host has yet to count the checkpoints that were lost before its start.</summary>
    public Func<bool> IsCountingLosses { get; init; } = () => false;

    /// <summary>How long programs that follow the name leave it to the operator after an unlink.</summary>
    public TimeSpan UnlinkPause { get; init; } = NameFollowers.DefaultPause;

    public long ViewNumber => _view.ViewNumber;

    public EntityPhase Phase { get; private set; } = EntityPhase.Recovering;

    public CheckpointState State { get; private set; } = CheckpointState.Absent;

    /// <summary>When an <see cref="EntityInput.Tick"/> is wanted; <see cref="AisTime.End"/>: nothing comes about by time alone.</summary>
    public long NextDue => Phase == EntityPhase.Ended ? AisTime.End
        : Math.Min(Math.Min(_errandsAt, _callAt), _work is null ? NextPlan().At : _wait?.Until ?? AisTime.End);

    /// <param name="now">Monotonic nanoseconds: what the entity counts, a host's wall clock does not move.</param>
    /// <param name="wall">Nanoseconds since 1970 UTC.</param>
    /// <exception cref="InvalidOperationException">Rows are being written: nothing but their outcome may come.</exception>
    public IReadOnlyList<EntityEffect> Step(EntityInput input, long now, long wall)
    {
        (_now, _wall, _effects) = (now, wall, []);
        if (_wait is Wait.Rows && input is not (EntityInput.Stored or EntityInput.NotStored or EntityInput.Stopped))
            throw new InvalidOperationException($"{input.GetType().Name} comes to {Name} while rows are written");
        Take(input);
        if (input is not (EntityInput.NotStored or EntityInput.Stopped))
        {
            PassTime();
            Proceed();
        }

        return _effects;
    }

    private Handled Take(EntityInput input) => input switch
    {
        EntityInput.Recovered recovered => Recover(recovered),
        EntityInput.Asked asked => TakeAsked(asked),
        EntityInput.FromAgent { Reply: var reply } when _wait is Wait.Answer answer && answer.Number == reply.Number => TakeReply(reply),
        EntityInput.FromAgent { Reply: var reply } when _errands.Take(reply) && _errands.IsEmpty => EndErrands(),
        EntityInput.FromSessions { Present: var present } => TakeFromSessions(present),
        EntityInput.InView { View: var view } => TakeInView(view),
        EntityInput.Stored => TakeStored(),
        EntityInput.NotStored failure => OnNotStored((Wait.Rows)_wait!, failure),
        EntityInput.RowsDeleted deleted when _wait is Wait.Deletion deletion && deletion.ToSequence == deleted.ToSequence =>
            TakeRowsDeleted(),
        EntityInput.Leave => Leave(),
        EntityInput.Stopped => OnStopped(),
        EntityInput.FromAgent or EntityInput.RowsDeleted => Handled.Yes, // No work waits for it.
        EntityInput.Tick => Handled.Yes, // Each step lets the time pass.
    };

    private Handled TakeAsked(EntityInput.Asked asked)
    {
        Take(asked.Command, asked.Caller);
        return Handled.Yes;
    }

    private Handled TakeReply(ReplicaAgentProtocol.IReply reply)
    {
        (_reply, _wait) = (reply, null);
        return Handled.Yes;
    }

    private Handled EndErrands()
    {
        _errandsAt = AisTime.End;
        return Handled.Yes;
    }

    private Handled TakeFromSessions(SessionRegistryProtocol.Present present)
    {
        Take(present);
        return Handled.Yes;
    }

    private Handled TakeInView(ReplicaAgentProtocol.ViewServing view)
    {
        Take(view);
        return Handled.Yes;
    }

    private Handled TakeStored()
    {
        OnStored((Wait.Rows)_wait!);
        return Handled.Yes;
    }

    private Handled TakeRowsDeleted()
    {
        _wait = null;
        return Handled.Yes;
    }

    /// <summary>
    /// Rows are deleted from the first one on, so what is left has no gap. A row before a gap is of a writer that was late by several rows: its number was free
    /// again. No run has ever acted on it. Or the journal has lost the rows of the gap: then the state begins at the next row that needs none before it, and the
    /// replicas tell the rest (<see cref="RowHistory"/>).
    /// </summary>
    private Handled Recover(EntityInput.Recovered recovered)
    {
        var count = recovered.Rows.Reverse().TakeWhile((row, fromEnd) => row.Sequence == recovered.LastSequence - fromEnd).Count();
        State = recovered.Rows.TakeLast(count).SkipWhile(row => row.Row is not (TermStarted or Kept)).Aggregate(State, (state, row) => state.Apply(row.Row));
        foreach (var (_, row) in recovered.Rows)
            _memory.Add(row);
        (_rows, _lastSequence, Name) = (recovered.Rows.Count, recovered.LastSequence, State.Name);
        (Phase, _usedAt) = (EntityPhase.Dormant, _now);
        if (!State.IsAbsent)
            _work = Start().GetEnumerator();
        return Handled.Yes;
    }

    private void Take(CheckpointCommand command, object caller)
    {
        Name ??= command.Name;
        if (!Name.Equals(command.Name))
            Refuse(AisStatus.NoResources, $"{command.Name} has the SHA-256 of another checkpoint's name");
        else if (_commands.IsCopy(command, caller))
            return;
        else if (Phase == EntityPhase.Moving || IsLeaving)
            Refuse(AisStatus.TryAgain, MovingText);
        else
            _commands.Add(command, caller);
        if (command is not CheckpointProtocol.Ping)
            _usedAt = _now;
        if (_wait is Wait.Deletion && _commands.AnyWaits)
            _wait = null;

        void Refuse(AisStatus status, string reason) =>
            _effects.Add(new EntityEffect.Reply(caller, new CheckpointProtocol.Refused(command.Number, status, reason)));
    }

    /// <summary>What was waited for long enough is over, and what nobody confirmed is told again.</summary>
    private void PassTime()
    {
        if (_wait?.Until <= _now)
            (_reply, _wait) = (null, null);
        if (_errandsAt <= _now)
            SendErrands(again: true);
        if (_callAt <= _now)
            CallMissing();
    }

    /// <summary>Goes on with the piece of work under way, and then with the next one, until there is something to wait for.</summary>
    private void Proceed()
    {
        _work ??= Begin();
        while (_wait is null && _work is { } work)
        {
            if (work.MoveNext())
            {
                _wait = work.Current;
                continue;
            }

            if (_isNew)
                _effects.Add(EntityEffect.Started.Instance);
            _isNew = false;
            SendErrands(again: false);
            _work = Begin();
        }
    }

    /// <summary>What is due by itself goes before commands: there is only so much of it.</summary>
    private IEnumerator<Wait?>? Begin()
    {
        if (Phase == EntityPhase.Moving)
        {
            Phase = EntityPhase.Ended;
            _effects.Add(EntityEffect.Stop.Instance);
        }

        if (Phase is not (EntityPhase.Dormant or EntityPhase.Ready))
            return null;
        if (NextPlan() is { Work: { } due } plan && plan.At <= _now)
            return due().GetEnumerator();
        if (_commands.Begin() is { } command)
            return Do(command).GetEnumerator();
        _absentSince = State.IsAbsent ? Math.Min(_absentSince, _now) : AisTime.End;
        return null;
    }

    private (long At, Func<IEnumerable<Wait?>>? Work) NextPlan()
    {
        var next = (At: AisTime.End, Work: (Func<IEnumerable<Wait?>>?)null);
        foreach (var plan in Plan())
            if (plan.At < next.At)
                next = plan;
        return next;
    }

    /// <summary>What time alone brings about, and when; <see cref="AisTime.End"/> is never.</summary>
    private IEnumerable<(long At, Func<IEnumerable<Wait?>> Work)> Plan()
    {
        if (Phase == EntityPhase.Ready)
            foreach (var plan in PlanOpeners())
                yield return plan;
        if (!State.IsAbsent)
            yield return (_rows > _options.JournalRowsMax && !_errands.SetsRetention ? _now : AisTime.End, Shorten);
        else if (_errands.IsEmpty && !_commands.AnyWaits && _followers.PausedUntil > _now)
            yield return (_followers.PausedUntil, () => []); // The next run would not know of the pause.
        else if (_errands.IsEmpty && !_commands.AnyWaits)
            yield return (Math.Max(After(_options.AbsentLinger, _absentSince), State.Requests.Until), End); // The rows that go take along what was done.
        if (Phase == EntityPhase.Ready)
            yield return (PassivationTime, Passivate);
        yield return (_leaveAt, LeaveWithoutNote);
    }

    /// <summary>One row takes the place of all.</summary>
    private IEnumerable<Wait?> Shorten()
    {
        Event[] rows = [State.Forget(_now).Keep(), .. _memory.Forget(_errands.Deletions.Take(_options.JournalRowsMax / 2))];
        yield return Record(rows, AisStatus.TryAgain);
        _effects.Add(new EntityEffect.DeleteRows(_lastSequence - rows.Length));
        _rows = rows.Length;
    }

    /// <summary>Nothing exists, and nobody has asked for a while. Who asks before the rows have gone is served as ever; later commands start another run.</summary>
    private IEnumerable<Wait?> End()
    {
        if (!_hasLooked && _memory.AnyDeleted && Name is not null)
        {
            // The last run may have ended before its deletions reached the replicas. Without the rows they would count as never deleted.
            _absentSince = _now;
            yield return AskWhatLives();
            if (Live() is not { } live)
                yield break;
            if (live.Incarnations.Count > 0)
            {
                foreach (var wait in Start())
                    yield return wait;
                yield break;
            }
        }

        if (ActiveNames.Checkpoint.Equals(Name))
            _rows = 0; // They stay: the next life's fencing numbers begin above those of the last.
        if (_rows > 0)
        {
            _memory.Forget([]);
            (Phase, _rows) = (EntityPhase.Dormant, 0); // The rows that go hold the name and the term: whatever comes now needs them anew.
            (_rollCall, _callAt) = (null, AisTime.End);
            Ledger.ForgetLostHosts();
            _effects.Add(new EntityEffect.DeleteRows(_lastSequence));
            yield return new Wait.Deletion(_lastSequence);
        }

        if (!_commands.AnyWaits)
            Phase = EntityPhase.Moving;
    }

    /// <summary>
    /// Another run may have begun at the new home. What this one is at goes on, fenced by the journal.
    /// </summary>
    private void Move()
    {
        if (Phase == EntityPhase.Starting)
            (_work, _wait) = (null, null); // Nobody waits for a start.
        if (_wait is Wait.Deletion)
            _wait = null; // The journal does it without this run, and may take its time.
        Phase = EntityPhase.Moving;
        _commands.RefuseWaiting(MovingText);
    }

    private Handled OnStopped()
    {
        AnswerUnknown("the checkpoint's owner stopped during the call");
        _commands.RefuseWaiting(MovingText);
        // Rows of an absent name, too: only its entity takes them away.
        if (Name is not null && !_isPassivated && (_rows > 0 || !_errands.IsEmpty || _mayHaveWritten))
            _effects.Add(new EntityEffect.Wake(Name));
        Phase = EntityPhase.Ended;
        return Handled.Yes;
    }

    private long After(TimeSpan time) => After(time, _now);

    private static long After(TimeSpan time, long start) => Saturating.Add(start, AisTime.FromTimeSpan(time));
}

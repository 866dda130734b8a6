using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Existence;

/// <summary>What a piece of work waits for: rows in the journal, answers of the agent, other hosts.</summary>
internal sealed partial class EntityMachine
{
    /// <summary>
    /// Nanoseconds. A change of view on a stalled SQLite journal takes some 3 s; a caller with more time left is told TRY_AGAIN and
    /// comes again.
    /// </summary>
    private const long AgentCallMax = 10 * AisTime.NanosecondsPerSecond;

    /// <summary>All of it is in the journal and applied when the work goes on. Without rows there is nothing to wait for.</summary>
    /// <param name="ifLost">
    /// What the caller is told when the journal does not confirm: TRY_AGAIN where the caller's wish is then not fulfilled whatever
    /// the journal has, else TIMEOUT.
    /// </param>
    /// <param name="ifRefused">
    /// The same when it is sure that the journal has nothing: <paramref name="ifLost"/>, but TRY_AGAIN where nothing else was done before.
    /// </param>
    private Wait.Rows? Record(IReadOnlyList<Event> rows, AisStatus ifLost, AisStatus? ifRefused = null)
    {
        if (rows.Count == 0)
            return null;
        _effects.Add(new EntityEffect.Persist(rows));
        return new Wait.Rows(rows, ifLost, ifRefused ?? ifLost);
    }

    private void OnStored(Wait.Rows stored)
    {
        foreach (var row in stored.Events)
        {
            State = State.Apply(row);
            _memory.Add(row);
            OnStored(row);
        }

        _rows += stored.Events.Count;
        _lastSequence += stored.Events.Count;
        _wait = null;
    }

    private Handled OnStored(Event row) => row switch
    {
        Deleted { Reason: DeletionReason.Lost } lost => TakeLost(lost),
        Deleted deleted => TakeDeleted(deleted),
        Unlinked unlinked => TakeUnlinked(unlinked),
        TermStarted or Created or RetentionSet or OpenedFirst or ClosedLast or ActiveNamed or Kept => Handled.Yes,
    };

    private Handled TakeLost(Deleted lost)
    {
        _errands.Forget(lost.Incarnation);
        Ledger.OnDeleted(lost.Incarnation);
        return Handled.Yes;
    }

    private Handled TakeDeleted(Deleted deleted)
    {
        _errands.Delete(deleted.Incarnation);
        Ledger.OnDeleted(deleted.Incarnation);
        return Handled.Yes;
    }

    private Handled TakeUnlinked(Unlinked unlinked)
    {
        _errands.MarkUnlinked(unlinked.Incarnation);
        return Handled.Yes;
    }

    private Handled OnNotStored(Wait.Rows rows, EntityInput.NotStored failure)
    {
        _mayHaveWritten = !failure.IsUnwritten;
        if (failure is { IsUnwritten: true, IsFull: true } && _commands.Current is CheckpointProtocol.Open && rows.Events[^1] is Created)
            Refuse(AisStatus.NoResources, failure.Reason, RefusalCause.MemoryFull);
        else if ((failure.IsUnwritten ? rows.IfRefused : rows.IfLost) == AisStatus.TryAgain)
            Refuse(AisStatus.TryAgain, failure.Reason);
        else
            AnswerUnknown(failure.Reason);
        return Handled.Yes;
    }

    /// <summary>Whoever asks again hears it from the next run, which knows by the journal whether it was done; only others are told TIMEOUT.</summary>
    private void AnswerUnknown(string reason)
    {
        if (_commands.Current is { IsRepeated: true })
            _commands.Drop();
        else
            Refuse(AisStatus.Timeout, reason);
    }

    /// <summary>One question to the agent at a time; <see cref="_reply"/> is its answer.</summary>
    private Wait.Answer Ask(Func<ulong, ReplicaAgentProtocol.AgentCommand> command, long until)
    {
        _effects.Add(new EntityEffect.ToAgent(command(++_number)));
        return new Wait.Answer(_number, until);
    }

    /// <summary>With the deadline of the command under way, but not without end: others wait behind it.</summary>
    private Wait.Answer Ask(long deadline, IncarnationId incarnation, ControlBody control)
    {
        var until = AgentDeadline(deadline);
        return Ask(n => new ReplicaAgentProtocol.Control(n, incarnation, control, until), After(_options.AgentPatience, until));
    }

    private long AgentDeadline(long deadline) => _now + Math.Clamp(deadline - _now, 0, AgentCallMax);

    /// <summary>What came of the last control.</summary>
    private (AisStatus Status, string Reason) Outcome() =>
        _reply is { } reply ? (reply.Status, reply.Reason ?? reply.Status.ToString()) : (AisStatus.Timeout, SilentText);

    private void SendErrands(bool again)
    {
        if (!_errands.IsEmpty)
            foreach (var command in _errands.Due(State, again, After(_options.AgentPatience), () => ++_number))
                _effects.Add(new EntityEffect.ToAgent(command));
        _errandsAt = _errands.IsEmpty ? AisTime.End
            : again || _errandsAt == AisTime.End ? After(_options.AgentPatience + _options.RetryInterval)
            : _errandsAt;
    }

    /// <param name="Until">From then on nobody waits any longer; <see cref="AisTime.End"/> is never.</param>
    private abstract record Wait(long Until)
    {
        public sealed record Rows(IReadOnlyList<Event> Events, AisStatus IfLost, AisStatus IfRefused) : Wait(AisTime.End);

        /// <summary>Of the agent.</summary>
        public sealed record Answer(ulong Number, long Until) : Wait(Until);

        /// <summary>Or until somebody asks for something, or the entity moves.</summary>
        public sealed record Deletion(long ToSequence) : Wait(AisTime.End);

        /// <summary>Or until every host of the view has answered.</summary>
        public sealed record Openers(long Until) : Wait(Until);

        public sealed record Pause(long Until) : Wait(Until);
    }
}

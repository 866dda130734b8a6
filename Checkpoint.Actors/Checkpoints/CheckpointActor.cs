using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// Owns one checkpoint name; never on the path of a read or write. This is the thin half: <see cref="EntityMachine"/> decides, the actor carries out. While
/// rows are written Akka.Persistence holds back everything else.
/// </summary>
public sealed class CheckpointActor : UntypedPersistentActor
{
    /// <summary>Timers take at most 49 days.</summary>
    private const long TimerMax = 24 * 3600 * AisTime.NanosecondsPerSecond;

    private readonly NodeServices _node;
    private readonly Func<HostId, ICanTell> _registryOf;
    private readonly string _entityId;
    private readonly IActorRef _waker;
    private readonly IActorRef _admission;
    private readonly EntityMachine _machine;
    private readonly ITimer _timer;
    private readonly List<(long Sequence, Event Row)> _recovered = [];
    private long _armedFor = AisTime.End;

    /// <param name="registryOf">Where a host's session registry is.</param>
    /// <param name="waker">Is told when an entity with rows in the journal stops, so that one starts wherever it belongs now.</param>
    /// <param name="admission">Is told when this run begins and ends.</param>
    public CheckpointActor(
        string entityId,
        NodeServices node,
        CheckpointEntityOptions options,
        Func<HostId, ICanTell> registryOf,
        Func<IncarnationId> newIncarnation,
        IActorRef waker,
        IActorRef admission)
    {
        PersistenceId = CheckpointEntityId.PersistenceIdOf(entityId);
        (_entityId, _node, _registryOf, _waker, _admission) = (entityId, node, registryOf, waker, admission);
        _machine = new EntityMachine(node.Self, options, newIncarnation, node.RefusedUnlinks)
        {
            Hold = node.ReattachHold,
            Ended = node.EndedPrograms,
            Stopped = node.StoppedHosts,
            StoppedRelays = node.StoppedRelays,
            IsCountingLosses = node.IsCountingLosses,
        };
        var self = Self;
        _timer = node.Clock.CreateTimer(_ => self.Tell(EntityInput.Tick.Instance, ActorRefs.NoSender), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public override string PersistenceId { get; }

    /// <summary>No snapshots: recovery is a handful of rows, and a <see cref="Kept"/> row is what a snapshot would be.</summary>
    public override Recovery Recovery => new(SnapshotSelectionCriteria.None);

    public static Props Props(
        string entityId,
        NodeServices node,
        CheckpointEntityOptions options,
        Func<HostId, ICanTell> registryOf,
        Func<IncarnationId> newIncarnation,
        IActorRef waker,
        IActorRef admission) =>
        Akka.Actor.Props.Create<CheckpointActor>(entityId, node, options, registryOf, newIncarnation, waker, admission).WithDispatcher(CheckpointEntities.Dispatcher);

    protected override void PreStart() => _admission.Tell(new EntityAdmission.Running(_entityId));

    protected override void OnRecover(object message)
    {
        if (message is Event row)
            _recovered.Add((LastSequenceNr, row));
        else if (message is RecoveryCompleted)
            OnRecovered();
        else
            Unhandled(message);
    }

    protected override void OnCommand(object message)
    {
        if (message is EntityInput.Tick)
            _armedFor = AisTime.End;
        if (message is DeleteMessagesFailure failure)
            Log.Warning("{0}: journal rows up to {1} could not be deleted: {2}", _machine.Name, failure.ToSequenceNr, failure.Cause.Message);
        if (InputOf(message) is { } input)
            Step(input);
        else
            Unhandled(message);
    }

    protected override void PostStop()
    {
        _admission.Tell(new EntityAdmission.Stopped(_entityId));
        Step(EntityInput.Stopped.Instance);
        _timer.Dispose();
        base.PostStop();
    }

    /// <summary>The actor stops after this. The next run recovers what the journal really has.</summary>
    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        // No error: when an entity moves, two runs may write at a time, and the journal takes one's row.
        Log.Warning("{0}: the journal did not confirm {1}, the next run reads what it has: {2}", _machine.Name, @event.GetType().Name, cause.Message);
        _node.Counters.JournalFailure = cause.Message;
        var reason = $"the journal did not confirm {@event.GetType().Name}: {cause.Message}";
        var isFull = cause.GetBaseException() is CheckpointException { Status: AisStatus.NoResources };
        Step(new EntityInput.NotStored(_node.ProvesUnwritten(cause), reason, isFull));
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
    {
        _node.Counters.JournalFailure = reason.Message;
        base.OnRecoveryFailure(reason, message);
    }

    /// <summary>Not written, and the actor would go on as if it had been: start anew from the journal.</summary>
    protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
    {
        Step(new EntityInput.NotStored(IsUnwritten: true, $"the journal refused {@event.GetType().Name}: {cause.Message}"));
        base.OnPersistRejected(cause, @event, sequenceNr);
        throw new InvalidOperationException($"the journal refused {@event.GetType().Name} of {PersistenceId}", cause);
    }

    private void OnRecovered()
    {
        Step(new EntityInput.Recovered(_recovered, LastSequenceNr));
        _recovered.Clear();
    }

    private EntityInput? InputOf(object message) => message switch
    {
        CheckpointCommand command => new EntityInput.Asked(command, Sender),
        ReplicaAgentProtocol.IReply reply => new EntityInput.FromAgent(reply),
        SessionRegistryProtocol.Present present => new EntityInput.FromSessions(present),
        ReplicaAgentProtocol.ViewServing view => new EntityInput.InView(view),
        EntityInput.Tick tick => tick,
        DeleteMessagesSuccess deleted => new EntityInput.RowsDeleted(deleted.ToSequenceNr),
        DeleteMessagesFailure failure => new EntityInput.RowsDeleted(failure.ToSequenceNr),
        StopWhenIdle => EntityInput.Leave.Instance,
        _ => null,
    };

    private void Step(EntityInput input)
    {
        foreach (var effect in _machine.Step(input, _node.Clock.GetTimestamp(), AisTime.Now(_node.Clock)))
            CarryOut(effect);
        Arm();
    }

    private Handled CarryOut(EntityEffect effect) => effect switch
    {
        EntityEffect.Reply reply => DoReply(reply),
        EntityEffect.ToAgent ask => DoToAgent(ask),
        EntityEffect.CallRoll call => DoCallRoll(call),
        EntityEffect.Persist persist => Persist(persist.Rows),
        EntityEffect.DeleteRows delete => DoDeleteRows(delete),
        EntityEffect.ActiveRestored restored => DoActiveRestored(restored),
        EntityEffect.Started => DoStarted(),
        EntityEffect.Stop => DoStop(),
        EntityEffect.Wake wake => DoWake(wake),
    };

    private Handled DoReply(EntityEffect.Reply reply)
    {
        ((IActorRef)reply.Caller).Tell(reply.Message);
        return Handled.Yes;
    }

    private Handled DoToAgent(EntityEffect.ToAgent ask)
    {
        _node.Agent.Tell(ask.Command);
        return Handled.Yes;
    }

    private Handled DoCallRoll(EntityEffect.CallRoll call)
    {
        _registryOf(call.Host).Tell(call.Call, Self);
        return Handled.Yes;
    }

    private Handled DoDeleteRows(EntityEffect.DeleteRows delete)
    {
        DeleteMessages(delete.ToSequence);
        return Handled.Yes;
    }

    private Handled DoActiveRestored(EntityEffect.ActiveRestored restored)
    {
        LogRestored(restored);
        return Handled.Yes;
    }

    private Handled DoStarted()
    {
        _admission.Tell(new EntityAdmission.Started(_entityId));
        return Handled.Yes;
    }

    private Handled DoStop()
    {
        Context.Stop(Self);
        return Handled.Yes;
    }

    private Handled DoWake(EntityEffect.Wake wake)
    {
        _waker.Tell(new CheckpointWaker.Wake(wake.Name));
        return Handled.Yes;
    }

    private Handled Persist(IReadOnlyList<Event> rows)
    {
        var (left, began) = (rows.Count, _node.Clock.GetTimestamp());
        PersistAll(rows, _ =>
        {
            if (--left > 0)
                return;
            _node.Counters.JournalWrites.Record(_node.Clock.GetTimestamp() - began);
            _node.Counters.JournalFailure = null;
            var before = _machine.State;
            Step(EntityInput.Stored.Instance);
            foreach (var row in rows)
                LogStored(row, before);
        });
        return Handled.Yes;
    }

    private void LogStored(Event row, CheckpointState before)
    {
        const string Text = "{0} view {1} term {2}: {3}";

        const string DeletedAgain = "it was restored from a store, but the journal says that it was deleted, so it is deleted again. "
            + "To bring it back, import the file kept-*.export in the store's directory, or one of 'checkpoint export --store COPY'";
        if (row is Deleted { Reason: DeletionReason.Unknown } && _machine.WasRestored)
            Log.Warning(Text, _machine.Name, _machine.ViewNumber, _machine.State.Term, DeletedAgain);
        else if (row is Deleted { Reason: DeletionReason.Lost } absent && WasNeverCreated(before.Lives.GetValueOrDefault(absent.Incarnation)))
            Log.Info(Text, _machine.Name, _machine.ViewNumber, _machine.State.Term, $"{absent.Incarnation} was never created: its open failed");
        else if (row is Deleted { Reason: DeletionReason.Lost } lost && !ServiceCheckpoints.TreatmentOf(_machine.Name!).IsDisposable)
            Log.Warning(Text, _machine.Name, _machine.ViewNumber, _machine.State.Term, $"{lost.Incarnation} was lost: no running host has a replica");
        else if (ForOperators(row) is { } news)
            Log.Info(Text, _machine.Name, _machine.ViewNumber, _machine.State.Term, news);
        else
            Log.Debug(Text, _machine.Name, _machine.ViewNumber, _machine.State.Term, row);
    }

    private void LogRestored(EntityEffect.ActiveRestored restored) => Log.Info(
        "{0} view {1} term {2}: the active replica of {3} has returned {4}",
        _machine.Name,
        _machine.ViewNumber,
        _machine.State.Term,
        restored.Incarnation,
        restored.Host == HostId.Remote
            ? "to its remote programs after a restore. If the hosts were killed, the writes that they had not saved are lost"
            : $"to {restored.Host} after a restart. If that host was killed or evicted, its last asynchronous writes can be lost");

    /// <summary>This host would have a replica of anything that was created while it was ready.</summary>
    private bool WasNeverCreated(CheckpointLife? life) =>
        life?.CreationTime > _node.Counters.ReadySince && life.ClosedAt is null && !life.Attributes.Flags.IsCollocated();

    /// <returns>Null for what no operator looks for: opens and closes come by the thousand.</returns>
    private static string? ForOperators(Event row) => row switch
    {
        Created created => $"created as {created.Incarnation}, {created.Attributes.Flags}",
        Unlinked unlinked => $"{unlinked.Incarnation} is unlinked",
        Deleted deleted => $"{deleted.Incarnation} is deleted: {deleted.Reason}",
        ActiveNamed named => $"the active replica of {named.Incarnation} is on {named.Host}",
        _ => null,
    };

    /// <summary>One timer, for what the machine wants first. Each step sets it anew: that costs less than a wake-up for nothing.</summary>
    private void Arm()
    {
        var due = _machine.NextDue;
        if (due == _armedFor)
            return;
        _armedFor = due;
        if (due == AisTime.End)
        {
            _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            return;
        }

        var left = Math.Clamp(_armedFor - _node.Clock.GetTimestamp(), 0, TimerMax);
        _timer.Change(TimeSpan.FromMilliseconds(Math.Ceiling(left / (double)AisTime.NanosecondsPerMillisecond)), Timeout.InfiniteTimeSpan);
    }

    /// <summary>Tells an entity to finish what it is at and to stop; everything still queued gets TRY_AGAIN.</summary>
    public sealed record StopWhenIdle
    {
        public static readonly StopWhenIdle Instance = new();
    }
}

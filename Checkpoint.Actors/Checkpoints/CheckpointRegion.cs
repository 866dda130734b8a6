using Akka.Actor;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// <c>/user/checkpoint-region</c>, one a host: parent of the entities that are at home here (<see cref="CheckpointHome"/>), each started by the first command for it.
/// The <see cref="CheckpointCaller"/> of any host sends here what its own view says. Two hosts may know different views for a moment, so a command that is
/// not at home here is refused and never passed on: its caller asks again some milliseconds later. An entity notices by itself that it has moved.
/// </summary>
internal sealed class CheckpointRegion : ReceiveActor
{
    /// <summary>
    /// Entities at their first command. Each takes some 14 KB and rows in the journal, so ten thousand at once would be late with every answer, and
    /// could take the host's memory before anybody sees it. Who is refused is asked again by its caller.
    /// </summary>
    internal const int StartsMax = 256;

    private readonly HostId _self;
    private readonly MemoryWatch _memory;
    private readonly Func<string, Props> _entity;
    private readonly HashSet<IActorRef> _starting = [];
    private IReadOnlyList<HostId> _hosts = [];
    private IActorRef? _leaver;

    /// <param name="entity">What an entity is started with, by its id.</param>
    public CheckpointRegion(HostId self, MemoryWatch memory, Func<string, Props> entity)
    {
        (_self, _memory, _entity) = (self, memory, entity);
        Receive<CheckpointProtocol.ICommand>(OnCommand);
        Receive<ReplicaAgentProtocol.ViewServing>(OnView);
        Receive<Started>(_ => OnStarted());
        Receive<LeaveNow>(_ => OnLeave());
        Receive<Terminated>(OnTerminated);
    }

    public static Props Props(HostId self, MemoryWatch memory, Func<string, Props> entity) =>
        Akka.Actor.Props.Create(() => new CheckpointRegion(self, memory, entity)).WithDispatcher(CheckpointEntities.Dispatcher);

    /// <summary>Not started again: a history that it cannot read would fail it without end. The next command does it, or the waker, and each is answered.</summary>
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    private void OnCommand(CheckpointProtocol.ICommand command)
    {
        var id = CheckpointEntityId.Of(command.Name);
        var entity = Context.Child(id);
        if (CheckpointHome.Of(command.Name, _hosts) is not { } home || home != _self)
            Refuse(AisStatus.TryAgain, "the checkpoint's owner is moving");
        else if (command is CheckpointProtocol.Open { Reattach: null } && _memory.IsNearlyOver)
            Refuse(AisStatus.NoMemory, $"{_self} has no memory for more openers");
        else if (!entity.IsNobody())
            entity.Forward(command);
        else if (_starting.Count < StartsMax)
            Start(id).Forward(command);
        else
            Refuse(AisStatus.TryAgain, $"{StartsMax} checkpoints are starting here already");

        void Refuse(AisStatus status, string reason) => Sender.Tell(new CheckpointProtocol.Refused(command.Number, status, reason));
    }

    private IActorRef Start(string id)
    {
        var entity = Context.Watch(Context.ActorOf(_entity(id), id));
        _starting.Add(entity);
        return entity;
    }

    private void OnStarted()
    {
        if (_starting.Remove(Sender) && _leaver is null)
            Context.Unwatch(Sender);
    }

    private void OnTerminated(Terminated terminated)
    {
        _starting.Remove(terminated.ActorRef);
        TellWhenEmpty();
    }

    private void OnView(ReplicaAgentProtocol.ViewServing view)
    {
        _hosts = view.Hosts;
        EntityThreads.StepAside(); // There may be tens of thousands.
        foreach (var entity in Context.GetChildren())
            entity.Tell(view);
    }

    private void OnLeave()
    {
        _leaver = Sender;
        EntityThreads.StepAside();
        foreach (var entity in Context.GetChildren())
            Context.Watch(entity).Tell(CheckpointActor.StopWhenIdle.Instance);
        TellWhenEmpty();
    }

    private void TellWhenEmpty()
    {
        if (!Context.GetChildren().Any())
            _leaver?.Tell(Left.Instance);
    }

    /// <summary>An entity has done what it was started for.</summary>
    internal sealed record Started : INoSerializationVerificationNeeded
    {
        public static readonly Started Instance = new();
    }

    /// <summary>The host leaves gracefully: its entities finish what they are at and stop. Answered by <see cref="Left"/> when none is left.</summary>
    internal sealed record LeaveNow : INoSerializationVerificationNeeded
    {
        public static readonly LeaveNow Instance = new();
    }

    internal sealed record Left : INoSerializationVerificationNeeded
    {
        public static readonly Left Instance = new();
    }
}

using Akka.Actor;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// The life of one checkpoint, from its creation to its deletion, before the host joins: a real entity with the real journal, and this actor for agent and
/// sessions. The first entity of a process takes tenths of a second, on a busy machine more than one. A host that joins is at once the home of its part of the
/// names, and whoever opened one of them would wait for that.
/// <code>
///   create --> unlink --> close --> deletion --> stopped
///      `---------`----------`-- refused, or the journal fails --^
/// </code>
/// </summary>
internal sealed class EntityRehearsal : ReceiveActor
{
    public static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 1, 0, 1, 1, 0);

    private readonly HashSet<IncarnationId> _lives = [];
    private readonly CheckpointName _name;
    private readonly CheckpointProtocol.Opener _opener;
    private readonly Func<IActorRef, Props> _entity;
    private readonly TaskCompletionSource _over;
    private IActorRef _run = ActorRefs.Nobody;
    private IncarnationId _incarnation;

    /// <param name="entity">What it is started with, by its agent.</param>
    /// <param name="over">Ends with the entity, also when the journal has refused it something.</param>
    public EntityRehearsal(HostId self, CheckpointName name, Func<IActorRef, Props> entity, TaskCompletionSource over)
    {
        (_name, _entity, _over) = (name, entity, over);
        _opener = new CheckpointProtocol.Opener(self, default, 1, OpenFlags.Create | OpenFlags.Write);

        Receive<ReplicaAgentProtocol.GetLive>(ask => Sender.Tell(new ReplicaAgentProtocol.Live(ask.Number, AisStatus.Ok, null, 1, [self], [.. _lives])));
        Receive<ReplicaAgentProtocol.AgentCommand>(OnAgentCommand);
        Receive<SessionRegistryProtocol.RollCall>(call => Sender.Tell(new SessionRegistryProtocol.Present(call.Name, call.Term, call.Number, self, 1, [])));
        Receive<CheckpointProtocol.IReply>(OnReply);
        Receive<Terminated>(_ => Context.Stop(Self));
    }

    public static Props Props(HostId self, CheckpointName name, Func<IActorRef, Props> entity, TaskCompletionSource over) =>
        Akka.Actor.Props.Create(() => new EntityRehearsal(self, name, entity, over));

    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(_ => Directive.Stop);

    protected override void PreStart()
    {
        _run = Context.Watch(Context.ActorOf(_entity(Self)));
        _run.Tell(new CheckpointProtocol.Open(_name, 1, AisTime.End, _opener, Attributes, CompareRetention: false, Reattach: null));
    }

    protected override void PostStop() => _over.TrySetResult();

    private void OnAgentCommand(ReplicaAgentProtocol.AgentCommand command)
    {
        var control = command as ReplicaAgentProtocol.Control;
        if (control?.Body is ControlBody.Create)
            _lives.Add(control.Incarnation);
        else if (control?.Body is ControlBody.Delete)
            _lives.Remove(control.Incarnation);
        Sender.Tell(ReplicaAgentProtocol.Done.Ok(command.Number));
        if (control?.Body is ControlBody.Delete)
            _run.Tell(CheckpointActor.StopWhenIdle.Instance);
    }

    private void OnReply(CheckpointProtocol.IReply reply)
    {
        switch (reply)
        {
            case CheckpointProtocol.Opened opened:
                _incarnation = opened.Incarnation;
                _run.Tell(new CheckpointProtocol.Unlink(_name, 2, AisTime.End));
                break;
            case CheckpointProtocol.Done { Number: 2 }:
                _run.Tell(new CheckpointProtocol.Close(_name, 3, AisTime.End, _incarnation, _opener));
                break;
            case CheckpointProtocol.Refused:
                _run.Tell(CheckpointActor.StopWhenIdle.Instance);
                break;
        }
    }
}

using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>A change of existence. All are idempotent: it is sent and ordered again until it is known to be done, or its deadline is over.</summary>
internal sealed class ControlRequest(MachineContext context, Controls controls, ReplicaAgentProtocol.Control command, object? caller)
    : HostRequest(context, command.Deadline, caller)
{
    private bool _wasTried;

    public override IncarnationId Incarnation => command.Incarnation;

    public ControlBody Body => command.Body;

    /// <inheritdoc cref="ReplicaAgentProtocol.Control.RestoresActiveIn"/>
    public long? RestoresActiveIn => command.RestoresActiveIn;

    /// <summary>The hand-over that it waits for: every host has to know of it.</summary>
    public long? HandOver { get; set; }

    /// <summary>False for one that the machine has made itself.</summary>
    public bool NeedsAnswer { get; init; } = true;

    public override long HeldUntil => Deadline;

    public override bool MayTakeEffect => _wasTried;

    public override void Go() => controls.Go(this);

    public override HostMessage Message() => new HostMessage.Control(Context.View, Incarnation, Id, Remaining.Of(Deadline, Context.Now), command.Body);

    public override void Enter(RequestStage stage)
    {
        base.Enter(stage);
        _wasTried |= stage is RequestStage.Taken or RequestStage.Sent;
    }

    protected override void Tell(ContentResult result, bool wasMoved)
    {
        if (IsRemote)
        {
            Context.Send(Peer!, new HostMessage.ControlAnswer(Context.View, Id, wasMoved, result.Status, result.Reason)
            {
                Cause = result.Cause,
                StatesCause = result.Status != AisStatus.Ok && Context.StatesCauses,
            });
        }
        else if (NeedsAnswer)
        {
            Context.Reply(Caller!, new ReplicaAgentProtocol.Done(command.Number, result.Status, result.Reason) { Cause = result.Cause });
        }
    }
}

using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Testing;

/// <summary>
/// The machine of a name's entity. Its journal takes every row at once and keeps none, since nothing outlives the process. What is asked of it is done when the call returns.
/// </summary>
internal sealed class FakeEntity : IAsker
{
    private readonly FakeHost _host;
    private readonly OpenerDirectory _openers;
    private readonly EntityMachine _machine;
    private readonly Queue<EntityInput> _inputs = new();
    private CheckpointProtocol.IReply? _reply;
    private bool _isStepping;
    private bool _hasStopped;

    public FakeEntity(FakeHost host, CheckpointEntityOptions options, OpenerDirectory openers)
    {
        (_host, _openers) = (host, openers);
        var resident = options with { PassivateAfter = TimeSpan.MaxValue }; // There would be no rows to start from again.
        _machine = new EntityMachine(FakeHost.Self, resident, () => new IncarnationId(Guid.NewGuid()), new RefusedUnlinks())
        {
            UnlinkPause = TimeSpan.Zero, // No import follows here, and the test's clock may stand still.
        };
        Step(new EntityInput.Recovered([], 0));
    }

    public CheckpointProtocol.IReply Execute(CheckpointCommand command)
    {
        _reply = null;
        Step(new EntityInput.Asked(command, this));
        return _reply ?? throw new InvalidOperationException($"the entity of {command.Name} did not answer a {command.GetType().Name} at once");
    }

    /// <returns>True when it has nothing to do any more.</returns>
    public bool Look()
    {
        for (long? done = null; !_hasStopped && _machine.NextDue is var due && due <= _host.Now && due != done; done = due)
            Step(EntityInput.Tick.Instance);
        return _hasStopped;
    }

    public void Answered(ReplicaAgentProtocol.IReply reply) => Step(new EntityInput.FromAgent(reply));

    public void Updated(ReplicaAgentProtocol.Update update)
    {
    }

    public void Gone(ReplicaAgentProtocol.Gone gone)
    {
    }

    private void Step(EntityInput input)
    {
        _inputs.Enqueue(input);
        if (_isStepping)
            return;
        _isStepping = true;
        try
        {
            while (_inputs.TryDequeue(out var next))
                Take(next);
        }
        finally
        {
            _isStepping = false;
        }
    }

    /// <summary>Rows are in the journal before anything else comes.</summary>
    private void Take(EntityInput? input)
    {
        while (input is not null && !_hasStopped)
        {
            var effects = _machine.Step(input, _host.Now, _host.Wall);
            input = effects.Any(effect => effect is EntityEffect.Persist) ? EntityInput.Stored.Instance : null;
            foreach (var effect in effects)
                CarryOut(effect);
        }
    }

    private Handled CarryOut(EntityEffect effect) => effect switch
    {
        EntityEffect.Reply reply => DoReply(reply),
        EntityEffect.ToAgent ask => DoToAgent(ask),
        EntityEffect.CallRoll { Call: var call } => DoCallRoll(call),
        EntityEffect.DeleteRows deleted => DoDeleteRows(deleted),
        EntityEffect.Stop => DoStop(),
        // The step itself answers a write of rows, and the fake has no log and no waker.
        EntityEffect.Persist or EntityEffect.ActiveRestored or EntityEffect.Started or EntityEffect.Wake => Handled.Yes,
    };

    private Handled DoReply(EntityEffect.Reply reply)
    {
        _reply = reply.Message;
        return Handled.Yes;
    }

    private Handled DoToAgent(EntityEffect.ToAgent ask)
    {
        _host.Ask(ask.Command, this);
        return Handled.Yes;
    }

    private Handled DoCallRoll(SessionRegistryProtocol.RollCall call)
    {
        _inputs.Enqueue(new EntityInput.FromSessions(new SessionRegistryProtocol.Present(
            call.Name, call.Term, call.Number, FakeHost.Self, _host.Status().ViewNumber, _openers.Of(call.Name))));
        return Handled.Yes;
    }

    private Handled DoDeleteRows(EntityEffect.DeleteRows deleted)
    {
        _inputs.Enqueue(new EntityInput.RowsDeleted(deleted.ToSequence));
        return Handled.Yes;
    }

    private Handled DoStop()
    {
        _hasStopped = true;
        return Handled.Yes;
    }
}

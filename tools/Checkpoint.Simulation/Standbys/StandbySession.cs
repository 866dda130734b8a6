using Checkpoint.Actors;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation.Standbys;

/// <summary>A host's <see cref="SessionState"/> and the connection to one standby. It stands in for the actor and for the entity.</summary>
internal sealed class StandbySession
{
    private const long TickInterval = 20 * Millisecond;

    private readonly SimWorld _world;
    private readonly SimHost _host;
    private readonly ISessionClient _standby;
    private readonly SessionState _state;
    private long _arrivalAt;
    private bool _isBroken;

    public StandbySession(SimWorld world, SimHost host, ISessionClient standby)
    {
        (_world, _host, _standby) = (world, host, standby);
        var limits = SessionOptions.Defaults with { ChangeEventsMax = world.Random.Pick([1, 4, 1024]) };
        var budgets = new TransitBudgets(limits.NodeInFlightBytesMax, host.Clock);
        var room = new SessionRoom(budgets, new(() => (0, 1), () => { }), limits, _ => { });
        _state = new(world.Random.Session(isRelayed: false), host.Id, ProfileRules.For(Profile.Strict, AisVersion.B22)!, limits, room);
        world.At(TickInterval, Tick);
    }

    /// <summary>Nothing arrives in either direction for so long, as when the program is stopped.</summary>
    public void Stall(long time) => _arrivalAt = Math.Max(_arrivalAt, _world.Time + time);

    /// <summary>What is on its way is lost.</summary>
    public void Break()
    {
        if (_isBroken)
            return;
        _isBroken = true;
        _world.Step(_host, new MachineInput.Forget(this));
        _standby.OnLost();
    }

    public void ToHost(IMessage message) => Transmit(() => Later((now, effects) => _state.Receive(message, now, effects)));

    public void OnOutput(object message) => Later((now, effects) =>
    {
        switch (message)
        {
            case ReplicaAgentProtocol.IReply reply:
                _state.Receive(reply, now, effects);
                break;
            case ReplicaAgentProtocol.Update update:
                _state.Receive(update, effects);
                break;
            default:
                _state.Receive((ReplicaAgentProtocol.Gone)message, effects);
                break;
        }
    });

    private void Tick()
    {
        if (!_host.IsAlive || _host.IsLeftOut)
            Break();
        if (_isBroken)
            return;
        Later(_state.Tick);
        _world.At(TickInterval, Tick);
    }

    private void Transmit(Action arrive)
    {
        _arrivalAt = Math.Max(_arrivalAt + 1, _world.Time + _world.Random.Between(50_000, Millisecond));
        _world.At(_arrivalAt - _world.Time, () =>
        {
            if (!_isBroken)
                arrive();
        });
    }

    /// <summary>As a message in the actor's mailbox.</summary>
    private void Later(Action<SessionNow, List<SessionEffect>> step) => _world.At(0, () => _world.Do(_host, () =>
    {
        if (_isBroken)
            return;
        List<SessionEffect> effects = [];
        step(new(_host.ClockAt(_world.Time)), effects);
        _state.Verify();
        effects.ForEach(Perform);
    }));

    private void Perform(SessionEffect effect)
    {
        switch (effect)
        {
            case SessionEffect.ToClient send:
                Transmit(() => _standby.OnMessage(send.Message));
                break;
            case SessionEffect.ToAgent ask:
                _world.Step(_host, new MachineInput.Local(ask.Command, this));
                break;
            case SessionEffect.ToEntity { Command: CheckpointProtocol.Open open }:
                var state = _standby.Opens;
                var opened = new CheckpointProtocol.Opened(open.Number, state.Incarnation, state.Attributes);
                Later((now, effects) => _state.Receive(opened, now, effects));
                break;
        }
    }
}

using Checkpoint.Actors;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>A host's <see cref="SessionState"/> and the connection to its client. It stands in for the actor and for the entities.</summary>
internal sealed class SimRemoteSession
{
    private const long TickInterval = 40 * Millisecond;

    private static readonly RemoteTimes Times = new(275 * Millisecond, 550 * Millisecond, 700 * Millisecond);

    private readonly SimWorld _world;
    private readonly SimHost _host;
    private readonly SimRemoteClient _client;
    private readonly SessionState _state;
    private long _arrivalAt;
    private long? _endedAt;
    private int _silentTicks;
    private int? _ticksWithoutLease;
    private bool _isClosed;
    private bool _isFinished;
    private bool _isAdmitted;
    private long? _memberSince;

    public SimRemoteSession(SimWorld world, SimHost host, SimRemoteClient client)
    {
        (_world, _host, _client, OpenedAt) = (world, host, client, world.Time);
        Id = world.Random.Session(client.IsRelayed);
        var limits = SessionOptions.Defaults;
        var room = new SessionRoom(new TransitBudgets(limits.NodeInFlightBytesMax, host.Clock), new(() => (0, 1), () => { }), limits, _ => { });
        _state = new(Id, host.Id, ProfileRules.For(Profile.Strict, AisVersion.B22)!, limits, room) { Times = Times, CanMove = true };
        world.Remotes.FencesOf(host).Add(this, [Id.FenceKey]);
        _isAdmitted = client.MemberRun == 0;
        if (!_isAdmitted)
            Later(() => _memberSince = world.Remotes.Members!.Enter(host, this, client.MemberRun));
        Later(Tick);
    }

    public SessionId Id { get; }

    public long OpenedAt { get; }

    /// <summary>Nothing arrives in either direction for so long, and nothing is lost.</summary>
    public void Stall(long time) => _arrivalAt = Math.Max(_arrivalAt, _world.Time + time);

    /// <summary>The client notices at once, and the host after what is still on its way.</summary>
    public void Break()
    {
        _client.OnLost(this);
        Transmit(() => Later(() => Lose("its connection broke")));
    }

    public void ToHost(IMessage message) => Transmit(() => Later(() =>
    {
        _silentTicks = 0;
        if (message is Heartbeat { IsFence: true } fence)
            _world.Remotes.FencesOf(_host).Begin(this, fence.Number);
        else if (_isAdmitted)
            Step((now, effects) => _state.Receive(message, now, effects));
    }));

    public void ToClient(IMessage message)
    {
        if (_client.IsRelayed && message is Farewell { Status: AisStatus.Unavailable } or Answer { Status: AisStatus.Unavailable })
            _world.Checker.Fail("R4", $"a client behind a relay gets {message}");
        if (message is Answer { Status: AisStatus.Ok } && _world.Remotes.Members?.IsReportedGone(_client.MemberRun, _memberSince) == true)
            _world.Checker.Fail("R7", $"a call of client {_client.Index} is acknowledged after its relay was reported as gone");
        if (!_isClosed)
            Transmit(() => _client.OnMessage(this, message));
    }

    public void Lose(string reason) => Step((now, effects) => _state.Lose(reason, now, effects));

    /// <summary>The notice waits in its mailbox, while the host's other actors go on.</summary>
    public void LoseLater(string reason) => _world.At(_world.Random.Between(0, 60) * Millisecond, () => _world.Do(_host, () => Lose(reason)));

    public void Admit() => _isAdmitted = true;

    public void OnReply(ReplicaAgentProtocol.IReply reply) => Later(() => Step((now, effects) => _state.Receive(reply, now, effects)));

    /// <summary>As a message in its mailbox.</summary>
    public void Later(Action action) => _world.At(0, () => _world.Do(_host, action));

    private void Transmit(Action arrive)
    {
        _arrivalAt = Math.Max(_arrivalAt + 1, _world.Time + _world.Random.Between(50_000, Millisecond));
        _world.At(_arrivalAt - _world.Time, arrive);
    }

    private void Tick()
    {
        if (_isFinished)
            return;
        _ticksWithoutLease = _host.Gate.HasLease ? 0 : _ticksWithoutLease + 1;
        if (_host.IsLeftOut)
            Step((_, effects) => _state.LeftOut("evicted", effects));
        Step((now, effects) => _state.Watch(isHeard: _silentTicks++ == 0, _host.Gate.HasLease, long.MinValue, now, effects));
        Step(_state.Tick);
        var overdue = Math.Max(_client.IsRelayed ? _silentTicks : 0, _ticksWithoutLease / 2 ?? 0) * TickInterval;
        if (!_state.IsEnded && overdue > Times.Detection + (2 * TickInterval))
            _world.Checker.Fail("R1", $"a session lasts after {_silentTicks} ticks of silence and {_ticksWithoutLease} without a lease");
        _world.At(TickInterval, () => _world.Do(_host, Tick));
    }

    private void Step(Action<SessionNow, List<SessionEffect>> step)
    {
        if (_isFinished)
            return;
        List<SessionEffect> effects = [];
        var now = _host.ClockAt(_world.Time);
        step(new(now), effects);
        _state.Verify();
        _endedAt ??= _state.IsEnded ? now : null;
        foreach (var effect in effects)
            Perform(effect, now);
        if (_state.IsEnded && !_isClosed)
            _world.Checker.Fail("R5", "a session has ended, and its client is not told");
        if (!_state.IsFenced && !_isFinished)
            return;
        _world.Remotes.FencesOf(_host).Remove(this);
        _world.Remotes.Members?.Leave(_host, this);
    }

    private void Perform(SessionEffect effect, long now)
    {
        switch (effect)
        {
            case SessionEffect.ToClient send:
                ToClient(send.Message);
                break;
            case SessionEffect.ToAgent ask:
                _world.Step(_host, new MachineInput.Local(ask.Command, this));
                break;
            case SessionEffect.ToEntity { Command: CheckpointProtocol.Open open }:
                var state = _world.Remotes.Checkpoints.Single(checkpoint => checkpoint.Incarnation == open.Reattach);
                Reply(new CheckpointProtocol.Opened(open.Number, state.Incarnation, state.Attributes));
                break;
            case SessionEffect.ToEntity { Command: CheckpointProtocol.Close close }:
                if (close.Incarnation != default && now - _endedAt < Times.Grace)
                    _world.Checker.Fail("R2", $"a handle of client {_client.Index} is closed within the grace period");
                Reply(new CheckpointProtocol.Done(close.Number));
                break;
            case SessionEffect.Disconnect or SessionEffect.Finished:
                (_isClosed, _isFinished) = (true, effect is SessionEffect.Finished);
                Transmit(() => _client.OnLost(this));
                break;
        }
    }

    private void Reply(CheckpointProtocol.IReply reply) => Later(() => Step((now, effects) => _state.Receive(reply, now, effects)));
}

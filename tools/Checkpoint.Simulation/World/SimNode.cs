using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation.Names;

/// <summary>What one run of a host has around its machine for checkpoint names: caller, admission, shard, waker and registry, as their actors are, and its sessions.</summary>
internal sealed class SimNode
{
    private readonly EntityQuestions<Action<CheckpointReply>> _questions;
    private readonly Dictionary<CheckpointName, SimEntity> _entities = [];
    private readonly RollCallTerms _terms;
    private readonly WakeQueue _wakeUps = new(SimNames.Options, new(SimNames.Options.ReattachGrace));
    private long _wakeAt = AisTime.End;
    private ReplicaAgentProtocol.ViewServing _view = new(0, []);
    private bool _isLeaving;
    private ulong _number;
    private long _armedFor = AisTime.End;

    public SimNode(SimWorld world, SimHost host)
    {
        (World, Host) = (world, host);
        _questions = new EntityQuestions<Action<CheckpointReply>>(new SessionId(world.Random.Guid()));
        _terms = new RollCallTerms(host.Clock);
        Sweep();
    }

    public SimWorld World { get; }

    public SimHost Host { get; }

    public OpenerDirectory Openers { get; } = new();

    public RefusedUnlinks RefusedUnlinks { get; } = new();

    public long Now => Host.ClockAt(World.Time);

    /// <summary>A program can begin a session here.</summary>
    public bool IsOpen => Host.Runs && !Host.IsLeftOut && !_isLeaving && _view.ViewNumber > 0;

    public void Do(Action action) => World.Do(Host, action);

    public void OnOutput(MachineOutput output)
    {
        switch (output)
        {
            case MachineOutput.Reply { Caller: SimEntity entity, Message: var reply }:
                entity.Tell(new EntityInput.FromAgent(reply));
                break;
            case MachineOutput.Publish { Event: ReplicaAgentProtocol.ViewServing view }:
                OnView(view);
                AskForWakeUps();
                break;
            case MachineOutput.Publish { Event: ReplicaAgentProtocol.WakeUp wakeUp }:
                Add([wakeUp]);
                break;
            case MachineOutput.Reply { Message: ReplicaAgentProtocol.WakeUps wakeUps }:
                Add(wakeUps.Due);
                break;
        }
    }

    /// <summary>The host hands over what it has, and ends soon.</summary>
    public void Leave()
    {
        _isLeaving = true;
        OnView(_view);
        foreach (var entity in _entities.Values.ToArray())
            entity.Tell(EntityInput.Leave.Instance);
    }

    /// <summary>As CheckpointCaller.</summary>
    /// <returns>The number under which it is asked, for all its copies.</returns>
    public ulong Ask(CheckpointCommand command, Action<CheckpointReply> asker)
    {
        var question = _questions.Ask(command, asker, Now) ?? throw new InvalidOperationException("so many questions are not asked here");
        Send(question);
        Arm();
        return question.Number;
    }

    public void CallRoll(HostId host, SessionRegistryProtocol.RollCall call, Action<SessionRegistryProtocol.Present> answered) => World.Transmit(Host, host, target =>
    {
        var node = World.Names.Of(target);
        if (node._view.ViewNumber > 0)
        {
            var present = node._terms.Answer(call, host, node._view.ViewNumber, () => node.Openers.Of(call.Name));
            World.Transmit(target, Host.Id, _ => answered(present));
        }
    });

    /// <summary>As CheckpointWaker, which names one at a time.</summary>
    public void Wake(CheckpointName name) => World.At(World.Random.Between(1, 100) * Millisecond, () => Do(() =>
        Ask(new CheckpointProtocol.Ping(name, ++_number, Now + (3 * Second)), _ => { })));

    public void OnStopped(CheckpointName name, SimEntity entity)
    {
        if (_entities.GetValueOrDefault(name) == entity)
            _entities.Remove(name);
    }

    private void Sweep() => World.At(Second, () =>
    {
        if (!Host.IsAlive)
            return;
        if (!Host.IsPaused)
            AskForWakeUps();
        Sweep();
    });

    private void AskForWakeUps() => World.At(0, () => World.Step(Host, new MachineInput.Local(new ReplicaAgentProtocol.GetWakeUps(++_number, _wakeUps.HorizonAt(Now)), this)));

    private void Add(IReadOnlyList<ReplicaAgentProtocol.WakeUp> wakeUps)
    {
        foreach (var wakeUp in wakeUps)
            _wakeUps.Add(wakeUp, Now);
        while (_wakeUps.Take(Now) is { } name)
            Wake(name);
        if (_wakeUps.NextDue >= _wakeAt)
            return;
        _wakeAt = _wakeUps.NextDue;
        World.At(Math.Max(Millisecond, _wakeAt - Now), () => Do(() =>
        {
            _wakeAt = AisTime.End;
            Add([]);
        }));
    }

    private void OnView(ReplicaAgentProtocol.ViewServing view)
    {
        _view = _isLeaving ? view with { Hosts = [.. view.Hosts.Where(host => host != Host.Id)] } : view;
        foreach (var entity in _entities.Values.ToArray())
            entity.Tell(new EntityInput.InView(_view));
        _questions.AskAllAgain(Now);
        Round();
    }

    private void Send(CheckpointCommand command)
    {
        if (CheckpointHome.Of(command.Name, _view.Hosts) is not { } home)
        {
            World.At(Millisecond, () => Do(() => OnReply(Host, new CheckpointProtocol.Refused(command.Number, AisStatus.TryAgain, "no view serves"))));
            return;
        }

        _questions.SentTo(command, home);
        var remaining = Remaining.Of(command.Deadline, Now);
        World.Transmit(Host, home, target =>
        {
            var node = World.Names.Of(target);
            node.Take(command with { Deadline = Remaining.From(remaining, node.Now) }, reply => World.Transmit(target, Host.Id, _ => OnReply(target, reply)));
        });
    }

    /// <summary>As EntityAdmission.</summary>
    private void Take(CheckpointCommand command, Action<CheckpointReply> caller)
    {
        if (CheckpointHome.Of(command.Name, _view.Hosts) != Host.Id)
        {
            caller(new CheckpointProtocol.Refused(command.Number, AisStatus.TryAgain, "the checkpoint's owner is moving"));
            return;
        }

        if (!_entities.TryGetValue(command.Name, out var entity))
            _entities.Add(command.Name, entity = new SimEntity(this, command.Name));
        entity.Tell(new EntityInput.Asked(command, caller));
    }

    private void OnReply(SimHost from, CheckpointReply reply)
    {
        if (_questions.Accept(reply, from.Id, _view.Hosts) && _questions.Answered(reply, Now) is { } answer)
            answer.Asker(answer.Reply);
        Arm();
    }

    private void Round()
    {
        while (_questions.Take(Now, (asker, reply) => asker(reply)) is { } copy)
            Send(copy);
        Arm();
    }

    private void Arm()
    {
        if (_questions.NextDue is not { } due || due >= _armedFor)
            return;
        _armedFor = due;
        World.At(Math.Max(20 * Millisecond, due - Now), () => Do(() =>
        {
            _armedFor = AisTime.End;
            Round();
        }));
    }
}

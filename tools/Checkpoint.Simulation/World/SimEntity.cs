using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Existence.CheckpointEvents;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation.Names;

/// <summary>One run of a name's entity: the machine, and what its actor and Akka.Persistence do around it.</summary>
internal sealed class SimEntity
{
    private readonly SimNode _node;
    private readonly CheckpointName _name;
    private readonly EntityMachine _machine;
    private readonly Queue<EntityInput> _held = [];
    private long _lastSequence;
    private long _armedFor = AisTime.End;

    /// <summary>The journal reads or writes for it: everything else waits.</summary>
    private bool _isHeld = true;

    public SimEntity(SimNode node, CheckpointName name)
    {
        (_node, _name) = (node, name);
        var options = World.Profile.Idles ? SimNames.Options with { PassivateAfter = TimeSpan.FromMilliseconds(5) } : SimNames.Options;
        _machine = new EntityMachine(node.Host.Id, options, () => new IncarnationId(node.World.Random.Guid()), node.RefusedUnlinks);
        World.At(World.JournalDelay(), Read);
    }

    public bool IsRunning { get; private set; } = true;

    private SimWorld World => _node.World;

    private JournalTimes Times => new(_node.Host.Id, _node.Now, World.Wall, _node.Host.Clocks);

    public void Tell(EntityInput input)
    {
        if (!IsRunning)
            Refuse(input);
        else if (_isHeld)
            _held.Enqueue(input);
        else
            Step(input);
    }

    private void Read()
    {
        if (World.Journal.IsAway)
        {
            _node.Do(Stop);
            return;
        }

        var (rows, last) = World.Names.Journal.Read(_name);
        World.At(World.JournalDelay(), () => _node.Do(() =>
        {
            _lastSequence = last;
            Answered(new EntityInput.Recovered([.. rows.Select(row => (row.Sequence, CheckpointEventCodec.Decode(row.Manifest, row.Bytes, Times)))], last));
        }));
    }

    /// <summary>It is on its way from here, whatever becomes of the host.</summary>
    private void Write(IReadOnlyList<Event> rows)
    {
        _isHeld = true;
        (string, byte[])[] bytes = [.. rows.Select(row => (CheckpointEventCodec.ManifestOf(row), CheckpointEventCodec.Encode(row, Times)))];
        var isLate = World.IsFaulty && World.Random.Chance(0.01);
        World.Names.Journal.Underway++;
        World.At(World.JournalDelay() + (isLate ? World.Random.Between(500, 3000) * Millisecond : 0), () =>
        {
            World.Names.Journal.Underway--;
            var isRefused = World.Journal.IsAway && World.Random.Chance(0.5); // There was no connection that a row could have gone through.
            var isLost = !isRefused && (World.Journal.IsAway || (World.IsFaulty && World.Random.Chance(0.01)));
            var isStored = !isRefused && (!isLost || World.Random.Chance(0.5)) && World.Names.Journal.TryWrite(_name, _lastSequence + 1, bytes);
            if (isStored)
                World.Names.Judge.OnRows(_name, this, rows);
            World.At(World.JournalDelay(), () => _node.Do(() => OnWritten(rows.Count, isStored && !isLost, isRefused)));
        });
    }

    private void OnWritten(int count, bool isConfirmed, bool isRefused)
    {
        if (!IsRunning)
            return;
        _lastSequence += count;
        if (isConfirmed)
        {
            Answered(EntityInput.Stored.Instance);
            return;
        }

        CarryOut(_machine.Step(new EntityInput.NotStored(isRefused, "the journal did not confirm"), _node.Now, World.Wall));
        Stop();
    }

    /// <summary>What was held back comes after it, in its order.</summary>
    private void Answered(EntityInput answer)
    {
        if (!IsRunning)
            return;
        _isHeld = false;
        Step(answer);
        while (!_isHeld && IsRunning && _held.TryDequeue(out var input))
            Step(input);
    }

    private void Step(EntityInput input)
    {
        World.Trace?.Add($"{World.Time / 1000,10} {_node.Host.Id} {_name} {_machine.Phase} <- {input}");
        var effects = _machine.Step(input, _node.Now, World.Wall);
        _machine.Verify();
        CarryOut(effects);
        Arm();
    }

    private void CarryOut(IReadOnlyList<EntityEffect> effects)
    {
        foreach (var effect in effects)
        {
            World.Trace?.Add($"{World.Time / 1000,10} {_node.Host.Id} {_name} {_machine.Phase} -> {(effect is EntityEffect.Persist { Rows: var rows } ? string.Join(", ", rows) : effect)}");
            switch (effect)
            {
                case EntityEffect.Reply reply:
                    ((Action<CheckpointReply>)reply.Caller)((CheckpointReply)reply.Message);
                    break;
                case EntityEffect.ToAgent ask:
                    World.At(0, () => World.Step(_node.Host, new MachineInput.Local(ask.Command, this)));
                    break;
                case EntityEffect.CallRoll call:
                    _node.CallRoll(call.Host, call.Call, present => Tell(new EntityInput.FromSessions(present)));
                    break;
                case EntityEffect.Persist persist:
                    Write(persist.Rows);
                    break;
                case EntityEffect.DeleteRows delete:
                    World.At(World.JournalDelay(), () =>
                    {
                        if (!World.Journal.IsAway)
                            World.Names.Journal.Delete(_name, delete.ToSequence);
                        _node.Do(() => Tell(new EntityInput.RowsDeleted(delete.ToSequence)));
                    });
                    break;
                case EntityEffect.Stop:
                    Stop();
                    break;
                case EntityEffect.Wake wake:
                    _node.Wake(wake.Name);
                    break;
            }
        }
    }

    private void Stop()
    {
        if (!IsRunning)
            return;
        IsRunning = false;
        CarryOut(_machine.Step(EntityInput.Stopped.Instance, _node.Now, World.Wall));
        while (_held.TryDequeue(out var input))
            Refuse(input);
        _node.OnStopped(_name, this);
    }

    /// <summary>As LostCommands does it with dead letters.</summary>
    private static void Refuse(EntityInput input)
    {
        if (input is EntityInput.Asked { Command: var command, Caller: Action<CheckpointReply> caller })
            caller(new CheckpointProtocol.Refused(command.Number, AisStatus.TryAgain, "the checkpoint's owner stopped before it began the call"));
    }

    private void Arm()
    {
        if (!IsRunning || (_machine.NextDue is var due && due == _armedFor))
            return;
        _armedFor = due;
        if (due == AisTime.End)
            return;
        World.At(Math.Max(Millisecond, due - _node.Now), () => _node.Do(() =>
        {
            if (_armedFor != due)
                return;
            _armedFor = AisTime.End;
            if (IsRunning)
                Tell(EntityInput.Tick.Instance);
        }));
    }
}

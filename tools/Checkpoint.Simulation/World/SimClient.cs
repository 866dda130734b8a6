using System.Buffers.Binary;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>A client process of one host, and the entities that live there: asks for all kinds of things at random and tells the checker what came of it.</summary>
public sealed class SimClient
{
    private const int PoisonLength = 9;

    private readonly SimWorld _world;
    private readonly SimHost _host;
    private readonly SessionId _session;
    private readonly Dictionary<ulong, (ReplicaAgentProtocol.AgentCommand Command, Action<ReplicaAgentProtocol.IReply> Answered)>
        _open = [];
    private readonly WireWriter _answer = new();
    private readonly ReadRequest.Element[] _elements = new ReadRequest.Element[SimCheckpoint.SectionCount];
    private ulong _number;

    public SimClient(SimWorld world, SimHost host)
    {
        (_world, _host, _session) = (world, host, new SessionId(world.Random.Guid()));
    }

    /// <summary>Commands without an answer, of a host that lives.</summary>
    public IReadOnlyList<ReplicaAgentProtocol.AgentCommand> Open =>
        _open.Count > 0 && _host.IsAlive && !_host.IsLeftOut ? [.. _open.Values.Select(open => open.Command)] : [];

    public bool IsActive { get; set; } = true;

    public SimHost Host => _host;

    public void Run()
    {
        if (!_host.IsAlive || !IsActive)
            return;
        if (_open.Count == 0)
            ReadShown();
        _world.Checker.CheckLimits(_host);
        if (!_host.IsPaused && _open.Count < 6)
            Act();
        _world.At(_world.Random.Between(2, _world.Profile.CallIntervalMax / Millisecond) * Millisecond, Run);
    }

    public void OnOutput(MachineOutput output)
    {
        if (output is not MachineOutput.Reply reply || reply.Caller != this)
            return;
        if (!_open.Remove(reply.Message.Number, out var open))
            _world.Checker.Fail("reply", $"{reply.Message} answers nothing");
        open.Answered(reply.Message);
    }

    /// <summary>No host can do what it says.</summary>
    public static bool IsPoison(ContentOp? op) => op is ContentOp.Write { Elements: [{ Data.Length: PoisonLength }, ..] };

    public SimOperation Write(SimCheckpoint checkpoint, bool isVector, bool isPoison = false)
    {
        int[] sections = isVector ? [0, 1, 2] : [_world.Random.Below(SimCheckpoint.SectionCount)];
        var id = NewId();
        var data = new byte[isPoison ? PoisonLength : 8];
        BinaryPrimitives.WriteUInt64LittleEndian(data, id);
        var write = new ContentOp.Write([.. sections.Select(section => new WriteElement(SimCheckpoint.Section(section), 0, data))]);
        return Change(checkpoint, id, sections, write);
    }

    public SimOperation Read(SimCheckpoint checkpoint)
    {
        var operation = Begin(NewId(), checkpoint, null, [0, 1, 2]);
        ReadAtGate(checkpoint, operation.Sections);
        Ask(
            number => new ReplicaAgentProtocol.Query(
                number,
                checkpoint.Incarnation,
                new QueryBody.Read([.. operation.Sections.Select(section => new ReadElement(SimCheckpoint.Section(section), 0, 8))]),
                Deadline()),
            reply => _world.Checker.OnRead(operation, (ReplicaAgentProtocol.QueryAnswer)reply));
        return operation;
    }

    /// <summary>Without asking the host, which may stand still; what it does not show it is asked for, and shows then.</summary>
    private void ReadShown()
    {
        foreach (var checkpoint in _world.Checker.Checkpoints)
            for (var section = 0; checkpoint.IsCreated && section < SimCheckpoint.SectionCount; section++)
            {
                var id = SimCheckpoint.Section(section);
                if (_host.Shown!.TryRead(checkpoint.Incarnation, id, _host.ClockAt(_world.Time)) is { } data)
                {
                    Judge(checkpoint, [section], [data]);
                    _world.Checker.ReadsShown++;
                }
                else
                {
                    ReadAtGate(checkpoint, [section]);
                }
            }
    }

    /// <summary>As the gateway does it: between two steps, where the host may answer by itself.</summary>
    private void ReadAtGate(SimCheckpoint checkpoint, ReadOnlySpan<int> sections)
    {
        for (var index = 0; index < sections.Length; index++)
            _elements[index] = new ReadRequest.Element(SimCheckpoint.Section(sections[index]).Bytes, 0, ReadElement.Whole);
        _answer.Clear();
        if (!_host.Runs || !_host.Gate.TryRead(checkpoint.Incarnation, _elements.AsSpan(0, sections.Length), _answer, 100))
            return;
        var (rest, data) = (_answer.Written, new ReadOnlyMemory<byte>[sections.Length]);
        for (var index = 0; index < data.Length; index++)
        {
            data[index] = rest.Slice(sizeof(int), BinaryPrimitives.ReadInt32LittleEndian(rest.Span));
            rest = rest[(sizeof(int) + data[index].Length)..];
        }

        Judge(checkpoint, [.. sections], data);
        _world.Checker.ReadsAtGate++;
    }

    /// <summary>A read that was asked for and answered at this moment.</summary>
    private void Judge(SimCheckpoint checkpoint, int[] sections, ReadOnlyMemory<byte>[] data) => _world.Checker.OnRead(
        new SimOperation(_world.NextReadId(), _host, checkpoint, null, sections, checkpoint.AnsweredFloor, _world.Time),
        new ReplicaAgentProtocol.QueryAnswer(0, new QueryResult.Read(data)));

    public SimCheckpoint Create(CreationFlags flags)
    {
        var checkpoint = new SimCheckpoint(
            new IncarnationId(_world.Random.Guid()), new CheckpointName($"c{_world.Checker.Checkpoints.Count}"), flags);
        _world.Checker.Add(checkpoint);
        Control(
            checkpoint,
            new ControlBody.Create(IncarnationState.Of(checkpoint.Incarnation, checkpoint.Name, SimCheckpoint.Attributes with { Flags = flags }, _host.Id, 0)),
            () =>
            {
                checkpoint.IsCreated = true;
                _world.Checker.OnCreated();
                for (var section = 0; section < SimCheckpoint.SectionCount; section++)
                    CreateSection(checkpoint, section);
            });
        return checkpoint;
    }

    private void CreateSection(SimCheckpoint checkpoint, int section)
    {
        var id = NewId();
        var data = new byte[8];
        BinaryPrimitives.WriteUInt64LittleEndian(data, id);
        Change(checkpoint, id, [section], new ContentOp.CreateSection(SimCheckpoint.Section(section), AisTime.End, data));
    }

    private void Act()
    {
        var random = _world.Random;
        var live = _world.Checker.Checkpoints.Where(checkpoint => checkpoint is { IsCreated: true, WasDeletionAsked: false }).ToArray();
        if (live.Length == 0 || (live.Length < 4 && random.Chance(0.05)))
        {
            Create(random.Pick<CreationFlags>([(CreationFlags)1, (CreationFlags)1, (CreationFlags)2, (CreationFlags)9, (CreationFlags)10]));
            return;
        }

        var checkpoint = random.Pick(live);
        switch (random.Below(100))
        {
            case < 50:
                Write(checkpoint, !checkpoint.IsSynchronous || random.Chance(0.5), IsToBePoison());
                break;
            case < 85:
                Read(checkpoint);
                break;
            case < 88:
                Delete(checkpoint);
                break;
            case < 92:
                Control(checkpoint, new ControlBody.SetActive(_host.Id), () => { });
                break;
            case < 94:
                Control(checkpoint, new ControlBody.AddReplica(_host.Id), () => { });
                break;
            case < 96:
                SetRetentionOrRaise(checkpoint, random.Below(1000));
                break;
            case < 98:
                Ask(number => new ReplicaAgentProtocol.Query(number, checkpoint.Incarnation, new QueryBody.Synchronize(), Deadline()), _ => { });
                break;
            default:
                Look(random.Pick([.. _world.Checker.Checkpoints]));
                break;
        }
    }

    /// <summary>Nothing is drawn where no schedule asks for it: the old seeds stay what they were.</summary>
    private bool IsToBePoison() => _world.Profile.PoisonPerMille > 0 && _world.Random.Below(1000) < _world.Profile.PoisonPerMille;

    private void SetRetentionOrRaise(SimCheckpoint checkpoint, int drawn)
    {
        var limits = drawn % 4 == 1 ? new LimitSet(MaxSections: (uint)drawn) : new(MaxSectionIdSize: (ulong)drawn);
        if (drawn % 2 == 0)
            Control(checkpoint, new ControlBody.SetRetention(drawn), () => { });
        else
            Control(checkpoint, new ControlBody.Raise(limits), () => checkpoint.Raised = limits.Max(checkpoint.Raised ?? limits));
    }

    private void Delete(SimCheckpoint checkpoint)
    {
        checkpoint.WasDeletionAsked = true;
        Control(
            checkpoint,
            new ControlBody.Delete(),
            () => checkpoint.DeletedAt = Math.Min(checkpoint.DeletedAt, _world.Time));
    }

    private void Look(SimCheckpoint checkpoint)
    {
        var invokedAt = _world.Time;
        Ask(
            number => new ReplicaAgentProtocol.GetLive(number, checkpoint.Name),
            reply => _world.Checker.OnLive(checkpoint, invokedAt, (ReplicaAgentProtocol.Live)reply));
    }

    private SimOperation Change(SimCheckpoint checkpoint, ulong id, int[] sections, ContentOp op)
    {
        var operation = Begin(id, checkpoint, op, sections);
        Ask(
            number => new ReplicaAgentProtocol.Change(number, checkpoint.Incarnation, _session, id, op, Deadline()),
            reply => _world.Checker.OnChanged(operation, ((ReplicaAgentProtocol.ChangeAnswer)reply).Result));
        return operation;
    }

    private SimOperation Begin(ulong id, SimCheckpoint checkpoint, ContentOp? op, int[] sections)
    {
        var operation = new SimOperation(id, _host, checkpoint, op, sections, checkpoint.AnsweredFloor, _world.Time);
        _world.Checker.Add(operation);
        return operation;
    }

    private void Control(SimCheckpoint checkpoint, ControlBody body, Action ok) => Ask(
        number => new ReplicaAgentProtocol.Control(number, checkpoint.Incarnation, body, Deadline()),
        reply =>
        {
            if (reply.Status == AisStatus.Ok)
                ok();
        });

    private void Ask(Func<ulong, ReplicaAgentProtocol.AgentCommand> command, Action<ReplicaAgentProtocol.IReply> answered)
    {
        var number = ++_number;
        var asked = command(number);
        _open.Add(number, (asked, answered));
        _world.Step(_host, new MachineInput.Local(asked, this));
    }

    /// <summary>
    /// Vectors in slices go one after the other: when everybody writes everywhere at once, the last one needs its time. Every third call
    /// outlasts its schedule, which then fails if only a deadline would repair a lost message.
    /// </summary>
    private long Deadline()
    {
        var drawn = Math.Max(_world.Random.Between(300, 2500), _world.Profile.Slices && !_world.IsFaulty ? 2500 : 0);
        var isPatient = drawn % 3 == 0 && !_world.Profile.Disks;
        return _host.ClockAt(_world.Time) + (isPatient ? 60 * Second : drawn * Millisecond);
    }

    private ulong NewId() => _world.Random.Next() | 1;
}

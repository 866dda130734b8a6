using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// Records names as moved and releases them, as promotions do, while clients write and hosts fail. It checks M6: a write that lies wholly
/// between the answer to a move and the next release is never taken, and none is refused outside a move.
/// </summary>
internal sealed class SimMoves(SimWorld world, DiskChecker checker)
{
    private const long CallLimit = 400 * Millisecond;

    private readonly Dictionary<CheckpointName, Phase> _phases = [];
    private readonly Phase _neverMoved = new(IsMoved: false);
    private IncarnationState? _records;

    /// <summary>The writes whose refusal was demanded.</summary>
    public int Refusals { get; private set; }

    /// <summary>Only one host may be asked for a creation, so a schedule has no moves if that host fails first.</summary>
    public void Begin()
    {
        if (world.Alive.FirstOrDefault(host => host.Machine.Serves.IsServing) is not { } creator)
        {
            world.At(10 * Millisecond, Begin);
            return;
        }

        _records = IncarnationState.Of(new(world.Random.Guid()), MoveRecord.Checkpoint, MoveRecord.Attributes, creator.Id, 0);
        checker.Checkpoints.Add(_records.Incarnation, new(_records, SaveLevel.Fsync));
        Create(creator);
    }

    /// <summary>Call it when a write begins.</summary>
    /// <returns>What checks its answer.</returns>
    public Action<IReply> OnWrite(CheckpointName name)
    {
        var phase = PhaseOf(name);
        return reply =>
        {
            if (!ReferenceEquals(phase, PhaseOf(name)))
                return;
            if (phase.IsMoved == true && reply.Status == AisStatus.Ok)
                world.Checker.Fail("M6", $"{name} has moved, and takes a write");
            if (phase.IsMoved == false && reply.Status == AisStatus.Access)
                world.Checker.Fail("M6", $"{name} has not moved, and refuses a write: {reply.Reason}");
            if (phase.IsMoved == true && reply.Status == AisStatus.Access)
                Refusals++;
        };
    }

    private Phase PhaseOf(CheckpointName name) => _phases.GetValueOrDefault(name, _neverMoved);

    private void Create(SimHost host)
    {
        var create = new Control(0, _records!.Incarnation, new ControlBody.Create(_records), host.ClockAt(world.Time) + CallLimit);
        Ask(host, create, reply => world.At(Millisecond, reply.Status == AisStatus.Ok ? Next : () => Create(host)));
    }

    private void Next()
    {
        if (!world.IsFaulty)
            return;
        world.At(world.Random.Between(20, 150) * Millisecond, Next);

        // The later numbers are of checkpoints that are yet to be created, perhaps on a host that is catching up.
        var name = new CheckpointName($"{world.Random.Pick(["f", "b"])}{world.Random.Below(checker.Checkpoints.Count + 4)}");
        var hosts = world.Alive.Where(host => host.Runs && !host.IsRetired).ToArray();
        if (hosts.Length > 0 && PhaseOf(name).IsMoved is { } wasMoved && (!wasMoved || world.Random.Chance(0.3)))
            Change(world.Random.Pick(hosts), name, !wasMoved);
    }

    /// <summary>Without an OK the name's state stays unknown for good, because the change may still take effect or be lost.</summary>
    private void Change(SimHost host, CheckpointName name, bool moves)
    {
        MoveRecord record = moves ? new MoveRecord.Moved("far", Guid.Empty) : new MoveRecord.Released(0);
        var set = new ContentOp.Set(MoveRecord.SectionOf(name), record.ToSection(), AisTime.End);
        var change = new Change(1, _records!.Incarnation, new(world.Random.Guid()), 0, set, host.ClockAt(world.Time) + CallLimit);
        _phases[name] = new(IsMoved: null);
        Ask(host, change, reply => _phases[name] = new(reply.Status == AisStatus.Ok ? moves : null));
    }

    private void Ask(SimHost host, ICommand command, Action<IReply> answered) =>
        world.Step(host, new MachineInput.Local(command, answered));

    /// <summary>One period of a name. Each has its own instance.</summary>
    /// <param name="IsMoved">Null while either is allowed.</param>
    private sealed record Phase(bool? IsMoved);
}

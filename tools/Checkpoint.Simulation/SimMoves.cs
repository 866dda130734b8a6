using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// Records patterns as moved and releases them, as promotions do, while clients create and write and hosts fail. It checks M6: a write
/// that lies wholly between the answer to a move and the next release is never taken, and none is refused outside a move.
/// </summary>
internal sealed class SimMoves(SimWorld world, DiskChecker checker)
{
    private const long CallLimit = 400 * Millisecond;

    /// <summary>By a name, or by the beginning of names and a star.</summary>
    private readonly Dictionary<string, Phase> _phases = [];
    private readonly Phase _neverMoved = new(IsMoved: false, At: 0);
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
    public Action<IReply> OnWrite(DiskCheckpoint checkpoint)
    {
        var name = checkpoint.State.Name;
        var phase = PhaseOf(checkpoint);
        return reply =>
        {
            if (!ReferenceEquals(phase, PhaseOf(checkpoint)))
                return;
            if (phase.IsMoved == true && reply.Status == AisStatus.Ok)
                world.Checker.Fail("M6", $"{name} has moved, and takes a write");
            if (phase.IsMoved == false && reply.Status == AisStatus.Access)
                world.Checker.Fail("M6", $"{name} has not moved, and refuses a write: {reply.Reason}");
            if (phase.IsMoved == true && reply.Status == AisStatus.Access)
                Refusals++;
        };
    }

    private Phase PhaseOf(DiskCheckpoint checkpoint)
    {
        if (checkpoint.Level == SaveLevel.Memory || checkpoint.State.Incarnation == JournalCheckpoint.Id)
            return _neverMoved;
        var name = $"{checkpoint.State.Name}";
        string[] patterns = [name, $"{name[0]}*", "*"];
        return patterns.Select(PhaseOf).MaxBy(phase => phase.At)!;
    }

    private Phase PhaseOf(string pattern) => _phases.GetValueOrDefault(pattern, _neverMoved);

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
        var name = $"{world.Random.Pick(["f", "b"])}{world.Random.Below(checker.Checkpoints.Count + 4)}";
        var pattern = world.Random.Chance(0.25) ? world.Random.Pick(["f*", "b*", "*"]) : name;
        var hosts = world.Alive.Where(host => host.Runs && !host.IsRetired).ToArray();
        if (hosts.Length > 0 && PhaseOf(pattern).IsMoved is { } wasMoved)
            Change(world.Random.Pick(hosts), pattern, moves: !wasMoved && world.Random.Chance(0.7));
    }

    /// <summary>Without an OK the pattern's state stays unknown for good, because the change may still take effect or be lost.</summary>
    private void Change(SimHost host, string pattern, bool moves)
    {
        var record = new MoveRecord(Guid.Empty, new(pattern), moves ? "far" : null, world.Time);
        var set = new ContentOp.Set(record.Section, record.ToSection(), AisTime.End);
        var change = new Change(1, _records!.Incarnation, new(world.Random.Guid()), 0, set, host.ClockAt(world.Time) + CallLimit);
        _phases[pattern] = new(IsMoved: null, record.At);
        Ask(host, change, reply => _phases[pattern] = new(reply.Status == AisStatus.Ok ? moves : null, record.At));
    }

    private void Ask(SimHost host, AgentCommand command, Action<IReply> answered) =>
        world.Step(host, new MachineInput.Local(command, answered));

    /// <summary>One period of a pattern. Each has its own instance.</summary>
    /// <param name="IsMoved">Null while either is allowed.</param>
    private sealed record Phase(bool? IsMoved, long At);
}

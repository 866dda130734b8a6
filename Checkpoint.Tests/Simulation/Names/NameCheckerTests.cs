using Checkpoint.Actors.Existence;
using Checkpoint.Protocol;
using Checkpoint.Simulation;
using Checkpoint.Simulation.Names;
using static Checkpoint.Actors.Existence.CheckpointEvents;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Tests.Simulation.Names;

/// <summary>Rare histories of a name that the simulation must accept, and similar ones that it must not.</summary>
public sealed class NameCheckerTests
{
    private static readonly CheckpointName Name = SimNames.All[0];
    private static readonly IncarnationId First = new(new Guid(1, 0, 0, new byte[8]));
    private static readonly IncarnationId Next = new(new Guid(2, 0, 0, new byte[8]));

    private readonly SimWorld _world = new SimSchedule(1, Calm with { Hosts = 1, Programs = 1 }).World;

    [Theory(DisplayName = "A second checkpoint of a name may be created only if the same write of the journal unlinks it")]
    [InlineData(true, null)]
    [InlineData(false, "names: one linked")]
    public void Rows_of_one_write(bool isUnlinked, string? broken)
    {
        Write(Creation(First));

        Assert.Equal(broken, BrokenBy(() => Write(isUnlinked ? [Creation(Next), new Unlinked(Next)] : [Creation(Next)])));
    }

    [Theory(DisplayName = "The last opens may find two checkpoints only if an unlink came between them")]
    [InlineData(true, null)]
    [InlineData(false, "names: L1")]
    public void Unlink_between_the_last_opens(bool isUnlinked, string? broken)
    {
        Write(Creation(First), isUnlinked ? new Unlinked(First) : new Deleted(First, DeletionReason.Lost), Creation(Next));

        Assert.Equal(broken, BrokenBy(() => _world.Names.Judge.CheckLastOpens(Name, [First, Next, Next])));
    }

    [Fact(DisplayName = "When a late creation with other attributes comes before the last opens, they are made once more")]
    public void Creation_before_the_last_opens()
    {
        _world.Heal();
        _world.RunUntil(2 * Second);
        var late = new SimProgram(_world);
        late.GoTo(_world.Names.Of(_world.Hosts[0]));
        var attributes = SimCheckpoint.Attributes with { Flags = CreationFlags.WriteAllReplicas, MaxSections = 32 };
        var creation = new SessionProtocol.Open(Name, OpenFlags.Create | OpenFlags.Read, attributes);
        _world.At(0, () => late.Call(Name, creation, default, Second)); // Right after the check's first unlink.
        _world.At(Second, late.End);

        _world.Names.CheckAtRest(_world.Hosts);

        // An unlink and an open for each name, both once more, and the late creation.
        Assert.Equal((2 * SimNames.All.Length) + 2 + 1, _world.Names.Judge.Answers);
    }

    private static Created Creation(IncarnationId incarnation) => new(incarnation, SimCheckpoint.Attributes, 0);

    private static string? BrokenBy(Action action) => Record.Exception(action)?.Message.Split(" at ")[0];

    /// <summary>No term has started, so the rows are of no run.</summary>
    private void Write(params Event[] rows) => _world.Names.Judge.OnRows(Name, null!, rows);
}

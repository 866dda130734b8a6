using Akka.Configuration;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Xunit;
using static Checkpoint.Tests.Actors.Checkpoints.Some;

namespace Checkpoint.Tests.Actors.Checkpoints;

/// <summary>What an entity decides, without actor and journal.</summary>
public sealed class EntityMachineTests
{
    [Fact(DisplayName = "A host remembers so many refused unlinks, the newest")]
    public void Refusals_are_bounded()
    {
        var refused = new RefusedUnlinks();
        for (var number = 0UL; number <= RefusedUnlinks.CountMax; number++)
            refused.Add(new RequestId(default, number), new CheckpointProtocol.Refused(number, AisStatus.NotExist, "no checkpoint"));

        Assert.Null(refused.Of(new RequestId(default, 0)));
        Assert.Equal(1UL, refused.Of(new RequestId(default, 1))!.Number);
    }

    [Theory(DisplayName = "The first entities of a host stay while their checkpoints are open, those within its budget for a minute, and the others for 2 s")]
    [InlineData(63, AisTime.End)]
    [InlineData(64, 60 * Second)]
    [InlineData(2_300, 60 * Second)]
    [InlineData(2_400, 2 * Second)]
    public void Resident(int running, long due)
    {
        var options = CheckpointEntityOptions.From(Config.Empty) with { ContentMaxBytes = 2L << 30 };
        var machine = new EntityMachine(A, options.ForRun(running), () => Incarnation(1), new RefusedUnlinks());
        EntityInput[] creation =
        [
            new EntityInput.Recovered([], 0), new EntityInput.Asked(Create(Opener(A)), this),
            new EntityInput.FromAgent(new ReplicaAgentProtocol.Live(1, AisStatus.Ok, null, 1, [A], [])), EntityInput.Stored.Instance,
            new EntityInput.FromAgent(ReplicaAgentProtocol.Done.Ok(2)),
        ];
        foreach (var input in creation)
            machine.Step(input, now: 0, wall: 0);

        Assert.Equal((1, due), (machine.State.OpenerCount, machine.NextDue));
    }

    [Fact(DisplayName = "An entity that leaves does not wait until the journal has deleted the rows of its absent name")]
    public void Leaves_while_rows_go()
    {
        var options = CheckpointEntityOptions.From(Config.Empty) with { AbsentLinger = TimeSpan.Zero };
        var machine = new EntityMachine(A, options, () => Incarnation(1), new RefusedUnlinks());
        machine.Step(new EntityInput.Recovered([(1, new CheckpointEvents.TermStarted(Name, 1))], 1), now: 0, wall: 0);
        Assert.Contains(new EntityEffect.DeleteRows(1), machine.Step(EntityInput.Tick.Instance, now: 1, wall: 1));

        Assert.Contains(EntityEffect.Stop.Instance, machine.Step(EntityInput.Leave.Instance, now: 2, wall: 2));
        Assert.Equal(EntityPhase.Ended, machine.Phase);
    }
}

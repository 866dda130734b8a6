using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>What the hosts make of a change of existence: who may have it done, and that it is done once however often it is asked for.</summary>
public sealed class ControlTests
{
    private static readonly CreationAttributes Synchronous = new(CreationFlags.WriteAllReplicas, 1 << 20, 0, 64, 1 << 20, 64);
    private static readonly HostId Stranger = new("stranger:1", 999);

    [Fact(DisplayName = "A host that holds as many checkpoints as it may creates no other, and says how many that are; after a deletion it does")]
    public void Too_many()
    {
        var pump = new MachinePump(2, MachinePump.Options with { IncarnationsMax = 2 });
        var first = pump.Create(0, Synchronous);
        pump.Create(0, Synchronous, "safCkpt=b");

        var refused = Ask(pump, 0, new IncarnationId(Guid.NewGuid()), id => Creation(pump, id, pump.Hosts[0]));
        Assert.Equal((AisStatus.NoResources, "this host holds 2 checkpoints, which is its limit"), (refused.Status, refused.Reason));

        Assert.Equal(AisStatus.Ok, Ask(pump, 0, first, _ => new ControlBody.Delete()).Status);
        Assert.Equal(AisStatus.Ok, pump.TryCreate(0, Synchronous, "safCkpt=c").Status);
    }

    [Fact(DisplayName = "A creation that comes again after the deletion brings nothing back")]
    public void Late_creation()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous);
        Assert.Equal(AisStatus.Ok, Ask(pump, 0, checkpoint, _ => new ControlBody.Delete()).Status);

        Assert.Equal(AisStatus.NotExist, Ask(pump, 0, checkpoint, id => Creation(pump, id, pump.Hosts[0])).Status);

        Assert.All(pump.Machines, machine => Assert.Empty(machine.Status().Incarnations));
    }

    [Fact(DisplayName = "A creation that names a host outside the view as its orderer is refused with TRY_AGAIN: the creator's host is gone")]
    public void Creator_is_gone()
    {
        var pump = new MachinePump(2);

        Assert.Equal(AisStatus.TryAgain, Ask(pump, 0, new IncarnationId(Guid.NewGuid()), id => Creation(pump, id, Stranger)).Status);

        Assert.All(pump.Machines, machine => Assert.Empty(machine.Status().Incarnations));
    }

    [Fact(DisplayName = "What is so already is answered Ok, and makes no update")]
    public void Said_again()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous);
        ControlBody[] bodies =
        [
            new ControlBody.SetRetention(7), new ControlBody.MarkUnlinked(), new ControlBody.AddReplica(pump.Hosts[1]), Creation(pump, checkpoint, pump.Hosts[0]),
        ];
        Assert.All(bodies, body => Assert.Equal(AisStatus.Ok, Ask(pump, 1, checkpoint, _ => body).Status));
        var position = pump.Status(0, checkpoint).Position;

        Assert.All(bodies, body => Assert.Equal(AisStatus.Ok, Ask(pump, 1, checkpoint, _ => body).Status));
        Assert.Equal(AisStatus.Ok, Ask(pump, 1, checkpoint, _ => new ControlBody.SetActive(pump.Hosts[0])).Status);

        Assert.Equal(position, pump.Status(0, checkpoint).Position);
        Assert.Equal((7, true), (pump.Status(1, checkpoint).RetentionDuration, pump.Status(1, checkpoint).Unlinked));
    }

    [Fact(DisplayName = "Only a host with a full replica becomes the active one; of what does not exist nothing is changed: NOT_EXIST")]
    public void Nobody_there()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous);

        Assert.Equal(AisStatus.NotExist, Ask(pump, 1, checkpoint, _ => new ControlBody.SetActive(Stranger)).Status);
        Assert.Equal(AisStatus.NotExist, Ask(pump, 1, new IncarnationId(Guid.NewGuid()), _ => new ControlBody.SetRetention(7)).Status);

        Assert.Equal(pump.Hosts[0], pump.Status(1, checkpoint).Orderer);
    }

    [Fact(DisplayName = "One more than may track a checkpoint is refused with the limit; who tracks it already is not")]
    public void Trackers()
    {
        var pump = new MachinePump(1, MachinePump.Options with { TrackersMax = 1 });
        var checkpoint = pump.Create(0, Synchronous);
        Assert.Equal(AisStatus.Ok, Track());
        Assert.Equal(AisStatus.Ok, Track());
        var other = new object();

        List<MachineOutput> outputs = [];
        pump.Machines[0].Step(new MachineInput.Local(new Track(900, checkpoint), other), pump.Now, pump.WallNow, outputs);

        var refused = Assert.Single(outputs.OfType<MachineOutput.Reply>()).Message;
        Assert.Equal((AisStatus.NoResources, "1 trackers is the limit"), (refused.Status, refused.Reason));

        AisStatus Track() => pump.Ask<Done>(0, (number, _) => new Track(number, checkpoint)).Status;
    }

    private static ControlBody.Create Creation(MachinePump pump, IncarnationId id, HostId orderer) =>
        new(IncarnationState.Of(id, new CheckpointName("safCkpt=z"), Synchronous, orderer, pump.WallNow));

    private static Done Ask(MachinePump pump, int host, IncarnationId checkpoint, Func<IncarnationId, ControlBody> body) =>
        pump.Ask<Done>(host, (number, deadline) => new Control(number, checkpoint, body(checkpoint), deadline));
}

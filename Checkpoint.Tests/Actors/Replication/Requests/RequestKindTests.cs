using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>What differs between changes, reads and controls when a message of theirs is lost between two hosts.</summary>
public sealed class RequestKindTests
{
    private static readonly SectionId Section = new("s");

    private readonly MachinePump _pump = new(2);
    private readonly IncarnationId _checkpoint;
    private int _sent;

    public RequestKindTests()
    {
        _checkpoint = _pump.Create(0, new CreationAttributes(CreationFlags.WriteActiveReplica, 1 << 20, 0, 64, 1 << 20, 64));
        Assert.Equal(AisStatus.Ok, _pump.Change(1, _checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 })).Status);
    }

    [Fact(DisplayName = "A change that is lost on its way is sent again, and applied once")]
    public void Change()
    {
        LoseFirst<HostMessage.Change>();

        Assert.Equal(AisStatus.Ok, _pump.Change(1, _checkpoint, new ContentOp.DeleteSection(Section)).Status);

        Assert.Equal((2, 0), (_sent, _pump.Status(0, _checkpoint).Sections));
    }

    [Fact(DisplayName = "A lost answer to a change is sent again, and the change is applied once")]
    public void Answer()
    {
        LoseFirst<HostMessage.ChangeAnswer>();

        Assert.Equal(AisStatus.Ok, _pump.Change(1, _checkpoint, new ContentOp.DeleteSection(Section)).Status);

        Assert.Equal((2, 0), (_sent, _pump.Status(0, _checkpoint).Sections));
    }

    [Fact(DisplayName = "A read is asked again, whether the question was lost or the answer")]
    public void Read()
    {
        foreach (var lose in new Action[] { LoseFirst<HostMessage.Query>, LoseFirst<HostMessage.QueryAnswer> })
        {
            lose();
            Assert.Equal(AisStatus.Ok, _pump.Query(1, _checkpoint, new QueryBody.Describe()).Status);
            Assert.Equal(2, _sent);
        }
    }

    [Fact(DisplayName = "A control is sent again, whether it was lost or its answer, and is ordered once")]
    public void Control()
    {
        var position = _pump.Status(0, _checkpoint).Position;
        foreach (var lose in new Action[] { LoseFirst<HostMessage.Control>, LoseFirst<HostMessage.ControlAnswer> })
        {
            lose();
            Assert.Equal(AisStatus.Ok, _pump.Ask<Done>(1, (number, deadline) => new Control(number, _checkpoint, new ControlBody.SetRetention(7), deadline)).Status);
            Assert.Equal(2, _sent);
        }

        Assert.Equal(position + 1, _pump.Status(0, _checkpoint).Position);
    }

    private void LoseFirst<TMessage>()
        where TMessage : HostMessage
    {
        _sent = 0;
        _pump.Loses = (_, message) => message is TMessage && ++_sent == 1;
    }
}

using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>A refusal tells what the checkpoint is like. Whoever hears it may look at any replica, which must not be behind it.</summary>
public sealed class RefusalTests
{
    private static readonly SectionId Section = new("s");

    private readonly MachinePump _pump = new(3);
    private readonly List<AisStatus> _answers = [];

    [Fact(DisplayName = "NOT_EXIST that follows from a deletion on its way is told when every replica has the deletion, whichever host asks")]
    public void Synchronous()
    {
        var checkpoint = Filled(CreationFlags.WriteAllReplicas);
        LoseNextAppend(to: 2);

        Delete(0, checkpoint);
        Delete(0, checkpoint);
        Delete(1, checkpoint);
        Assert.Empty(_answers);
        _pump.Pass(TimeSpan.FromSeconds(0.5)); // It is sent again.

        Assert.Equal([AisStatus.Ok, AisStatus.NotExist, AisStatus.NotExist], _answers);
    }

    [Fact(DisplayName = "Nothing on its way, or an asynchronous checkpoint: refused at once")]
    public void At_once()
    {
        var synchronous = Filled(CreationFlags.WriteAllReplicas);
        _pump.Pass(TimeSpan.FromSeconds(0.1));
        _pump.Loses = (_, _) => true;
        Delete(0, synchronous, "other");
        Assert.Equal([AisStatus.NotExist], _answers);

        _pump.Loses = (_, _) => false;
        var asynchronous = Filled(CreationFlags.WriteActiveReplica, "safCkpt=b");
        _answers.Clear();
        LoseNextAppend(to: 2);
        Delete(0, asynchronous);
        Delete(0, asynchronous);
        Assert.Equal([AisStatus.Ok, AisStatus.NotExist], _answers);
    }

    [Fact(DisplayName = "A view without the host that did not have the deletion: it and the refusal that follows from it are told")]
    public void New_view()
    {
        var checkpoint = Filled(CreationFlags.WriteAllReplicas);
        _pump.CutOff.Add(2);
        Delete(0, checkpoint);
        Delete(0, checkpoint);
        Assert.Empty(_answers);

        _pump.Pass(TimeSpan.FromSeconds(3));

        Assert.Equal(2, _pump.Newest!.Hosts.Length);
        Assert.Equal([AisStatus.Ok, AisStatus.NotExist], _answers);
    }

    private IncarnationId Filled(CreationFlags flags, string name = "safCkpt=a")
    {
        _pump.Replied = (_, _) => { };
        var checkpoint = _pump.Create(0, new CreationAttributes(flags, 1 << 20, 0, 64, 1 << 20, 64), name);
        Assert.Equal(AisStatus.Ok, _pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 })).Status);
        _pump.Pass(TimeSpan.FromSeconds(0.5));
        _pump.Replied = (_, reply) => _answers.Add(((ChangeAnswer)reply).Result.Status);
        return checkpoint;
    }

    private void LoseNextAppend(int to)
    {
        var isLost = false;
        _pump.Loses = (host, message) => !isLost && host == to && message is HostMessage.Append { Entries.Count: > 0 } && (isLost = true);
    }

    /// <summary>Without any time that passes; each by a session of its own.</summary>
    private void Delete(int host, IncarnationId checkpoint, string section = "s")
    {
        var number = _pump.NextNumber();
        _pump.Step(host, new MachineInput.Local(
            new Change(number, checkpoint, new SessionId(new Guid((int)number, 9, 0, new byte[8])), 7, new ContentOp.DeleteSection(new SectionId(section)), _pump.Now + (5 * AisTime.NanosecondsPerSecond)),
            _pump));
    }
}

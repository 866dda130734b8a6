using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Replication;
using Checkpoint.Tests.Actors.Sessions;

namespace Checkpoint.Tests.RefusalCauses;

/// <summary>The causes that hosts give, and the sentences that hosts and clients of 0.10 read instead.</summary>
public sealed class HostCauseTests
{
    private static readonly SectionId Section = new("s");
    private static readonly ContentOp Create = new ContentOp.CreateSection(Section, AisTime.End, new byte[8]);
    private static readonly CreationAttributes Synchronous = new(CreationFlags.WriteAllReplicas, 0, 0, 8, 1 << 20, 32);

    [Fact(DisplayName = "A refusal that names a section keeps its sentence")]
    public void Names_section()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous);
        var read = pump.Read(1, checkpoint, new ReadElement(Section, 0, 1));
        var overwrite = pump.Change(1, checkpoint, new ContentOp.Overwrite(Section, default));
        pump.Change(1, checkpoint, Create);

        AssertPinned(read, "section s does not exist", RefusalCause.NamesSection);
        AssertPinned(overwrite, "section s does not exist", RefusalCause.NamesSection);
        AssertPinned(pump.Change(1, checkpoint, Create), "section s exists", RefusalCause.NamesSection);
    }

    [Fact(DisplayName = "A checkpoint without an active replica keeps its sentence, even if its name begins like that of a section")]
    public void No_active_replica()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, SessionDriver.Collocated, "section a");

        const string Sentence = "section a has no active replica";
        AssertPinned(pump.Change(1, checkpoint, Create), Sentence, RefusalCause.NoActiveReplica);
        AssertPinned(pump.Read(1, checkpoint, new ReadElement(Section, 0, 1)), Sentence, RefusalCause.NoActiveReplica);
    }

    [Fact(DisplayName = "A full memory keeps its sentences")]
    public void Memory_full()
    {
        var pump = new MachinePump(2, MachinePump.Options with { BytesMax = 100_000 });
        var checkpoint = pump.Create(0, Synchronous);
        var large = pump.Change(1, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[95_000]));
        var used = pump.Machines[0].Replicas.BytesUsed;
        pump.Step(0, new MachineInput.Memory(IsExhausted: true));

        AssertPinned(large, $"this host holds {used} bytes and its limit is 87500", RefusalCause.MemoryFull);
        AssertPinned(pump.Change(1, checkpoint, Create), $"{pump.Hosts[0]} is out of memory", RefusalCause.MemoryFull);
        AssertPinned(CreateAt(pump), $"{pump.Hosts[0]} is out of memory", RefusalCause.MemoryFull);
    }

    [Fact(DisplayName = "A failing store keeps its sentence")]
    public void Store_failing()
    {
        var pump = new MachinePump(2, MachinePump.Options with { Levels = new(SaveLevel.Background, []) });
        var checkpoint = pump.Create(0, Synchronous);
        pump.Loses = (host, message) =>
        {
            if (host != 0 || message is not HostMessage.Beat beat)
                return false;
            pump.Give(0, new MachineInput.FromHost(pump.Hosts[1], beat with { IsStoreFailing = true }));
            return true;
        };
        pump.Pass(TimeSpan.FromMilliseconds(100));

        const string Sentence = "the store of host1:1 cannot be written: saved checkpoints cannot grow";
        AssertPinned(pump.Change(1, checkpoint, Create), Sentence, RefusalCause.StoreFailing);
        AssertPinned(CreateAt(pump), Sentence, RefusalCause.StoreFailing);
    }

    [Fact(DisplayName = "An ended term and an unlinked checkpoint keep their sentences")]
    public void Term_and_unlink()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous, "a");
        var fenced = ChangeAt(change => change with { Term = new(new("job"), 7) });
        pump.Ask<ReplicaAgentProtocol.Done>(
            0, (number, until) => new ReplicaAgentProtocol.Control(number, checkpoint, new ControlBody.MarkUnlinked(), until));
        var track = pump.Ask<ReplicaAgentProtocol.Done>(
            0, (number, _) => new ReplicaAgentProtocol.Track(number, checkpoint) { FollowsName = true });

        const string Unlinked = "a was unlinked, and this handle follows its name";
        AssertPinned(fenced, "the term has ended: this write has the fencing number 7, and job has no leader", RefusalCause.TermEnded);
        AssertPinned(ChangeAt(change => change with { FollowsName = true }), Unlinked, RefusalCause.Unlinked);
        AssertPinned(track, Unlinked, RefusalCause.Unlinked);

        ContentResult ChangeAt(Func<ReplicaAgentProtocol.Change, ReplicaAgentProtocol.Change> vary) =>
            pump.Ask<ReplicaAgentProtocol.ChangeAnswer>(
                1, (number, until) => vary(new(number, checkpoint, SessionDriver.Session, 1, Create, until))).Result;
    }

    [Theory(DisplayName = "The other sentences of 0.10 give their causes, and a key cannot pose as a full memory")]
    [InlineData(AisStatus.BadOperation, $"{Alarm.NoViewText}: it is unavailable", (byte)RefusalCause.NoView)]
    [InlineData(AisStatus.NoResources, "b:4711 takes 5 more bytes from this host, and the update has 9", (byte)RefusalCause.MemoryFull)]
    [InlineData(AisStatus.NoResources, "b:4711 is at its memory limit", (byte)RefusalCause.MemoryFull)]
    [InlineData(AisStatus.NoResources, "this host holds 9 checkpoints, which is its limit", (byte)RefusalCause.None)]
    [InlineData(AisStatus.NoResources, "section is out of memory is a Redis collection of 9 bytes", (byte)RefusalCause.NamesSection)]
    public void Other_sentences(AisStatus status, string sentence, byte cause) =>
        Assert.Equal((RefusalCause)cause, RefusalSentences.CauseOf(status, sentence));

    [Theory(DisplayName = "A host states a cause to another one only if the view has the protocol, and the cause arrives either way")]
    [InlineData(ProtocolFor.RefusalCauses - 1, false)]
    [InlineData(ProtocolFor.RefusalCauses, true)]
    public void Between_hosts(int protocol, bool isStated)
    {
        var pump = new MachinePump(2, MachinePump.Options with { FirstProtocol = protocol });
        var checkpoint = pump.Create(0, SessionDriver.Collocated);
        var plain = pump.Create(0, Synchronous, "plain");
        pump.Step(0, new MachineInput.Memory(IsExhausted: true));
        List<(bool, RefusalCause)> heard = [];
        pump.Loses = (_, message) =>
        {
            if (message is HostMessage.ChangeAnswer or HostMessage.QueryAnswer or HostMessage.ControlAnswer)
                heard.Add(CauseIn(HostMessageCodec.Decode(System.Buffers.BuffersExtensions.ToArray(HostMessageCodec.Encode(message)))));
            return false;
        };

        pump.Change(1, plain, Create);
        pump.Read(1, checkpoint, new ReadElement(Section, 0, 1));
        CreateAt(pump);

        Assert.Equal(
            [(isStated, RefusalCause.MemoryFull), (isStated, RefusalCause.NoActiveReplica), (isStated, RefusalCause.MemoryFull)], heard);
    }

    [Theory(DisplayName = "An entity's refusal brings its cause to another host, in either form")]
    [InlineData(false, "h is out of memory", "f")]
    [InlineData(true, "in other words", "f2")]
    public void From_an_entity(bool isStated, string reason, string manifest)
    {
        var refused = new CheckpointProtocol.Refused(1, AisStatus.NoMemory, reason)
        {
            Cause = RefusalCause.MemoryFull,
            StatesCause = isStated,
        };

        Assert.Equal(manifest, CheckpointMessageCodec.ManifestOf(refused));
        Assert.Equal(refused, CheckpointMessageCodec.Decode(manifest, CheckpointMessageCodec.Encode(refused, now: 0), now: 0));
    }

    [Theory(DisplayName = "A session states the cause only to a client that has asked for it")]
    [InlineData(false)]
    [InlineData(true)]
    public void To_a_client(bool asks)
    {
        var read = asks ? RefusalCause.StoreFailing : RefusalCause.None;
        var driver = new SessionDriver();
        if (asks)
            driver.Tell(SessionProtocol.Heartbeat.WantsCauses);
        driver.Send(new SessionProtocol.Open("a", OpenFlags.Read, null));
        var number = driver.ToEntity<CheckpointProtocol.Open>().Number;

        driver.FromEntity(new CheckpointProtocol.Refused(number, AisStatus.NoResources, "reworded") { Cause = RefusalCause.StoreFailing });

        var bytes = SessionCodec.Encode(driver.Answered);
        Assert.Equal((asks ? 15 : 6, read), (bytes[0], ((SessionProtocol.Answer)SessionCodec.Read(bytes)).Cause));
    }

    /// <summary>Asks the second host to create a checkpoint at the first.</summary>
    private static ReplicaAgentProtocol.Done CreateAt(MachinePump pump)
    {
        var state = IncarnationState.Of(new(Guid.NewGuid()), "new", Synchronous, pump.Hosts[0], MachinePump.Wall);
        return pump.Ask<ReplicaAgentProtocol.Done>(
            1, (number, until) => new ReplicaAgentProtocol.Control(number, state.Incarnation, new ControlBody.Create(state), until));
    }

    private static (bool IsStated, RefusalCause Cause) CauseIn(HostMessage message) => message switch
    {
        HostMessage.ChangeAnswer answer => (answer.StatesCause, answer.Result.Cause),
        HostMessage.QueryAnswer answer => (answer.StatesCause, ((QueryResult.Refused)answer.Result).Cause),
        _ => (((HostMessage.ControlAnswer)message).StatesCause, ((HostMessage.ControlAnswer)message).Cause),
    };

    private static void AssertPinned(ContentResult result, string sentence, RefusalCause cause) =>
        AssertPinned(new ReplicaAgentProtocol.ChangeAnswer(0, result), sentence, cause);

    private static void AssertPinned(ReplicaAgentProtocol.IReply reply, string sentence, RefusalCause cause) => Assert.Equal(
        (sentence, cause, cause),
        (reply.Reason, ReplicaAgentProtocol.CauseOf(reply), RefusalSentences.CauseOf(reply.Status, reply.Reason)));
}

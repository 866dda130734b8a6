using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>What a host answers when it lacks something: a lease, room for the answer, or the answer itself, which was lost.</summary>
public sealed class AnswerTests
{
    private static readonly CreationAttributes Synchronous = new(CreationFlags.WriteAllReplicas, 1 << 20, 0, 64, 1 << 20, 64);
    private static readonly SectionId Section = new("s");

    [Fact(DisplayName = "A host without its lease does not say which checkpoints there are: first TRY_AGAIN, and when it lasts UNAVAILABLE")]
    public void Without_lease()
    {
        var pump = new MachinePump(3, MachinePump.Options with { UnavailableAfter = 5 * AisTime.NanosecondsPerSecond });
        pump.Create(0, Synchronous);
        Assert.Single(Live().Incarnations);

        pump.CutOff.Add(2);
        pump.IsJournalAway = true; // It would learn that it is left out.
        pump.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal((AisStatus.TryAgain, 0), (Live().Status, Live().Incarnations.Count));
        pump.Pass(TimeSpan.FromSeconds(5));
        Assert.Equal((AisStatus.Unavailable, 0), (Live().Status, Live().Incarnations.Count));

        Live Live() => pump.Ask<Live>(2, (number, _) => new GetLive(number, new CheckpointName("safCkpt=a")));
    }

    [Theory(DisplayName = "What is more than its client may hold is refused with the limit, whichever host reads it, and nothing stays reserved")]
    [InlineData(0)]
    [InlineData(1)]
    public void Without_room(int host)
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous with { Flags = CreationFlags.WriteActiveReplica });
        for (var section = 0; section < 50; section++)
            Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(new SectionId($"s{section}"), AisTime.End, new byte[200])).Status);
        var account = new ByteBudget("of answers", 1 << 20, new MachinePump.PumpClock(pump)).Open(300, _ => { });

        Refused(AisStatus.NoMemory, new QueryBody.Read([new(new SectionId("s0"), 0, ReadElement.Whole), new(new SectionId("s1"), 0, ReadElement.Whole)]));
        Refused(AisStatus.NoResources, new QueryBody.List(SectionsChosen.Any, 0));
        var read = Ask(new QueryBody.Read([new(new SectionId("s0"), 0, ReadElement.Whole)]));
        Assert.Equal((AisStatus.Ok, 200L), (read.Status, read.Room!.Bytes));

        void Refused(AisStatus status, QueryBody body)
        {
            var answer = Ask(body);
            Assert.Equal((status, 0L), (answer.Status, account.Reserved));
            Assert.Contains("at most 300 a client", answer.Reason, StringComparison.Ordinal);
        }

        QueryAnswer Ask(QueryBody body) => pump.Ask<QueryAnswer>(host, (number, deadline) => new Query(number, checkpoint, body, deadline, new Reservation(account)));
    }

    [Fact(DisplayName = "A member that was never heard stands in a host's status and figures, without any numbers")]
    public void Never_heard()
    {
        var stranger = new HostId("stranger:1", 9);
        var pump = new MachinePump(2);

        pump.Step(0, new MachineInput.Membership([.. pump.Hosts, stranger], []));

        Assert.Equal([(pump.Hosts[1], true), (stranger, false)], Status().Links.Select(link => (link.Host, link.RoundTrip is not null)));
        Assert.Equal([(pump.Hosts[1], true), (stranger, false)], Figures().Links.Select(link => (link.Row.Host, link.Gaps.Sum > 0)));

        AgentStatus Status() => pump.Ask<AgentStatus>(0, (number, _) => new GetAgentStatus(number));

        AgentFigures Figures() => pump.Ask<AgentFigures>(0, (number, _) => new GetAgentFigures(number));
    }

    [Fact(DisplayName = "An asynchronous checkpoint is described as its active replica has it, whoever asks, though no other host has that yet")]
    public void Described()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous with { Flags = CreationFlags.WriteActiveReplica });
        pump.Loses = (_, message) => message is HostMessage.Append;
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[7])).Status);

        Assert.All([0, 1], host =>
        {
            var described = pump.Query(host, checkpoint, new QueryBody.Describe()).As<QueryResult.Described>().Descriptor;
            Assert.Equal((1, 7L), (described.SectionCount, described.MemoryUsed));
        });
    }

    [Fact(DisplayName = "What is told of an exception is one line, and no long one")]
    public void Of_an_exception()
    {
        var text = SetAsideText.Of(new InvalidOperationException("first\nsecond" + new string('.', 10_000)));

        Assert.StartsWith("InvalidOperationException: first second...", text, StringComparison.Ordinal);
        Assert.InRange(text.Length, 100, 400);
    }

    [Fact(DisplayName = "When the answer to a creation is lost with the orderer, the log tells the client the id that was made for its section")]
    public void Generated_id()
    {
        var pump = new MachinePump(3);
        var checkpoint = pump.Create(0, Synchronous);
        pump.Loses = (host, message) => host == 1 && message is HostMessage.ChangeAnswer && pump.CutOff.Add(0);

        var created = pump.Change(1, checkpoint, new ContentOp.CreateSection(default, AisTime.End, new byte[] { 3 }));

        Assert.Equal(AisStatus.Ok, created.Status);
        Assert.Equal([3], pump.Read(2, checkpoint, new ReadElement(created.GeneratedId, 0, ReadElement.Whole)).Data().Single().ToArray());
        Assert.Equal(1, pump.Status(2, checkpoint).Sections);
    }

    [Fact(DisplayName = "Who tracks no longer is told nothing more; who tracks what does not exist, or is being filled, is refused")]
    public void Tracking()
    {
        var pump = new MachinePump(2, members: 1);
        var checkpoint = pump.Create(0, Synchronous);
        Assert.Equal(AisStatus.NotExist, Track(0, new IncarnationId(Guid.NewGuid())));
        Assert.Empty(pump.Ask<Tracked>(0, (number, _) => new TrackFrom(number, checkpoint, null)).Missed!); // From now on.
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 })).Status);
        Assert.Single(pump.Pushed);

        Assert.Equal(AisStatus.Ok, pump.Ask<Done>(0, (number, _) => new Untrack(number, checkpoint)).Status);
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.Overwrite(Section, new byte[] { 2 })).Status);
        Assert.Single(pump.Pushed);

        pump.Loses = (_, message) => message is HostMessage.FillPiece;
        pump.Join(pump.Hosts);
        Assert.Equal(AisStatus.TryAgain, Track(1, checkpoint));

        AisStatus Track(int host, IncarnationId incarnation) => pump.Ask<Done>(host, (number, _) => new Track(number, incarnation)).Status;
    }
}

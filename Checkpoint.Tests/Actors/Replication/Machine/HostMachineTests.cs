using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

public sealed class HostMachineTests
{
    private static readonly CreationAttributes Synchronous = new(CreationFlags.WriteAllReplicas, 1 << 20, 0, 64, 1 << 20, 64);
    private static readonly SectionId Section = new("s");

    [Fact(DisplayName = "One of three waits without the others until an operator says that they are dead; of one that it hears nobody can say so")]
    public void Declared_dead()
    {
        var pump = new MachinePump(3);
        Assert.Equal(AisStatus.BadOperation, Declare(1));

        pump.CutOff.UnionWith([1, 2]);
        pump.Pass(TimeSpan.FromSeconds(3));
        Assert.NotEqual(AisStatus.Ok, pump.TryCreate(0, Synchronous, "safCkpt=waits").Status);
        Assert.Equal(AisStatus.Ok, Declare(1, 2));

        pump.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(pump.Hosts[0], Assert.Single(pump.Newest!.Hosts));
        Assert.Equal(AisStatus.Ok, pump.TryCreate(0, Synchronous, "safCkpt=goes-on").Status);
        Assert.Equal(AisStatus.Ok, Declare(1)); // Said again it changes nothing.

        AisStatus Declare(params int[] hosts) => pump.Ask<Done>(0, (number, _) => new DeclareDead(number, [.. hosts.Select(host => pump.Hosts[host])])).Status;
    }

    [Fact(DisplayName = "A host that goes silent is missed for its detection, and then for its lease; both are told")]
    public void Takeover()
    {
        var pump = new MachinePump(3);
        Assert.Equal((0, 0), (Figures().Decided.Counts.Sum(), Figures().Started.Counts.Sum()));
        List<(int Host, string Text)> lines = [];
        pump.Logged = (host, text) => lines.Add((host, text));

        pump.CutOff.Add(0);
        pump.Pass(TimeSpan.FromSeconds(3));

        var (decided, started) = (Figures().Decided, Figures().Started);
        Assert.Equal((1, 1), (decided.Counts.Sum(), started.Counts.Sum()));
        Assert.InRange(decided.Sum, MachinePump.Options.Detection, MachinePump.Options.Detection + (2 * MachinePump.Options.Heartbeat));
        Assert.InRange(decided.Sum + started.Sum, MachinePump.Options.Lease, MachinePump.Options.Lease + MachinePump.Options.Heartbeat);

        var takeover = Assert.Single(pump.Machines[1].Takeovers.Read());
        Assert.Equal((pump.Hosts[0], decided.Sum, decided.Sum + started.Sum), (takeover.Without, takeover.Decided, takeover.Served));
        Assert.InRange(takeover.Found, MachinePump.Options.Detection, takeover.Decided);
        Assert.InRange(takeover.Leased!.Value, MachinePump.Options.Lease, takeover.Served);
        Assert.Contains(
            $"{Ms(takeover.Served)} ms after the last message from {pump.Hosts[0]} (found {Ms(takeover.Found)}, decided {Ms(takeover.Decided)}, leased {Ms(takeover.Leased.Value)})",
            Assert.Single(lines, line => line.Host == 1 && line.Text.Contains("is started", StringComparison.Ordinal)).Text,
            StringComparison.Ordinal);

        static long Ms(long nanoseconds) => nanoseconds / AisTime.NanosecondsPerMillisecond;

        AgentFigures Figures() => pump.Ask<AgentFigures>(1, (number, _) => new GetAgentFigures(number));
    }

    [Fact(DisplayName = "Of two hosts that go at once each is counted and listed, and the first calls after it belong to both")]
    public void Takeover_from_two()
    {
        var pump = new MachinePump(5);
        pump.CutOff.UnionWith([0, 3]);
        pump.Pass(TimeSpan.FromSeconds(3));

        var figures = pump.Ask<AgentFigures>(1, (number, _) => new GetAgentFigures(number));
        Assert.Equal((2, 2), (figures.Decided.Counts.Sum(), figures.Started.Counts.Sum()));
        Assert.Equal([pump.Hosts[0], pump.Hosts[3]], pump.Machines[1].Takeovers.Read().Select(row => row.Without).Order());

        pump.Machines[1].Takeovers.Answered(CallKind.Open, pump.Now);
        Assert.All(pump.Machines[1].Takeovers.Read(), row => Assert.InRange(row.Opened ?? 0, row.Served, long.MaxValue));
    }

    [Fact(DisplayName = "A host that leaves is not missed: there is no takeover from it")]
    public void Left()
    {
        var pump = new MachinePump(3);

        pump.Step(0, new MachineInput.Retire());
        pump.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(pump.Hosts[1..], pump.Newest!.Hosts);
        Assert.Empty(pump.Machines[1].Takeovers.Read());
    }

    [Fact(DisplayName = "A host that hears all others, but is not answered, says for how long it has no lease, and once in its log")]
    public void Without_lease()
    {
        var pump = new MachinePump(3);
        Assert.Equal((true, null), Lease());
        List<string> lines = [];
        pump.Logged = (host, text) => { if (host == 1 && text.Contains("lease", StringComparison.Ordinal)) lines.Add(text); };

        pump.Loses = (to, message) => message is HostMessage.BeatAck && to == 1;
        pump.Pass(TimeSpan.FromSeconds(2));

        var (serves, without) = Lease();
        Assert.False(serves);
        Assert.InRange(without!.Value, AisTime.NanosecondsPerSecond, 2 * AisTime.NanosecondsPerSecond);
        Assert.StartsWith("no lease of view 2 for 10", Assert.Single(lines), StringComparison.Ordinal);

        pump.Loses = (_, _) => false;
        pump.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal((true, null), Lease());
        Assert.StartsWith("this host has the lease of view 2 again, after 1", lines[^1], StringComparison.Ordinal);

        (bool Serves, long? Without) Lease() => pump.Ask<AgentFigures>(1, (number, _) => new GetAgentFigures(number)) is var figures
            ? (figures.Serving, figures.WithoutLease)
            : default;
    }

    [Fact(DisplayName = "A section expires on every host by one ordered update of the orderer, and trackers hear of it")]
    public void Expiry()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous);
        Assert.Equal(AisStatus.Ok, pump.Ask<Done>(1, (number, _) => new Track(number, checkpoint)).Status);
        Assert.Equal(AisStatus.Ok, pump.Change(1, checkpoint, new ContentOp.CreateSection(Section, pump.WallNow + AisTime.NanosecondsPerSecond, new byte[] { 1 })).Status);
        pump.Pass(TimeSpan.FromSeconds(0.5));
        Assert.Equal((1, 1), (pump.Status(0, checkpoint).Sections, pump.Status(1, checkpoint).Sections));

        pump.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal((0, 0), (pump.Status(0, checkpoint).Sections, pump.Status(1, checkpoint).Sections));
        Assert.Equal(
            [(2L, SectionChangeKind.Created), (3L, SectionChangeKind.Expired)],
            pump.Pushed.Cast<Update>().Select(update => (update.Position, update.Changes.Single().Kind)));
    }

    [Fact(DisplayName = "What a host cannot hold is refused before anything is sent, with the limit and the value; smaller updates go on")]
    public void Quota()
    {
        var pump = new MachinePump(2, MachinePump.Options with { BytesMax = 100_000 });
        var checkpoint = pump.Create(0, Synchronous);
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[10_000])).Status);

        var refused = pump.Change(0, checkpoint, new ContentOp.Overwrite(Section, new byte[95_000]));

        Assert.Equal(AisStatus.NoResources, refused.Status);
        Assert.Equal($"this host holds {pump.Machines[0].Replicas.BytesUsed} bytes and its limit is 87500", refused.Reason);
        pump.Pass(TimeSpan.FromMilliseconds(50));
        Assert.Equal((2, 2), (pump.Status(0, checkpoint).Position, pump.Status(1, checkpoint).Position));
        Assert.Equal(AisStatus.Ok, pump.Change(1, checkpoint, new ContentOp.Overwrite(Section, new byte[5_000])).Status);
    }

    [Fact(DisplayName = "What has just been written is not counted twice against the next write")]
    public void Quota_after_writes()
    {
        var pump = new MachinePump(1, MachinePump.Options with { BytesMax = 100_000 });
        var checkpoint = pump.Create(0, Synchronous);
        for (var i = 0; i < 4; i++)
            Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(new SectionId($"s{i}"), AisTime.End, new byte[8_000])).Status);

        var done = pump.Change(0, checkpoint, new ContentOp.Overwrite(new SectionId("s0"), new byte[40_000]));

        Assert.Equal((AisStatus.Ok, null), (done.Status, done.Reason));
    }

    [Fact(DisplayName = "A client that makes empty sections until it is refused gets NO_RESOURCES, and everybody else's updates go on")]
    public void Quota_of_empty_sections()
    {
        var pump = new MachinePump(2, MachinePump.Options with { BytesMax = 100_000 });
        var other = pump.Create(1, Synchronous, "safCkpt=other");
        Assert.Equal(AisStatus.Ok, pump.Change(1, other, new ContentOp.CreateSection(Section, AisTime.End, new byte[5_000])).Status);
        var greedy = pump.Create(0, Synchronous with { MaxSections = 10_000 });
        ContentResult last;
        var count = 0;
        do
            last = pump.Change(0, greedy, new ContentOp.CreateSection(new SectionId($"s{count++}"), AisTime.End, default));
        while (last.Status == AisStatus.Ok && count < 1_000);

        Assert.Equal(AisStatus.NoResources, last.Status);
        var needed = LogEntry.OverheadBytes + SectionPages.FootprintOf($"s{count - 1}".Length, 0);
        Assert.Equal($"{pump.Hosts[1]} takes 36 more bytes from this host, and the update has {needed}", last.Reason);
        Assert.All([0, 1, 0, 1], host =>
        {
            pump.Pass(TimeSpan.FromMilliseconds(100)); // What a host holds is counted anew at each heartbeat.
            Assert.Equal((AisStatus.Ok, null), pump.Change(host, other, new ContentOp.Overwrite(Section, new byte[5_000])) is var done ? (done.Status, done.Reason) : default);
        });
        Assert.Equal(AisStatus.NoResources, pump.Change(1, other, new ContentOp.Overwrite(Section, new byte[60_000])).Status);
    }

    [Fact(DisplayName = "Updates that a waiting newcomer will get within its snapshot use up nobody's credit")]
    public void Credit_of_a_newcomer()
    {
        var pump = new MachinePump(2, MachinePump.Options with { BytesMax = 1_000_000, FillsMax = 0 }, members: 1);
        var checkpoint = pump.Create(0, Synchronous);
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[20_000])).Status);
        pump.Join(pump.Hosts);
        Assert.Equal(2, pump.Newest!.Hosts.Length);

        for (var count = 0; count < 100; count++)
        {
            Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.Overwrite(Section, new byte[20_000])).Status);
            pump.Pass(TimeSpan.FromMilliseconds(100)); // What a host holds is counted anew at each heartbeat.
        }
    }

    [Fact(DisplayName = "An update that no link would take is refused with limit and value before it is ordered; the checkpoint goes on")]
    public void Too_big()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous with { MaxSectionSize = 64 << 20, CheckpointSize = 256 << 20 });
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 })).Status);
        var data = new byte[60 << 20];

        foreach (var host in new[] { 0, 1 })
        {
            var refused = pump.Change(host, checkpoint, new ContentOp.Write([new(Section, 0, data), new(Section, 0, data), new(Section, 0, data)]));
            Assert.Equal(AisStatus.NoResources, refused.Status);
            Assert.Contains($"{LinkCodec.UpdateMaxBytes}", refused.Reason);
        }

        pump.Pass(TimeSpan.FromMilliseconds(50));
        Assert.Equal((2, 2), (pump.Status(0, checkpoint).Position, pump.Status(1, checkpoint).Position));
        Assert.Equal(AisStatus.Ok, pump.Change(1, checkpoint, new ContentOp.Overwrite(Section, new byte[] { 2 })).Status);
    }

    [Fact(DisplayName = "A read that another host answers is asked again no sooner than its answer can be there")]
    public void Forwarded_read()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous with { Flags = CreationFlags.WriteActiveReplica, MaxSectionSize = 64 << 20, CheckpointSize = 64L << 26 });
        List<MachineOutput> outputs = [];
        var now = pump.Now;
        pump.Machines[1].Step(
            new MachineInput.Local(new Query(900, checkpoint, new QueryBody.Read([new(Section, 0, ReadElement.Whole)]), now + (30 * AisTime.NanosecondsPerSecond)), this), now, MachinePump.Wall, outputs);
        for (var tick = 0; tick < 40; tick++)
            pump.Machines[1].Step(MachineInput.Tick.Instance, now += 5 * AisTime.NanosecondsPerMillisecond, MachinePump.Wall, outputs);

        Assert.Single(outputs.OfType<MachineOutput.Send>(), send => send.Message is HostMessage.Query);
    }

    [Theory(DisplayName = "A host that leaves waits for a newcomer to hold what nobody else holds, and then nothing is lost; at its deadline it says what would be")]
    [InlineData(4, AisStatus.Ok)]
    [InlineData(0, AisStatus.Timeout)]
    public void Drain_of_the_only_copy(int fillsMax, AisStatus expected)
    {
        var pump = new MachinePump(2, MachinePump.Options with { FillsMax = fillsMax }, members: 1);
        var checkpoint = pump.Create(0, Synchronous);
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 })).Status);
        pump.Announce(pump.Hosts);
        pump.Pass(TimeSpan.FromMilliseconds(10));

        var drained = pump.Ask<Done>(0, (number, deadline) => new DrainHost(number, deadline));

        Assert.Equal(expected, drained.Status);
        if (expected == AisStatus.Ok)
            Assert.Equal((pump.Hosts[1], 1), (pump.Status(1, checkpoint).Orderer, pump.Status(1, checkpoint).Sections));
        else
            Assert.Contains("1 have no other full replica", drained.Reason);
    }

    [Fact(DisplayName = "While one host is out of memory no host creates or lengthens anything (NO_MEMORY) and nothing changes anywhere; what fits goes on")]
    public void Out_of_memory()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous);
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[8])).Status);
        pump.Step(1, new MachineInput.Memory(IsExhausted: true));
        pump.Pass(TimeSpan.FromMilliseconds(10));

        ContentOp[] growing =
        [
            new ContentOp.CreateSection(new SectionId("t"), AisTime.End, default),
            new ContentOp.Overwrite(Section, new byte[9]),
            new ContentOp.Write([new(Section, 0, new byte[8]), new(Section, 4, new byte[5])]),
        ];
        foreach (var (host, op) in from host in new[] { 0, 1 } from op in growing select (host, op))
        {
            var refused = pump.Change(host, checkpoint, op);
            Assert.Equal((AisStatus.NoMemory, $"{pump.Hosts[1]} is out of memory"), (refused.Status, refused.Reason));
        }

        Assert.Equal([AisStatus.NoMemory, AisStatus.NoMemory], new[] { 0, 1 }.Select(host => pump.TryCreate(host, Synchronous, "safCkpt=b").Status));
        Assert.Empty(pump.Ask<Live>(0, (number, _) => new GetLive(number, new CheckpointName("safCkpt=b"))).Incarnations);
        Assert.Equal((2, 2), (pump.Status(0, checkpoint).Position, pump.Status(1, checkpoint).Position));

        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.Write([new(Section, 4, new byte[4])])).Status);
        Assert.Equal(AisStatus.Ok, pump.Change(1, checkpoint, new ContentOp.Overwrite(Section, new byte[7])).Status);
        pump.Step(1, new MachineInput.Memory(IsExhausted: false));
        pump.Pass(TimeSpan.FromMilliseconds(10));
        Assert.All(new[] { 0, 1 }, host => Assert.Equal(AisStatus.Ok, pump.TryCreate(host, Synchronous, $"safCkpt={host}").Status));
        Assert.All(growing, op => Assert.Equal(AisStatus.Ok, pump.Change(1, checkpoint, op).Status));
    }

    [Theory(DisplayName = "While the primary or a backup is at its memory limit, overwrites get TRY_AGAIN and deletions go on")]
    [InlineData(0)]
    [InlineData(1)]
    public void At_the_memory_limit(int host)
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous);
        pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[8]));
        pump.Change(0, checkpoint, new ContentOp.CreateSection(new("t"), AisTime.End, new byte[8]));
        pump.Step(host, new MachineInput.Memory(IsExhausted: true, IsCritical: true));
        pump.Pass(TimeSpan.FromMilliseconds(10));

        Assert.Equal(AisStatus.TryAgain, pump.Change(0, checkpoint, new ContentOp.Overwrite(Section, new byte[8])).Status);
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.DeleteSection(new("t"))).Status);
        pump.Step(host, new MachineInput.Memory(IsExhausted: true));
        pump.Pass(TimeSpan.FromMilliseconds(10));
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.Overwrite(Section, new byte[8])).Status);
    }

    [Fact(DisplayName = "Writes wait while a host that catches up keeps too many of them, and go on when it has its table")]
    public void Backlog_limit()
    {
        var pump = new MachinePump(2, MachinePump.Options with { BacklogBytesMax = 8 }, members: 1);
        var checkpoint = pump.Create(0, Synchronous);
        pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[8]));
        pump.Loses = (_, message) => message is HostMessage.FillPiece;
        pump.Join(pump.Hosts);

        Assert.Equal([AisStatus.Ok, AisStatus.TryAgain], [Overwrite(), Overwrite()]);
        pump.Loses = (_, _) => false;
        Assert.Equal(AisStatus.Ok, Overwrite());

        AisStatus Overwrite() => pump.Change(0, checkpoint, new ContentOp.Overwrite(Section, new byte[8])).Status;
    }

    [Fact(DisplayName = "A drained host orders nothing more, and its sessions' writes go on through the other hosts")]
    public void Drain()
    {
        var pump = new MachinePump(3);
        var checkpoint = pump.Create(0, Synchronous);
        Assert.Equal(pump.Hosts[0], pump.Status(2, checkpoint).Orderer);

        Assert.Equal(AisStatus.Ok, pump.Ask<Done>(0, (number, deadline) => new DrainHost(number, deadline)).Status);

        Assert.NotEqual(pump.Hosts[0], pump.Status(2, checkpoint).Orderer);
        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 })).Status);
    }

    [Fact(DisplayName = "A collocated asynchronous checkpoint has no active replica until one is set, and it is where it was set")]
    public void Collocated()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous with { Flags = CreationFlags.WriteActiveReplica | CreationFlags.Collocated });
        var create = new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 });
        Assert.Equal(AisStatus.NotExist, pump.Change(1, checkpoint, create).Status);
        Assert.Equal(AisStatus.NotExist, pump.Query(1, checkpoint, new QueryBody.Describe()).Status);

        Assert.Equal(AisStatus.Ok, pump.Ask<Done>(0, (number, deadline) => new Control(number, checkpoint, new ControlBody.AddReplica(pump.Hosts[1]), deadline)).Status);
        Assert.Equal(AisStatus.Ok, pump.Ask<Done>(0, (number, deadline) => new Control(number, checkpoint, new ControlBody.SetActive(pump.Hosts[1]), deadline)).Status);

        Assert.Equal(AisStatus.Ok, pump.Change(0, checkpoint, create).Status);
        Assert.Equal((pump.Hosts[1], pump.Hosts[1]), (pump.Status(0, checkpoint).Active, pump.Status(0, checkpoint).Orderer));
        Assert.Equal(2, pump.Status(0, checkpoint).ReplicaHosts.Count);
    }

    [Fact(DisplayName = "A host that is cut off, and doubts one of the others sooner, does not spoil the majority's view")]
    public void Cut_off_with_doubts()
    {
        var pump = new MachinePump(3);
        Assert.Equal(3, pump.Newest!.Hosts.Length);

        pump.CutOff.Add(2);
        pump.Step(2, new MachineInput.Suspect(pump.Hosts[0])); // Its connection to this one ended at once.
        pump.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(pump.Hosts[..2], pump.Newest.Hosts.Order());
    }

    [Theory(DisplayName = "A host whose connections were reset is left out only if it takes no new ones")]
    [InlineData(true)]
    [InlineData(false)]
    public void Reset(bool isListening)
    {
        var pump = new MachinePump(3);
        var view = pump.Newest!.Number;
        if (isListening)
            pump.Listening.Add(2);

        pump.CutOff.Add(2); // Until there are other connections.
        pump.Step(0, new MachineInput.Suspect(pump.Hosts[2]));
        pump.Step(1, new MachineInput.Suspect(pump.Hosts[2]));
        pump.Pass(TimeSpan.FromMilliseconds(180));
        pump.CutOff.Remove(2);
        pump.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(isListening, pump.Newest!.Number == view);
    }

    [Theory(DisplayName = "A host whose link has ended and whose port refuses is left out within 50 ms, whenever the next heartbeat is due; its lease is waited for")]
    [InlineData(0)]
    [InlineData(25)]
    [InlineData(50)]
    public void Refusing(int phaseMilliseconds)
    {
        var pump = new MachinePump(3);
        pump.Pass(TimeSpan.FromMilliseconds(phaseMilliseconds));
        pump.CutOff.Add(2);
        foreach (var host in new[] { 0, 1 })
        {
            pump.Step(host, new MachineInput.Suspect(pump.Hosts[2]));
            pump.Step(host, new MachineInput.Refuses(pump.Hosts[2]));
        }

        pump.Pass(TimeSpan.FromMilliseconds(50));
        Assert.Equal(pump.Hosts[..2], pump.Newest!.Hosts.Order());
        while (pump.Machines[2].HasLeaseAt(pump.Now))
            pump.Pass(TimeSpan.FromMilliseconds(5));
        Assert.False(pump.Machines[0].Serves.IsServing);
        pump.Pass(TimeSpan.FromMilliseconds(100));
        Assert.True(pump.Machines[0].Serves.IsServing);
    }

    [Theory(DisplayName = "A host that a filter cuts off from one host, and 30 ms later from the other, does not spoil the majority's view")]
    [InlineData(0)]
    [InlineData(25)]
    [InlineData(50)]
    public void Cut_off_one_by_one(int phaseMilliseconds)
    {
        var pump = new MachinePump(3);
        pump.Pass(TimeSpan.FromMilliseconds(phaseMilliseconds));
        pump.Apart.UnionWith([0, 1]);
        pump.Step(0, new MachineInput.Suspect(pump.Hosts[1]));
        pump.Step(0, new MachineInput.Refuses(pump.Hosts[1]));
        pump.Pass(TimeSpan.FromMilliseconds(30));

        pump.CutOff.Add(0);
        pump.Pass(TimeSpan.FromSeconds(3));

        Assert.Equal(pump.Hosts[1..], pump.Newest!.Hosts.Order());
    }

    [Theory(DisplayName = "A port that refuses for a moment, and then takes connections again, costs its host nothing")]
    [InlineData(2)]
    [InlineData(3)]
    public void Refusing_for_a_moment(int hosts)
    {
        var pump = new MachinePump(hosts);
        var view = pump.Newest!.Number;
        pump.Apart.UnionWith([0, 1]); // Until there are other connections.
        pump.Step(0, new MachineInput.Suspect(pump.Hosts[1]));
        pump.Step(0, new MachineInput.Refuses(pump.Hosts[1]));
        pump.Pass(TimeSpan.FromMilliseconds(15));

        pump.Listening.Add(1);
        pump.Pass(TimeSpan.FromMilliseconds(150));
        pump.Apart.Clear();
        pump.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(view, pump.Newest!.Number);
    }

    [Fact(DisplayName = "A refusal that comes after the host's next heartbeat costs it nothing")]
    public void Refusal_comes_late()
    {
        var pump = new MachinePump(3);
        var view = pump.Newest!.Number;
        pump.Step(0, new MachineInput.Suspect(pump.Hosts[2]));
        pump.Pass(TimeSpan.FromMilliseconds(90));
        pump.CutOff.Add(2);

        pump.Step(0, new MachineInput.Refuses(pump.Hosts[2]));
        pump.Pass(TimeSpan.FromMilliseconds(100));

        Assert.Equal(view, pump.Newest!.Number);
    }

    [Fact(DisplayName = "A deleted incarnation is nowhere once that is answered, and deleting it again is Ok")]
    public void Deletion()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous);
        Assert.Equal(AisStatus.Ok, pump.Ask<Done>(1, (number, _) => new Track(number, checkpoint)).Status);

        Assert.Equal(AisStatus.Ok, pump.Ask<Done>(1, (number, deadline) => new Control(number, checkpoint, new ControlBody.Delete(), deadline)).Status);

        Assert.Empty(pump.Ask<Live>(1, (number, _) => new GetLive(number, new CheckpointName("safCkpt=a"))).Incarnations);
        Assert.Equal(AisStatus.NotExist, pump.Change(0, checkpoint, new ContentOp.DeleteSection(Section)).Status);
        Assert.Equal(AisStatus.Ok, pump.Ask<Done>(0, (number, deadline) => new Control(number, checkpoint, new ControlBody.Delete(), deadline)).Status);
        Assert.Equal([new Gone(checkpoint)], pump.Pushed);
    }

    [Theory(DisplayName = "The primary's clock says whether an expiration is past, and only one over a year past means for ever")]
    [InlineData(+3600)]
    [InlineData(-3600)]
    public void Past_expiration(int ordererAheadSeconds)
    {
        const PastExpiration OpenSaf = PastExpiration.IsForEverAtCreate | PastExpiration.IsRefusedAtSet;
        var pump = new MachinePump(2) { WallAhead = host => host == 0 ? ordererAheadSeconds * AisTime.NanosecondsPerSecond : 0 };
        var checkpoint = pump.Create(0, Synchronous);
        var soon = pump.WallNow + (1800 * AisTime.NanosecondsPerSecond);
        var isPast = ordererAheadSeconds > 0;

        foreach (var host in new[] { 0, 1 })
        {
            var section = new SectionId($"s{host}");
            Assert.Equal(AisStatus.Ok, Change(host, new ContentOp.CreateSection(section, soon, default)).Status);
            pump.Pass(TimeSpan.FromSeconds(1)); // Were it due, it would be gone.
            Assert.Equal(isPast ? null : soon, ExpirationOf(section));

            var mistaken = new SectionId($"duration{host}");
            Assert.Equal(AisStatus.Ok, Change(host, new ContentOp.CreateSection(mistaken, AisTime.NanosecondsPerSecond, default)).Status);
            pump.Pass(TimeSpan.FromSeconds(1));
            Assert.Equal(AisTime.End, ExpirationOf(mistaken));
            Assert.Equal(isPast ? AisStatus.InvalidParam : AisStatus.Ok, Change(host, new ContentOp.SetExpiration(mistaken, soon)).Status);
        }

        ContentResult Change(int host, ContentOp op) => pump.Ask<ChangeAnswer>(host, (number, deadline) => new Change(
            number, checkpoint, new SessionId(new Guid(host + 1, 0, 0, new byte[8])), 7, op, deadline) { Past = OpenSaf }).Result;

        long? ExpirationOf(SectionId section) => pump.Query(1, checkpoint, new QueryBody.DescribeSections([section]))
            .As<QueryResult.SectionsDescribed>().Descriptors[0]?.ExpirationTime;
    }

    [Fact(DisplayName = "A section that openais creates without an active replica, from any host, is there once a replica is active")]
    public void Create_without_active()
    {
        var pump = new MachinePump(2);
        var checkpoint = pump.Create(0, Synchronous with { Flags = CreationFlags.WriteActiveReplica | CreationFlags.Collocated });

        Assert.Equal(AisStatus.NotExist, Create(1, needsNoActive: false));
        Assert.Equal(AisStatus.Ok, Create(0, needsNoActive: true));
        Assert.Equal(AisStatus.Ok, Create(1, needsNoActive: true));
        Assert.Equal(AisStatus.NotExist, Create(0, needsNoActive: false));

        foreach (var body in new ControlBody[] { new ControlBody.AddReplica(pump.Hosts[1]), new ControlBody.SetActive(pump.Hosts[1]) })
            Assert.Equal(AisStatus.Ok, pump.Ask<Done>(1, (number, deadline) => new Control(number, checkpoint, body, deadline)).Status);
        Assert.Equal(2, pump.Query(1, checkpoint, new QueryBody.List(SectionsChosen.Any, 0)).As<QueryResult.Listed>().Ids.Count);

        AisStatus Create(int host, bool needsNoActive) => pump.Ask<ChangeAnswer>(host, (number, deadline) => new Change(
            number, checkpoint, new SessionId(new Guid(host + 1, 0, 0, new byte[8])), 7, new ContentOp.CreateSection(new($"s{host}"), AisTime.End, default), deadline)
        {
            NeedsNoActive = needsNoActive,
        }).Result.Status;
    }

    [Fact(DisplayName = "That the journal is away stands in the status of a host that had no need of it, and goes when it is back")]
    public void Journal_away()
    {
        var pump = new MachinePump(2);
        Assert.False(pump.Machines[1].Status().JournalAway);

        pump.IsJournalAway = true;
        pump.Pass(AisTime.ToTimeSpan(MachinePump.Options.JournalLook + AisTime.NanosecondsPerSecond));
        Assert.All(pump.Machines, machine => Assert.Equal((true, true), (machine.Status().JournalAway, machine.Status().Serving)));

        pump.IsJournalAway = false;
        pump.Pass(AisTime.ToTimeSpan(2 * MachinePump.Options.JournalRetry));
        Assert.All(pump.Machines, machine => Assert.False(machine.Status().JournalAway));
    }

    [Fact(DisplayName = "A host that stood still longer than its lease answers no read before it has the lease again")]
    public void Lease()
    {
        var pump = new MachinePump(3);
        var checkpoint = pump.Create(0, Synchronous);
        List<MachineOutput> outputs = [];
        var late = 100 * AisTime.NanosecondsPerSecond;

        pump.Machines[2].Step(
            new MachineInput.Local(new Query(900, checkpoint, new QueryBody.Describe(), late + AisTime.NanosecondsPerSecond), this), late, MachinePump.Wall, outputs);
        Assert.DoesNotContain(outputs, output => output is MachineOutput.Reply);
        pump.Machines[2].Step(MachineInput.Tick.Instance, late + (2 * AisTime.NanosecondsPerSecond), MachinePump.Wall, outputs);

        var reply = Assert.IsType<QueryAnswer>(Assert.Single(outputs.OfType<MachineOutput.Reply>()).Message);
        Assert.Equal(AisStatus.TryAgain, reply.Status);
    }
}

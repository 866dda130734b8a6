using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Cluster;
using Akka.Remote;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Content;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>What the agent adds to the machine: links, clock, faults, and who is told of what. No host is missed by its silence here.</summary>
public sealed class ReplicaAgentTests
{
    private static readonly SectionId Section = new("s");

    private readonly AgentHost.SharedRows _rows = new();

    [Fact(DisplayName = "A large write ends while small ones of another checkpoint never pause")]
    public async Task Large_beside_small()
    {
        await using var a = await AgentHost.StartAsync(_rows);
        await AgentHost.JoinAsync(a);
        var (_, small) = await a.CreateAsync("safCkpt=small");
        var (_, large) = await a.CreateAsync("safCkpt=large");
        Assert.Equal(AisStatus.Ok, (await a.ChangeAsync(small, new ContentOp.CreateSection(Section, AisTime.End, default))).Status);

        var written = a.ChangeAsync(large, new ContentOp.CreateSection(Section, AisTime.End, new byte[AgentHost.SectionBytesMax]));
        while (!written.IsCompleted)
            Assert.Equal(AisStatus.Ok, (await a.ChangeAsync(small, new ContentOp.Overwrite(Section, new byte[] { 7 }))).Status);

        Assert.Equal(AisStatus.Ok, (await written).Status);
    }

    [Fact(DisplayName = "What is written at one host is read at the other and shown to both maps; the figures count it, and the link between them")]
    public async Task Pair()
    {
        await using var a = await AgentHost.StartAsync(_rows);
        await using var b = await AgentHost.StartAsync(_rows);
        await AgentHost.JoinAsync(a, b);
        var (_, checkpoint) = await a.CreateAsync("safCkpt=a");

        Assert.Equal(AisStatus.Ok, (await b.ChangeAsync(checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 7 }))).Status);

        Assert.Equal([7], await a.ReadAsync(checkpoint, Section));
        foreach (var host in new[] { a, b })
        {
            var batch = await host.Map.OfAsync<SectionMapProtocol.Batch>(batch => batch.Messages.OfType<SectionMapProtocol.PartsChanged>().Any());
            Assert.Equal(checkpoint, batch.Messages.OfType<SectionMapProtocol.PartsChanged>().First().Incarnation);
        }

        var figures = await b.AskAsync<AgentFigures>((number, _) => new GetAgentFigures(number));
        Assert.Equal((true, 1, 0, 1L), (figures.Serving, figures.Checkpoints, figures.Ordered, figures.Sections));
        var link = Assert.Single(figures.Links).Row;
        Assert.Equal((a.Id, SessionProtocol.LinkEnds.In | SessionProtocol.LinkEnds.Out), (link.Host, link.Control));
        var status = await a.AskAsync<AgentStatus>((number, _) => new GetAgentStatus(number));
        Assert.True(Assert.Single(status.Links).BytesReceived > 0);
    }

    [Fact(DisplayName = "A host whose process has ended is left out as soon as the kernel says so, and what it ordered goes on")]
    public async Task Killed()
    {
        await using var a = await AgentHost.StartAsync(_rows);
        await using var b = await AgentHost.StartAsync(_rows);
        await AgentHost.JoinAsync(a, b);
        var (_, checkpoint) = await a.CreateAsync("safCkpt=a");

        await a.KillAsync();

        await b.ServesAsync(b);
        Assert.Equal(AisStatus.Ok, (await b.ChangeAsync(checkpoint, new ContentOp.CreateSection(Section, AisTime.End, default))).Status);
    }

    [Fact(DisplayName = "A host that retires is not waited for: the other one serves alone though it knows nobody to be dead")]
    public async Task Retired()
    {
        await using var a = await AgentHost.StartAsync(_rows);
        await using var b = await AgentHost.StartAsync(_rows);
        await AgentHost.JoinAsync(a, b);
        var (_, checkpoint) = await a.CreateAsync("safCkpt=a");

        Assert.Equal(AisStatus.Ok, (await a.AskAsync<Done>((number, deadline) => new DrainHost(number, deadline))).Status);
        Assert.Same(ReplicaAgent.RetireNow.Instance, await a.Agent.Ask(ReplicaAgent.RetireNow.Instance, AgentHost.Patience));

        await b.ServesAsync(b);
        Assert.Equal(AisStatus.Ok, (await b.ChangeAsync(checkpoint, new ContentOp.CreateSection(Section, AisTime.End, default))).Status);
    }

    [Fact(DisplayName = "A vector that takes long to encode and to apply reaches the other host, and who tracks the checkpoint there is told of it once")]
    public async Task Vector()
    {
        await using var a = await AgentHost.StartAsync(_rows);
        await using var b = await AgentHost.StartAsync(_rows);
        await AgentHost.JoinAsync(a, b);
        var (_, checkpoint) = await a.CreateAsync("safCkpt=a");
        Assert.Equal(AisStatus.Ok, (await a.ChangeAsync(checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 }))).Status);
        Assert.Equal([1], await b.ReadAsync(checkpoint, Section)); // It has applied that, and tells nobody of it later.
        using var tracker = Inbox.Create(b.System);
        tracker.Send(b.Agent, new Track(1, checkpoint));
        Assert.Equal(AisStatus.Ok, ((Done)await tracker.ReceiveAsync(AgentHost.Patience)).Status);

        var vector = Enumerable.Range(0, 5_000).Select(index => new WriteElement(Section, 0, new[] { (byte)index })).ToArray();
        Assert.Equal(AisStatus.Ok, (await b.ChangeAsync(checkpoint, new ContentOp.Write(vector))).Status);

        Assert.Equal((checkpoint, 3L), await tracker.ReceiveAsync(AgentHost.Patience) is Update update ? (update.Incarnation, update.Position) : default);
        Assert.Equal([4_999 % 256], await a.ReadAsync(checkpoint, Section));
    }

    [Fact(DisplayName = "A message that cannot be read is dropped with a line in the log, and the host goes on")]
    public async Task Unreadable()
    {
        await using var host = await AgentHost.StartAsync(_rows);
        await host.ServesAsync(host);
        var frame = new WireWriter();
        LinkCodec.Encode(frame, new LinkPiece.Whole(new byte[] { 255, 1, 2 }));
        var hello = LinkHelloCodec.Encode(new LinkHello(LinkKind.Control, Guid.Empty, new HostId("127.0.0.1:1", 1), host.Id));

        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, host.LinkPort);
        await socket.SendAsync((byte[])[.. BitConverter.GetBytes(hello.Length), .. hello, .. BitConverter.GetBytes(frame.Length), .. frame.Written.Span]);

        await host.LogsAsync("Dropped a message from 127.0.0.1:1");
        Assert.Equal(AisStatus.Ok, (await host.CreateAsync("safCkpt=a")).Status);
    }

    [Fact(DisplayName = "A call that has no bytes for the host which orders is not sent: the log says what it was, its client gets TIMEOUT, and the next one is done")]
    public async Task Without_bytes()
    {
        await using var a = await AgentHost.StartAsync(_rows);
        await using var b = await AgentHost.StartAsync(_rows);
        await AgentHost.JoinAsync(a, b);
        var (_, checkpoint) = await a.CreateAsync("safCkpt=a");

        Assert.Equal(AisStatus.Timeout, (await b.ChangeAsync(checkpoint, CountedElements.Broken(0, [new WriteElement(Section, 0, new byte[1])]), seconds: 1)).Status);

        await b.LogsAsync("A Change message for another host could not be encoded, and was dropped");
        Assert.Equal(AisStatus.Ok, (await b.ChangeAsync(checkpoint, new ContentOp.CreateSection(Section, AisTime.End, default))).Status);
    }

    [Fact(DisplayName = "A host that is told to throw while it applies one checkpoint's update sets that one aside and says so in its log; others go on")]
    public async Task Throws()
    {
        await using var host = await AgentHost.StartAsync(_rows);
        await host.ServesAsync(host);
        var (_, checkpoint) = await host.CreateAsync("safCkpt=a");

        host.Faults.Set(FaultSettings.None with { Throw = new ContentThrow(ContentStep.Apply, new CheckpointName("safCkpt=a")) });
        Assert.Equal(AisStatus.Library, (await host.ChangeAsync(checkpoint, new ContentOp.CreateSection(Section, AisTime.End, default))).Status);

        Assert.Equal(Akka.Event.LogLevel.ErrorLevel, (await host.LogsAsync("safCkpt=a, incarnation")).LogLevel());
        Assert.Equal(AisStatus.Ok, (await host.CreateAsync("safCkpt=b")).Status);
    }

    [Fact(DisplayName = "A host that is told to lose what the others send gets nothing, and what it has missed when that is over")]
    public async Task Drop()
    {
        await using var a = await AgentHost.StartAsync(_rows);
        await using var b = await AgentHost.StartAsync(_rows);
        await AgentHost.JoinAsync(a, b);
        var (_, checkpoint) = await a.CreateAsync("safCkpt=a");
        var create = new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 });

        b.Faults.Set(FaultSettings.None with { Drop = 1 });
        Assert.Equal(AisStatus.Timeout, (await a.ChangeAsync(checkpoint, create, seconds: 1)).Status);

        b.Faults.Set(FaultSettings.None);
        Assert.Equal(AisStatus.Exist, (await a.ChangeAsync(checkpoint, create)).Status);
        Assert.Equal([1], await b.ReadAsync(checkpoint, Section));
    }

    [Theory(DisplayName = "A letter comes to who takes the other host's letters, whole or in parcels, with the run that sent it")]
    [InlineData(1)]
    [InlineData(3 * LinkCodec.ParcelMaxBytes)]
    public async Task Letter(int bytes)
    {
        await using var a = await AgentHost.StartAsync(_rows);
        await using var b = await AgentHost.StartAsync(_rows);
        using var addressee = Inbox.Create(b.System);
        addressee.Send(b.Agent, ReplicaAgent.TakeLetters.Instance);
        await AgentHost.JoinAsync(a, b);
        byte[] body = [.. Enumerable.Range(1, bytes).Select(i => (byte)i)];

        a.Agent.Tell(new ReplicaAgent.Post(b.Id, "d", body));

        var letter = Assert.IsType<ReplicaAgent.Delivered>(await addressee.ReceiveAsync(AgentHost.Patience));
        Assert.Equal((a.Id, "d"), (letter.From, letter.Manifest));
        Assert.Equal(body, letter.Body.ToArray());
    }

    [Fact(DisplayName = "With a run that Akka.Remote has quarantined the agent has no link any more")]
    public async Task Quarantined()
    {
        await using var a = await AgentHost.StartAsync(_rows);
        await using var b = await AgentHost.StartAsync(_rows);
        await AgentHost.JoinAsync(a, b);
        Assert.NotEqual(SessionProtocol.LinkEnds.None, await LinkAsync());

        a.System.EventStream.Publish(new QuarantinedEvent(b.Member.Address, b.Member.UniqueAddress.Uid));

        using var limit = new CancellationTokenSource(AgentHost.Patience);
        while (await LinkAsync() != SessionProtocol.LinkEnds.None)
            limit.Token.ThrowIfCancellationRequested();

        async Task<SessionProtocol.LinkEnds> LinkAsync() => Assert.Single((await a.AskAsync<AgentStatus>((number, _) => new GetAgentStatus(number))).Links).Control;
    }

    [Fact(DisplayName = "The place of a tracker that has ended is free for the next one")]
    public async Task Tracker()
    {
        await using var host = await AgentHost.StartAsync(_rows);
        await host.ServesAsync(host);
        var (_, checkpoint) = await host.CreateAsync("safCkpt=a");
        using var first = Inbox.Create(host.System);
        first.Send(host.Agent, new Track(1, checkpoint));
        Assert.Equal(AisStatus.Ok, ((Done)await first.ReceiveAsync(AgentHost.Patience)).Status);
        Assert.Equal(AisStatus.NoResources, await TrackAsync());

        host.System.Stop(first.Receiver);

        using var limit = new CancellationTokenSource(AgentHost.Patience);
        while (await TrackAsync() != AisStatus.Ok)
            limit.Token.ThrowIfCancellationRequested();

        async Task<AisStatus> TrackAsync() => (await host.AskAsync<Done>((number, _) => new Track(number, checkpoint))).Status;
    }

    [Fact(DisplayName = "A host that is told to have no memory refuses what grows from the next call on, and takes it again when it is told so")]
    public async Task No_memory()
    {
        await using var host = await AgentHost.StartAsync(_rows);
        await host.ServesAsync(host);

        host.Faults.Set(FaultSettings.None with { NoMemory = true });
        Assert.Equal(AisStatus.NoMemory, (await host.CreateAsync("safCkpt=a")).Status);
        host.Faults.Set(FaultSettings.None);
        Assert.Equal(AisStatus.Ok, (await host.CreateAsync("safCkpt=a")).Status);
    }

    [Fact(DisplayName = "A host that is told to stall handles each message of the others that much later, in order, and at once when that is over")]
    public async Task Stall()
    {
        var stall = TimeSpan.FromMilliseconds(300);
        await using var a = await AgentHost.StartAsync(_rows);
        await using var b = await AgentHost.StartAsync(_rows);
        await AgentHost.JoinAsync(a, b);
        var (_, checkpoint) = await a.CreateAsync("safCkpt=a");

        b.Faults.Set(FaultSettings.None with { Stall = stall });
        var began = TimeProvider.System.GetTimestamp();
        Assert.Equal(AisStatus.Ok, (await a.ChangeAsync(checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[] { 1 }))).Status);
        Assert.True(TimeProvider.System.GetElapsedTime(began) >= stall);

        b.Faults.Set(FaultSettings.None);
        Assert.Equal(AisStatus.Ok, (await a.ChangeAsync(checkpoint, new ContentOp.Overwrite(Section, new byte[] { 2 }))).Status);
        Assert.Equal([2], await b.ReadAsync(checkpoint, Section));
    }

    [Fact(DisplayName = "That the journal of views is away is logged with the reason and stands in the status; who is there goes on")]
    [Trait("Category", "Long")]
    public async Task Journal_away()
    {
        await using var a = await AgentHost.StartAsync(_rows);
        await a.ServesAsync(a);

        _rows.IsAway = true;

        await a.LogsAsync("The journal of views is unavailable: the test took it");
        Assert.True((await a.AskAsync<AgentStatus>((number, _) => new GetAgentStatus(number))).JournalAway);
        Assert.Equal(AisStatus.Ok, (await a.CreateAsync("safCkpt=a")).Status);
    }

    [Fact(DisplayName = "Who was removed after it had left has left; who was downed, or vanished on its way out, is only gone, and counts as alive until somebody knows more; applications do not count")]
    public async Task Members()
    {
        await using var host = await AgentHost.StartAsync(_rows);
        var member = host.Member;
        var exiting = member.Copy(MemberStatus.Leaving).Copy(MemberStatus.Exiting);
        Assert.Equal([typeof(MachineInput.Left), typeof(MachineInput.Membership)], Removed(MemberStatus.Exiting));
        Assert.Equal([typeof(MachineInput.Membership)], Removed(MemberStatus.Down));
        Assert.Equal([typeof(MachineInput.Membership)], Removed(MemberStatus.Exiting, new ClusterEvent.UnreachableMember(exiting)));
        Assert.Equal([typeof(MachineInput.Left), typeof(MachineInput.Membership)], Removed(MemberStatus.Exiting, new ClusterEvent.UnreachableMember(exiting), new ClusterEvent.ReachableMember(exiting)));

        await using var application = await AgentHost.StartAsync(_rows, role: "application");
        ClusterEvent.IClusterDomainEvent[] ofOthers = [new ClusterEvent.MemberUp(application.Member), new ClusterEvent.UnreachableMember(application.Member)];
        Assert.All(ofOthers, change => Assert.Empty(new ClusterWatch(Akka.Cluster.Cluster.Get(host.System)).Inputs(change)));

        IEnumerable<Type> Removed(MemberStatus before, params ClusterEvent.IClusterDomainEvent[] events)
        {
            var watch = new ClusterWatch(Akka.Cluster.Cluster.Get(host.System));
            Assert.Equal([host.Id], Assert.IsType<MachineInput.Membership>(Assert.Single(watch.Inputs(new ClusterEvent.MemberUp(member)))).Up);
            foreach (var change in events)
                Assert.Single(watch.Inputs(change).ToArray());
            return watch.Inputs(new ClusterEvent.MemberRemoved(exiting.Copy(MemberStatus.Removed), before)).ToArray().Select(input => input.GetType());
        }
    }
}

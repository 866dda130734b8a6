using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Remote;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication.Links;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Content;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Transport;

namespace Checkpoint.Tests.Actors.Replication;

/// <summary>Links between actor systems of this process, over real sockets.</summary>
[Trait("Category", "Long")]
public sealed class HostLinksTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-links-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "What one host sends arrives at the other, small and large, both ways; nobody was told a port")]
    public async Task Both_ways()
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();

        a.Send(b, new HostMessage.Recover(1));
        Assert.Equal((a.Id, new HostMessage.Recover(1)), await b.NextAsync());
        var large = new byte[5_000_000];
        new Random(1).NextBytes(large);
        b.Send(a, new HostMessage.FillPiece(7, default, 2, 4, true, large));
        b.Send(a, new HostMessage.Recover(2));
        var all = new[] { await a.NextAsync(), await a.NextAsync() };

        Assert.Contains((b.Id, new HostMessage.Recover(2)), all);
        Assert.True(large.AsSpan().SequenceEqual(all.Select(one => one.Message).OfType<HostMessage.FillPiece>().Single().Piece.Span));
    }

    [Fact(DisplayName = "The end of a deletion leaves with the next message to that host, or with the next tick")]
    public async Task No_hurry()
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();
        a.Send(b, new HostMessage.Recover(1));
        await b.NextAsync();

        a.Send(b, new HostMessage.Drop(1, default));
        a.Send(b, new HostMessage.Recover(2));
        Assert.Equal([new HostMessage.Drop(1, default), new HostMessage.Recover(2)], [(await b.NextAsync()).Message, (await b.NextAsync()).Message]);

        a.Send(b, new HostMessage.DropAck(1, default));
        a.Tick(TimeSpan.Zero);
        Assert.Equal(new HostMessage.DropAck(1, default), (await b.NextAsync()).Message);
    }

    [Theory(DisplayName = "Two hosts hear each other though one gave the other's address up while it connected to it, whoever speaks first then")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Given_up(bool isOtherFirst)
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();
        var (first, second) = isOtherFirst ? (b, a) : (a, b);

        a.System.EchoOf(b.System).Tell("this makes the connection");
        ((IRemoteActorRefProvider)((ExtendedActorSystem)a.System.System).Provider).Quarantine(b.System.Address, null);
        var heard = second.NextAsync();
        await LinkedHost.RepeatAsync(() => first.Send(second, new HostMessage.Recover(1)), heard);

        Assert.Equal((first.Id, new HostMessage.Recover(1)), await heard);
    }

    [Fact(DisplayName = "Who goes on sending to a run that is over, and is answered by the next one at its address, does not have their connection made anew")]
    public async Task Successor_answers()
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();
        var over = a.Id with { Uid = a.Id.Uid + 1 };

        await LinkedHost.RepeatAsync(() => b.Send(over, new HostMessage.Recover(1)), Task.Delay(2 * LinkedHost.DeafAfter, TimeProvider.System));

        Assert.Equal(0, b.System.CountOf("reconnecting"));
    }

    [Fact(DisplayName = "The links say which connections are open, and what went each way; that for parcels is made when there is one")]
    public async Task Described()
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();
        Assert.Equal(Unknown(b), a.Links.Describe(Unknown(b)));

        a.Send(b, new HostMessage.Recover(1));
        await b.NextAsync();
        const int FrameBytes = 1 + 1 + 8 + 1 + 4 + 1; // Of the piece, and of the message: its kind, the view, the form, an empty list and a flag.
        Assert.Equal(Unknown(b) with { Control = SessionProtocol.LinkEnds.Out, BytesSent = FrameBytes }, a.Links.Describe(Unknown(b)));
        Assert.Equal(Unknown(a) with { Control = SessionProtocol.LinkEnds.In, BytesReceived = FrameBytes }, b.Links.Describe(Unknown(a)));

        b.Send(a, new HostMessage.FillPiece(7, default, 2, 4, true, new byte[LinkCodec.WholeMaxBytes]));
        await a.NextAsync();
        var back = a.Links.Describe(Unknown(b));
        Assert.Equal(SessionProtocol.LinkEnds.In, back.Bulk);
        Assert.InRange(back.BytesReceived, LinkCodec.WholeMaxBytes, LinkCodec.WholeMaxBytes + 100);

        static SessionProtocol.LinkRow Unknown(LinkedHost host) =>
            new(host.Id, SessionProtocol.LinkEnds.None, SessionProtocol.LinkEnds.None, 0, 0, null, new(0, 0, 0, 0, 0));
    }

    [Fact(DisplayName = "With mutual TLS links have it as well: a host of another authority and who is no host are refused, the others go on")]
    public async Task Mutual_tls()
    {
        using var authority = new TestAuthority(_directory, "authority");
        using var stranger = new TestAuthority(_directory, "stranger");
        const string Host = "\nrole = host";
        await using var a = await LinkedHost.StartAsync(RemoteSystem.Tls(authority.Issue("a"), authority.PemFile) + Host);
        await using var b = await LinkedHost.StartAsync(RemoteSystem.Tls(authority.Issue("b"), authority.PemFile) + Host);
        await using var c = await LinkedHost.StartAsync(RemoteSystem.Tls(stranger.Issue("c"), stranger.PemFile) + Host);
        await using var d = await LinkedHost.StartAsync(RemoteSystem.Tls(authority.Issue("d"), authority.PemFile) + "\nrole = member");

        c.Learn(b);
        c.Send(b, new HostMessage.Recover(3));
        Assert.Contains("PartialChain", await c.System.WarningAsync($"there is no link to {b.Id.Address}"), StringComparison.Ordinal);
        d.Send(b, new HostMessage.Recover(3));
        await b.System.WarningAsync("the other side is a member, and links are between hosts");
        a.Send(b, new HostMessage.Recover(4));

        Assert.Equal((a.Id, new HostMessage.Recover(4)), await b.NextAsync());
    }

    [Fact(DisplayName = "A message of very many elements is encoded beside the agent's thread, and what follows it in its lane arrives after it")]
    public async Task Late()
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();
        var vector = Enumerable.Repeat(new WriteElement(new SectionId("s"), 0, new byte[] { 1 }), 200_000).ToArray();
        var checkpoint = new IncarnationId(Guid.NewGuid());

        a.Send(b, Change(1, new ContentOp.Write(vector)));
        a.Send(b, Change(2, new ContentOp.DeleteSection(new SectionId("s"))));

        var first = Assert.IsType<HostMessage.Change>((await b.NextAsync()).Message);
        Assert.Equal((1UL, vector.Length), (first.Id, ((ContentOp.Write)first.Op).Elements.Count));
        Assert.Equal(2UL, Assert.IsType<HostMessage.Change>((await b.NextAsync()).Message).Id);

        HostMessage.Change Change(ulong id, ContentOp op) => new(1, checkpoint, 0, id, default, id, 1, 0, PastExpiration.IsDue, op);
    }

    [Fact(DisplayName = "A message that has no bytes is lost like one that the link did not take, and the next one goes")]
    public async Task Unencoded()
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();

        a.Send(b, new HostMessage.Control(7, default, 1, 0, Body: null!));
        Assert.Equal((1L, typeof(NullReferenceException)), (a.Links.Lost, a.Links.Unencoded?.GetType()));
        a.Send(b, new HostMessage.Recover(7));

        Assert.Equal((1L, null), (a.Links.Lost, a.Links.Unencoded));
        Assert.Equal((a.Id, new HostMessage.Recover(7)), await b.NextAsync());
    }

    [Theory(DisplayName = "One message for two hosts arrives at both, also when it is encoded beside the agent's thread")]
    [InlineData(1)]
    [InlineData(5_000)]
    public async Task Two_hosts(int elements)
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();
        await using var c = await LinkedHost.StartAsync();
        var message = Vector(1, new ContentOp.Write([.. Enumerable.Repeat(new WriteElement(new SectionId("s"), 0, new byte[] { 1 }), elements)]));

        a.Send(b, message);
        a.Send(c, message);

        foreach (var host in new[] { b, c })
            Assert.Equal(elements, ((ContentOp.Write)Assert.IsType<HostMessage.Change>((await host.NextAsync()).Message).Op).Elements.Count);
    }

    [Fact(DisplayName = "A long message that has no bytes is lost, and what waited behind it in its lane goes")]
    public async Task Late_and_unencoded()
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();

        var element = new WriteElement(new SectionId("s"), 0, new byte[] { 1 });

        a.Send(b, Vector(1, CountedElements.Broken(100, [.. Enumerable.Repeat(element, 5_000)])));
        a.Send(b, Vector(2, new ContentOp.Write([element])));

        Assert.Equal(2UL, Assert.IsType<HostMessage.Change>((await b.NextAsync()).Message).Id);
        Assert.Equal(1, a.Links.Lost);
    }

    [Fact(DisplayName = "To a host that takes connections, and never says where its links come in, the connection is made anew")]
    public async Task Deaf()
    {
        await using var a = await LinkedHost.StartAsync();
        await using var deaf = RemoteSystem.OfOwn(); // Without an agent.

        await LinkedHost.RepeatAsync(
            () => a.Send(new HostId(HostIds.Of(deaf.Address), 1), new HostMessage.Recover(1)), a.System.WarningAsync("on an open connection; reconnecting"));
    }

    [Fact(DisplayName = "The connections of a host that has been silent for long, and is not spoken to, end")]
    public async Task Forgotten()
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();
        a.Send(b, new HostMessage.Recover(1));
        await b.NextAsync();

        a.Tick(LinkedHost.ForgetAfter / 2);
        a.Send(b, new HostMessage.Recover(2));
        Assert.Equal(new HostMessage.Recover(2), (await b.NextAsync()).Message);
        a.Tick(LinkedHost.ForgetAfter + RemoteSystem.Patience);

        Assert.Equal(new LinkBroken(a.Id), await b.BrokenAsync());
    }

    [Fact(DisplayName = "The end of a host's connections is told at once; a message to a run that is over brings word of the one at its address")]
    public async Task Ends()
    {
        await using var a = await LinkedHost.StartAsync();
        var b = await LinkedHost.StartAsync();
        b.Send(a, new HostMessage.Recover(1));
        await a.NextAsync();

        await b.DisposeAsync();
        Assert.Equal(new LinkBroken(b.Id), await a.BrokenAsync());

        await using var successor = await LinkedHost.StartAsync($"port = {b.System.Address.Port}");
        var over = new TaskCompletionSource<(HostId, HostId)>(TaskCreationOptions.RunContinuationsAsynchronously);
        a.Links.Over = (run, next) => over.TrySetResult((run, next));
        await LinkedHost.RepeatAsync(() => a.Send(b.Id, new HostMessage.Recover(2)), over.Task);
        Assert.Equal((b.Id, successor.Id), await over.Task);
    }

    [Fact(DisplayName = "A run that Akka.Remote has quarantined hears nothing more of the host, and is not heard")]
    public async Task Quarantined()
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();
        a.Send(b, new HostMessage.Recover(1));
        b.Send(a, new HostMessage.Recover(1));
        await Task.WhenAll(a.NextAsync(), b.NextAsync());

        a.Quarantine(b);
        Assert.Equal(new LinkBroken(a.Id), await b.BrokenAsync());
        Assert.Equal(new LinkBroken(b.Id), await a.BrokenAsync());
        var told = b.System.WarningAsync($"{b.Id} was removed from the cluster");
        await LinkedHost.RepeatAsync(
            () =>
            {
                b.Send(a, new HostMessage.Recover(2));
                b.Learn(a);
            },
            told);
        a.Send(b, new HostMessage.Recover(3));
        Assert.False(a.HasMore || b.HasMore);
    }

    [Theory(DisplayName = "Who is not the host's cluster, not who is meant or sends garbage is cut off with the reason, and the others go on")]
    [InlineData("cluster")]
    [InlineData("run")]
    [InlineData("version")]
    [InlineData("garbage")]
    [InlineData("length")]
    [InlineData("half")]
    public async Task Refused(string fault)
    {
        await using var a = await LinkedHost.StartAsync();
        await using var b = await LinkedHost.StartAsync();
        b.Links.BelongTo(new View(1, [b.Id], [1], [], [], b.Id) { Cluster = new Guid(1, 0, 0, new byte[8]) });
        var stranger = new HostId("127.0.0.1:1", 1);
        var cluster = fault == "cluster" ? new Guid(2, 0, 0, new byte[8]) : Guid.Empty;
        var hello = LinkHelloCodec.Encode(new LinkHello(LinkKind.Control, cluster, stranger, fault == "run" ? b.Id with { Uid = 9 } : b.Id));
        if (fault == "version")
            hello[0]++;

        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Loopback, b.Sockets.Port);
        await socket.SendAsync((byte[])[.. BitConverter.GetBytes(hello.Length), .. hello]);
        await socket.SendAsync(fault switch
        {
            "garbage" => [1, 0, 0, 0, 99],
            "length" => [255, 255, 255, 127],
            "half" => [100, 0, 0, 0, 1],
            _ => Array.Empty<byte>(),
        });
        if (fault == "half")
            socket.Shutdown(SocketShutdown.Send);

        Assert.NotEmpty(await b.System.WarningAsync(fault switch
        {
            "cluster" => "it is of cluster",
            "run" => $"it is for {b.Id with { Uid = 9 }}",
            "version" => "links of version 2, this host speaks 1",
            "garbage" => "99 is not a kind of link frame",
            "length" => $"{int.MaxValue} bytes was announced",
            _ => "ended within a frame",
        }));
        a.Send(b, new HostMessage.Recover(5));
        Assert.Equal((a.Id, new HostMessage.Recover(5)), await b.NextAsync());
    }

    [Fact(DisplayName = "A link whose other side is gone before it has its answer is not open")]
    public async Task Reset()
    {
        await using var system = RemoteSystem.OfOwn("");
        using var sockets = await system.Transport.ListenForLinksAsync(0);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        var (self, peer) = (new HostId("127.0.0.1:1", 1), new HostId("127.0.0.1:2", 1));
        var told = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        var intake = new LinkIntake(self, sockets, EventLoop.Of((ExtendedActorSystem)system.System), EndsBeforeTheAnswer, told.SetResult);
        intake.Begin();

        await socket.ConnectAsync(IPAddress.Loopback, sockets.Port);
        var hello = LinkHelloCodec.Encode(new LinkHello(LinkKind.Control, Guid.Empty, peer, self));
        await socket.SendAsync((byte[])[.. BitConverter.GetBytes(hello.Length), .. hello]);

        Assert.Equal(new LinkBroken(peer), await told.Task.WaitAsync(RemoteSystem.Patience));
        Assert.False(intake.IsOpen(peer, LinkKind.Control));

        Guid EndsBeforeTheAnswer()
        {
            socket.Close(0);
            return Guid.Empty;
        }
    }

    private static HostMessage.Change Vector(ulong id, ContentOp.Write vector) =>
        new(1, new IncarnationId(new Guid(1, 0, 0, new byte[8])), 0, id, default, id, 1, 0, PastExpiration.IsDue, vector);
}

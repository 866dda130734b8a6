using System.Net.Sockets;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Transit;
using Checkpoint.Host.Gateway;
using Checkpoint.Protocol;
using Checkpoint.Tests.Actors.Replication;

namespace Checkpoint.Tests.Host.Gateway;

/// <summary>A gateway on a real socket before a machine that is alone; the test is the client's Session.</summary>
public sealed class DirectClientTests : TestKit
{
    private const ulong Handle = 7;
    private const long Budget = 20 * AisTime.NanosecondsPerSecond;

    private static readonly SectionId Section = new("s");

    private static readonly SessionProtocol.Read Read = new(Handle, [new ReadElement(Section, 0, ReadElement.Whole)]);

    private static readonly SessionProtocol.Hello Hello = new(SessionProtocol.Version, "test", AisVersion.B22, Profile.Strict);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt");
    private readonly MachinePump _pump = new(1);
    private readonly GatewayOptions _options;
    private readonly GatewayServer _server;
    private readonly IncarnationId _checkpoint;

    public DirectClientTests()
    {
        _checkpoint = _pump.Create(0, new CreationAttributes(CreationFlags.WriteAllReplicas, 1024, 0, 8, 64, 8));
        Assert.Equal(AisStatus.Ok, _pump.Change(0, _checkpoint, new ContentOp.CreateSection(Section, AisTime.End, new byte[8])).Status);
        _options = new GatewayOptions
        {
            SocketPath = Path.Combine(_directory.FullName, "checkpoint.sock"),
            ClientsMax = 2,
            HandshakeTimeout = TimeSpan.FromSeconds(30),
        };
        _server = GatewayServer.Start(_options, SessionOptions.Defaults, TestActor, _pump.Gates[0], TimeProvider.System, Sys);
    }

    [Fact(DisplayName = "A read that the host alone decides reaches no Session; a write does")]
    public async Task Reads_only()
    {
        var connecting = FrameClient.ConnectAsync(_options.SocketPath, Hello);
        var link = await AdmitAsync();
        await using var connection = await connecting;

        var read = await connection.SendAsync(Read, Budget);
        var write = connection.SendAsync(new SessionProtocol.Change(Handle, new ContentOp.Overwrite(Section, new byte[8])), Budget);
        var asked = await AskedAsync(TimeSpan.FromSeconds(20));
        link.Send(new SessionProtocol.Answer(asked.Id, AisStatus.TryAgain));

        Assert.Equal(new byte[8], Assert.Single(Assert.IsType<SessionProtocol.Data>(read.Body).Buffers).ToArray());
        Assert.IsType<SessionProtocol.Change>(asked.Command);
        Assert.Equal(AisStatus.TryAgain, (await write).Status);
    }

    [Fact(DisplayName = "A client that sends reads without taking its answers gets each of them once, when it does")]
    public async Task Full_socket()
    {
        const int Reads = 50_000; // Their answers are several times what the kernel keeps for a socket.
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { ReceiveTimeout = 60_000 };
        socket.Connect(new UnixDomainSocketEndPoint(_options.SocketPath));
        using var stream = new NetworkStream(socket);
        stream.Write(GatewayFrame.Preamble(SessionProtocol.Version));
        new FrameWriter(stream).Write(Hello);
        var link = await AdmitAsync();
        stream.ReadExactly(new byte[GatewayFrame.PreambleBytes]);
        var reader = new FrameReader(stream, 1_000_000);
        Assert.IsType<SessionProtocol.Welcome>(reader.Read()!.Value.Message);

        var sending = Task.Factory.StartNew(SendAll, TaskCreationOptions.LongRunning);
        var asked = await AskedAsync(TimeSpan.FromSeconds(60)); // By then an answer has found the socket full.
        Assert.InRange(asked.Id, 2UL, (ulong)Reads);
        var reading = Task.Factory.StartNew(ReadAll, TaskCreationOptions.LongRunning);
        link.Send(new SessionProtocol.Answer(asked.Id, AisStatus.Ok));
        while (!reading.IsCompleted)
            if (await ReceiveOneAsync(TimeSpan.FromMilliseconds(100)) is SessionRegistry.Said { Message: SessionProtocol.Request next })
                link.Send(new SessionProtocol.Answer(next.Id, AisStatus.Ok));
        await sending;

        Assert.Equal(Enumerable.Range(1, Reads), (await reading).Order());

        void SendAll()
        {
            var writer = new FrameWriter(stream);
            for (var id = 1; id <= Reads; id++)
                writer.Write(new SessionProtocol.Request((ulong)id, Budget, Read));
        }

        List<int> ReadAll() => [.. Enumerable.Range(0, Reads).Select(_ => (int)Assert.IsType<SessionProtocol.Answer>(reader.Read()!.Value.Message).Id)];
    }

    private async Task<SessionProtocol.Request> AskedAsync(TimeSpan patience) =>
        Assert.IsType<SessionProtocol.Request>((await ExpectMsgAsync<SessionRegistry.Said>(patience)).Message);

    /// <summary>Takes the client that has just said Hello.</summary>
    private async Task<IClientLink> AdmitAsync()
    {
        var link = (await ExpectMsgAsync<SessionRegistry.StartLocal>(TimeSpan.FromSeconds(20))).Link;
        link.Opened(TestActor, new SessionRoom(
            new TransitBudgets(SessionOptions.Defaults.NodeInFlightBytesMax, TimeProvider.System), MemoryWatch.OfProcess(() => 0), SessionOptions.Defaults, _ => { }));
        link.Direct!.Add(Handle, _checkpoint, OpenFlags.Read | OpenFlags.Write);
        link.Send(new SessionProtocol.Welcome(
            SessionProtocol.Version, SessionId.New(isRelayed: false), "node1", _pump.Hosts[0], 1, 1, 64, Profile.Strict));
        return link;
    }

    protected override void AfterAll()
    {
        _server.Dispose();
        base.AfterAll();
        _directory.Delete(recursive: true);
    }
}

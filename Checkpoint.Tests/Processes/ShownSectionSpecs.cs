using System.IO.MemoryMappedFiles;
using System.Net.Sockets;
using Checkpoint.Client;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Processes;

/// <summary>What a host shows to the programs of its machine, while it works, stands still and is dead.</summary>
[Trait("Category", "Long")]
public sealed class ShownSectionSpecs
{
    private static readonly SessionProtocol.Hello Hello = new(SessionProtocol.Version, "looks", AisVersion.B22, Profile.Strict);

    [Fact(DisplayName = "A section that was read is read again without the host, which may stand still; no client can write to it, and a killed host shows nothing")]
    public async Task Without_the_host()
    {
        await using var cluster = HostCluster.Of(1); // Alone it has its lease for ever.
        var host = (await cluster.StartAllAsync())[0];
        await using var client = await CheckpointClient.ConnectAsync(
            new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = cluster.SocketPath(0) });
        await using var handle = await client.OpenOrCreateAsync(Name("shown"));
        await handle.CreateSectionAsync(Section(1), Bytes("first"));
        var shown = (await GatewayGreeting.ConnectAsync(cluster.SocketPath(0), Hello, 1_000_000, CancellationToken.None)).Shown!;
        AssertReadOnly(cluster.SocketPath(0));

        Assert.Null(Look());
        Assert.Equal("first", Text(await handle.ReadAsync(Section(1))));
        Assert.Equal("first", Text(Look()));
        await handle.OverwriteAsync(Section(1), Bytes("second"));
        Assert.Null(Look());
        Assert.Equal("second", Text(await handle.ReadAsync(Section(1))));

        var expiration = new DateTimeOffset(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);
        await handle.SetExpirationAsync(Section(1), expiration);
        Assert.Null(Look());
        await handle.ReadSectionAsync(Section(1), size: 1);

        host.Pause();
        Assert.Equal(expiration, ((SessionCheckpoint)handle).TryReadCached(Section(1), size: 1)?.Expiration);
        Assert.Equal("second", Text(await handle.ReadAsync(Section(1))));
        Assert.Equal("con", Text(await handle.ReadAsync(Section(1), 2, 3)));
        host.Kill();
        await host.ExitCodeAsync();
        Assert.Null(Look());

        byte[]? Look() => shown.TryRead(handle.Incarnation, Section(1).Bytes.Span, 0, ReadElement.Whole, BootClock.Instance);
    }

    private static void AssertReadOnly(string path)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Connect(new UnixDomainSocketEndPoint(path));
        using var stream = new NetworkStream(socket);
        stream.Write(GatewayFrame.Preamble(SessionProtocol.Version));
        new FrameWriter(stream).Write(Hello);
        Assert.Equal(GatewayFrame.PreambleBytes, DescriptorMessage.Receive(socket, new byte[GatewayFrame.PreambleBytes], out var file));
        using (file)
        {
            Assert.ThrowsAny<Exception>(() => MemoryMappedFile.CreateFromFile(file!, null, 0, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, true).CreateViewAccessor());
            Assert.ThrowsAny<Exception>(() => RandomAccess.Write(file!, new byte[1], 0));
        }
    }
}

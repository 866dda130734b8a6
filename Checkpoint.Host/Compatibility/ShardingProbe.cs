using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Akka.Actor;
using Checkpoint.Transport.Inbound;
using Checkpoint.Transport.Tcp;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Compatibility;

/// <summary>
/// Asks a port, in plain Akka.Remote, whether it has the shard region that only hosts of the first release have. It uses its own connection
/// and its own system name, so it disturbs no association of this host. <see cref="AkkaFrame"/> lists the protobuf fields.
/// </summary>
internal static class ShardingProbe
{
    private const string Region = "/system/sharding/checkpoint";
    private const int FrameBytesMax = 4096;

    // Akka's numbers: two commands, two serializers, and the kind of a selection's element.
    private const int Associate = 1;
    private const int ShuttingDown = 4;
    private const int SelectionSerializer = 6;
    private const int MiscellaneousSerializer = 16;
    private const int ChildName = 2;

    /// <summary>
    /// DotNetty can hold back data that arrives with the end of a TLS handshake until more arrives, so the question is repeated.
    /// </summary>
    private static readonly TimeSpan Repeat = TimeSpan.FromMilliseconds(200);

    /// <param name="tls">Null: plain text.</param>
    /// <returns>False for any other answer, and for none.</returns>
    public static async Task<bool> FindsRegionAsync(Address host, TlsCredentials? tls, TimeSpan limit, TimeProvider clock, CancellationToken stop)
    {
        using var late = new CancellationTokenSource(limit, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stop);
        try
        {
            using var socket = await TcpConnector.ConnectAsync(host.Host!, host.Port!.Value, either.Token);
            await using Stream stream = tls is null ? new NetworkStream(socket) : new SslStream(new NetworkStream(socket));
            if (stream is SslStream secured)
                await secured.AuthenticateAsClientAsync(tls!.ForClient(host.Host!), either.Token);
            return await AskAsync(stream, host, (IPEndPoint)socket.LocalEndPoint!, clock, either.Token);
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            stop.ThrowIfCancellationRequested();
            return false; // Whatever is there has not identified itself as an older host.
        }
    }

    private static async Task<bool> AskAsync(Stream stream, Address host, IPEndPoint local, TimeProvider clock, CancellationToken stop)
    {
        var ip = local.Address.IsIPv4MappedToIPv6 ? $"{local.Address.MapToIPv4()}" : $"[{local.Address}]";
        var self = new Address(host.Protocol, "checkpoint-probe", ip, local.Port);
        await SendAsync(stream, Association(self), stop);
        var answer = ReadAnswerAsync(stream, host, stop);
        while (await Task.WhenAny(answer, Task.Delay(Repeat, clock, stop)) != answer)
            await SendAsync(stream, Question(self, host), stop);

        var hasRegion = await answer;
        await SendAsync(stream, Field(2, Number(1, ShuttingDown)), stop);
        return hasRegion;
    }

    private static async Task<bool> ReadAnswerAsync(Stream stream, Address host, CancellationToken stop)
    {
        if (AkkaFrame.OriginSystem(await ReadAsync(stream, stop)) != host.System)
            return false;
        while (true)
        {
            // An ActorIdentity holds the actor's path if the actor exists.
            var frame = await ReadAsync(stream, stop);
            if (AkkaFrame.Read(frame) is { SerializerId: MiscellaneousSerializer, Manifest: "AID" })
                return frame.AsSpan().IndexOf(Encoding.UTF8.GetBytes(Region)) >= 0;
        }
    }

    private static byte[] Association(Address self)
    {
        var origin = Field(1, Text(1, self.System), Text(2, self.Host!), Number(3, self.Port!.Value), Text(4, self.Protocol["akka.".Length..]));
        return Field(2, Number(1, Associate), Field(2, origin, Fixed64(2, (ulong)self.Port.Value))); // The port serves as the uid.
    }

    /// <summary>An Identify to the region.</summary>
    private static byte[] Question(Address self, Address host)
    {
        var identify = Field(1, Number(2, MiscellaneousSerializer), Text(3, "ID"));
        var path = Region.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(name => Field(2, Number(1, ChildName), Text(2, name)));
        var selection = Field(2, Field(1, [identify, .. path]), Number(2, SelectionSerializer));
        return Field(1, Field(2, Field(1, Text(1, $"{host}/")), selection, Field(4, Text(1, $"{self}/temp/probe")), Fixed64(5, ulong.MaxValue)));
    }

    private static async Task SendAsync(Stream stream, byte[] frame, CancellationToken stop)
    {
        var length = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(length, frame.Length);
        await stream.WriteAsync((byte[])[.. length, .. frame], stop);
    }

    private static async Task<byte[]> ReadAsync(Stream stream, CancellationToken stop)
    {
        var header = new byte[sizeof(int)];
        await stream.ReadExactlyAsync(header, stop);
        var length = BinaryPrimitives.ReadUInt32LittleEndian(header);
        var frame = length <= FrameBytesMax ? new byte[length] : throw new IOException($"a frame of {length} bytes is no answer to the probe");
        await stream.ReadExactlyAsync(frame, stop);
        return frame;
    }

    private static byte[] Field(int field, params byte[][] parts) =>
        [(byte)((field << 3) | 2), .. Varint(parts.Sum(part => part.Length)), .. parts.SelectMany(part => part)];

    private static byte[] Text(int field, string text) => Field(field, Encoding.UTF8.GetBytes(text));

    private static byte[] Number(int field, int number) => [(byte)(field << 3), .. Varint(number)];

    private static byte[] Fixed64(int field, ulong number)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, number);
        return [(byte)((field << 3) | 1), .. bytes];
    }

    private static byte[] Varint(int number) => number < 0x80 ? [(byte)number] : [(byte)(number | 0x80), .. Varint(number >> 7)];
}

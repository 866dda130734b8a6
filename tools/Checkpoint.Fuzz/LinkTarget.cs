using System.Buffers.Binary;
using System.Net.Sockets;
using Checkpoint.Actors.Replication.Links;
using Checkpoint.Protocol;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Links;

namespace Checkpoint.Fuzz;

/// <summary>
/// Everything that a host makes of another one's bytes on a link: frames, the hello, pieces, parcels and their joining, messages. The first byte of an
/// input says how the stream is cut into reads.
/// </summary>
public sealed class LinkTarget : Target
{
    private static readonly HostId Sender = new("10.0.0.1:4711", 11);

    /// <summary>Never connected: frames are read from the stream above it.</summary>
    private static readonly Socket Unused = new(SocketType.Stream, ProtocolType.Tcp);

    /// <summary>A frame that does not fit the buffer of <see cref="FrameCutter"/>.</summary>
    private const int FrameMoreThanCutterBytes = 80 * 1024;

    public override IReadOnlySet<string> Files { get; } = new HashSet<string>
    {
        "WireReader.cs", "FrameCutter.cs", "LinkHelloCodec.cs", "LinkCodec.cs", "LinkArrival.cs", "IncomingLink.cs",
    };

    /// <summary>What comes on other ways, and the fields that only messages have: <see cref="HostMessageTarget"/> tries them.</summary>
    public override IReadOnlySet<string> Elsewhere { get; } = new HashSet<string> { "DecodeAnswer", "DecodePort" };

    /// <summary>A frame's buffer is as long as the frame says, which the limit of frames bounds; the cutter has one besides.</summary>
    protected override long AllocatedMax => 4 * LinkCodec.FrameMaxBytes;

    public override IEnumerable<byte[]> Seeds(string goldenFiles)
    {
        byte[] begin = [0, .. Frame(LinkHelloCodec.Encode(new LinkHello(LinkKind.Bulk, Guid.Empty, Sender, Sender)))];
        foreach (var message in Golden(goldenFiles, "Replication/hosts-golden.txt"))
        {
            var half = message.Length / 2;
            yield return [.. begin, .. Frame(new LinkPiece.Whole(message)), .. Frame(new LinkPiece.Arrived(1))];
            yield return [.. begin, .. Parcel(1, message, 0, half), .. Parcel(2, message, 0, message.Length), .. Parcel(1, message, half, message.Length)];
            yield return [.. begin, .. Parcel(1, message, 0, half), .. Parcel(1, message, 0, half), .. Parcel(1, message, 1, half)];
        }

        yield return [.. begin, .. Enumerable.Range(1, OutgoingLink.StreamsMax + 1).SelectMany(stream => Parcel((ulong)stream, new byte[8], 0, 3))];
        yield return [.. begin, .. Parcel(1, new byte[FrameMoreThanCutterBytes], 0, FrameMoreThanCutterBytes)];
    }

    /// <summary>Frames up to the end: the last one is as long as what is left.</summary>
    public override void Fit(byte[] input)
    {
        for (var at = 1; at + FrameCutter.HeaderBytes <= input.Length;)
        {
            var left = input.Length - at - FrameCutter.HeaderBytes;
            var length = BinaryPrimitives.ReadInt32LittleEndian(input.AsSpan(at));
            if (length < 0 || length > left)
                BinaryPrimitives.WriteInt32LittleEndian(input.AsSpan(at), length = left);
            at += FrameCutter.HeaderBytes + length;
        }
    }

    protected override Task DecodeAsync(ReadOnlyMemory<byte> input)
    {
        if (input.IsEmpty)
            return Task.CompletedTask;
        var raw = new ThreadStream(Unused, TimeSpan.Zero, TimeProvider.System);
        var socket = new LinkSocket(Unused, raw, new CutStream(input[1..], input.Span[0]), LinkCodec.FrameMaxBytes);
        try
        {
            if (socket.ReadFrame() is { } first)
                ReadAll(LinkHelloCodec.Decode(first).From, socket, input.Length);
        }
        catch (FrameException)
        {
            // Not the frames that were agreed on; the peer is cut off, too.
        }

        return Task.CompletedTask;
    }

    private static void ReadAll(HostId from, LinkSocket socket, int bytes)
    {
        var incoming = new IncomingLink();
        while (socket.ReadFrame() is { } frame)
        {
            // A host drops a message for whatever its decoder throws; here only a refusal is none of a finding.
            if (LinkArrival.Of(from, frame, incoming).Failure is { } failure and not WireFormatException)
                throw new InvalidOperationException("a message was not refused, it broke the decoder", failure);
            if (incoming.HeldBytes < 0 || incoming.HeldBytes > bytes)
                throw new InvalidOperationException($"{incoming.HeldBytes} bytes are held of an input of {bytes}");
        }
    }

    private static byte[] Parcel(ulong stream, byte[] message, int from, int to) =>
        Frame(new LinkPiece.Parcel(stream, stream, from, message.Length, message.AsMemory(from, to - from)));

    private static byte[] Frame(LinkPiece piece)
    {
        var writer = new WireWriter();
        LinkCodec.Encode(writer, piece);
        return Frame(writer.ToArray());
    }

    private static byte[] Frame(byte[] payload)
    {
        var header = new byte[FrameCutter.HeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header, payload.Length);
        return [.. header, .. payload];
    }
}

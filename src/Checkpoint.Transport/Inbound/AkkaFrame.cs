using System.Buffers.Binary;
using System.Text;
using Checkpoint.Transport.Connections;

namespace Checkpoint.Transport.Inbound;

/// <summary>
/// Reads whom a frame of Akka.Remote is for, through what wraps a message: a selection by path, and what a cluster client has passed on. All of
/// it is protobuf (WireFormats.proto, ContainerFormats.proto, DistributedPubSubMessages.proto of Akka.NET 1.5):
/// <code>
///   AkkaProtocolMessage  1 payload | 2 instruction (2 handshake (1 origin (1 system | 2 host | 3 port)))
///   payload              1 ack | 2 envelope
///   envelope             1 recipient (1 path) | 2 message | 4 sender | 5 sequence
///   message              1 bytes | 2 serializer | 3 manifest
///   selection            1 message | 2 element (1 kind | 2 name), again and again
///   passed on            1 path | 3 message
/// </code>
/// Akka's reader takes the last of several equal fields, or joins them; a frame that has one twice is refused, so that both read the same.
/// </summary>
internal static class AkkaFrame
{
    /// <summary>Akka's own numbers of serializers.</summary>
    private const int Selection = 6;

    private const int PublishSubscribe = 9;

    /// <summary>The kind of a selection's element that is a name, and no pattern and no parent.</summary>
    private const ulong ChildName = 2;

    /// <returns>Null: it is for nobody.</returns>
    /// <exception cref="FrameException">It is none of Akka's, or ambiguous.</exception>
    public static InboundMessage? Read(ReadOnlySpan<byte> frame)
    {
        var payload = Once(frame, 1);
        var envelope = payload.IsEmpty ? payload : Once(payload, 2);
        return envelope.IsEmpty ? null : Unwrapped(LocalPath(Text(Once(envelope, 1), 1)), Once(envelope, 2));
    }

    /// <summary>The system that who associates says it is, or empty where the frame is no associate.</summary>
    /// <exception cref="FrameException">It is none of Akka's, or ambiguous.</exception>
    public static string OriginSystem(ReadOnlySpan<byte> frame) => Origin(frame) is { IsEmpty: false } origin ? Text(origin, 1) : "";

    /// <summary>The host name and port that who associates says it has, or null where the frame is no associate.</summary>
    /// <exception cref="FrameException">It is none of Akka's, or ambiguous.</exception>
    public static (string Host, int Port)? OriginAddress(ReadOnlySpan<byte> frame) =>
        Origin(frame) is { IsEmpty: false } origin ? (Text(origin, 2), (int)Number(origin, 3)) : null;

    private static ReadOnlySpan<byte> Origin(ReadOnlySpan<byte> frame)
    {
        var instruction = Once(frame, 2);
        var handshake = instruction.IsEmpty ? instruction : Once(instruction, 2);
        return handshake.IsEmpty ? handshake : Once(handshake, 1);
    }

    private static InboundMessage Unwrapped(string path, ReadOnlySpan<byte> message)
    {
        var (serializer, manifest) = ((int)Number(message, 2), Text(message, 3));
        var bytes = Once(message, 1);
        return serializer switch
        {
            Selection => Kind(Selected(path, bytes), Once(bytes, 1), ""),
            PublishSubscribe when manifest is "C" or "D" => Kind(Text(bytes, 1), Once(bytes, 3), path),
            _ => new InboundMessage(path, serializer, manifest, ""),
        };
    }

    /// <summary>What is wrapped once more stays what it says that it is: a selection, or one to be passed on.</summary>
    private static InboundMessage Kind(string path, ReadOnlySpan<byte> message, string via) => new(path, (int)Number(message, 2), Text(message, 3), via);

    /// <summary>Empty: not by names alone.</summary>
    private static string Selected(string from, ReadOnlySpan<byte> selection)
    {
        var path = from.TrimEnd('/');
        while (Next(ref selection, out var field, out _, out var element))
        {
            if (field != 2)
                continue;
            if (Number(element, 1) != ChildName)
                return "";
            path += $"/{Text(element, 2)}";
        }

        return path;
    }

    /// <summary>Of <c>akka.tcp://system@host:1/user/a#7</c> what stands behind the address, without the incarnation.</summary>
    private static string LocalPath(string whole)
    {
        var system = whole.IndexOf("://", StringComparison.Ordinal);
        var path = system < 0 ? -1 : whole.IndexOf('/', system + 3);
        if (path < 0)
            return "";
        var end = whole.LastIndexOf('#');
        return whole[path..(end < path ? whole.Length : end)];
    }

    private static string Text(ReadOnlySpan<byte> message, int wanted) => Encoding.UTF8.GetString(Once(message, wanted));

    private static ReadOnlySpan<byte> Once(ReadOnlySpan<byte> message, int wanted)
    {
        ReadOnlySpan<byte> found = [];
        var isFound = false;
        while (Next(ref message, out var field, out _, out var bytes))
        {
            if (field != wanted)
                continue;
            if (isFound)
                throw new FrameException($"field {wanted} comes twice in a message");
            found = bytes;
            isFound = true;
        }

        return found;
    }

    private static ulong Number(ReadOnlySpan<byte> message, int wanted)
    {
        var found = 0UL;
        var isFound = false;
        while (Next(ref message, out var field, out var number, out _))
        {
            if (field != wanted)
                continue;
            if (isFound)
                throw new FrameException($"field {wanted} comes twice in a message");
            found = number;
            isFound = true;
        }

        return found;
    }

    private static bool Next(scoped ref ReadOnlySpan<byte> rest, out int field, out ulong number, out ReadOnlySpan<byte> bytes)
    {
        field = 0;
        number = 0;
        bytes = [];
        if (rest.IsEmpty)
            return false;
        var tag = Varint(ref rest);
        if (tag >> 3 is 0 or > int.MaxValue)
            throw new FrameException("a message has a field without a number");
        field = (int)(tag >> 3);
        switch (tag & 7)
        {
            case 0:
                number = Varint(ref rest);
                break;
            case 1:
                number = BinaryPrimitives.ReadUInt64LittleEndian(Take(ref rest, sizeof(ulong)));
                break;
            case 2:
                bytes = Take(ref rest, Varint(ref rest));
                break;
            case 5:
                number = BinaryPrimitives.ReadUInt32LittleEndian(Take(ref rest, sizeof(uint)));
                break;
            default:
                throw new FrameException($"a message has a field of kind {tag & 7}");
        }

        return true;
    }

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> rest, ulong count)
    {
        if (count > (ulong)rest.Length)
            throw new FrameException("a message ends within a field");
        var taken = rest[..(int)count];
        rest = rest[(int)count..];
        return taken;
    }

    private static ulong Varint(scoped ref ReadOnlySpan<byte> rest)
    {
        var value = 0UL;
        for (var shift = 0; shift < 64 && !rest.IsEmpty; shift += 7)
        {
            var part = rest[0];
            rest = rest[1..];
            value |= (ulong)(part & 0x7f) << shift;
            if (part < 0x80)
                return value;
        }

        throw new FrameException("a message ends within a number");
    }
}

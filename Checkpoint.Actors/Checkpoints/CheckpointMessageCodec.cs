using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Checkpoints.CheckpointProtocol;
using static Checkpoint.Actors.Sessions.SessionRegistryProtocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// The bytes of what hosts say to each other about existence: <see cref="CheckpointProtocol"/> and
/// <see cref="SessionRegistryProtocol"/>. The manifest says which message; a message that goes on after its fields is refused.
/// A command's deadline travels as the time that remains: the clocks of two hosts have nothing in common. What the way takes is not counted; it is
/// bounded, since a host from which nothing arrives for the detection time is left out, and its messages go unheard.
/// </summary>
public static class CheckpointMessageCodec
{
    /// <exception cref="ArgumentException">Not a message of ours.</exception>
    public static string ManifestOf(object message) => message switch
    {
        Open => "O2",
        Close => "C2",
        Unlink => "U2",
        SetRetention set => set.OnlyRaises ? "R3" : "R2",
        SetActive => "A2",
        Describe => "D2",
        Ping => "P2",
        Opened => "o",
        Described => "d",
        Done => "k",
        Refused refused => refused.StatesCause ? "f2" : "f",
        RollCall => "Q",
        Present => "q",
        _ => throw new ArgumentException($"{message.GetType().Name} has no manifest", nameof(message)),
    };

    /// <param name="now">Monotonic nanoseconds of this host.</param>
    public static byte[] Encode(object message, long now)
    {
        var writer = new WireWriter();
        switch (message)
        {
            case CheckpointCommand command:
                EncodeCommand(writer, command, now);
                break;
            case CheckpointReply reply:
                EncodeReply(writer, reply);
                break;
            case RollCall call:
                writer.Name(call.Name);
                writer.I64(call.Term);
                writer.U64(call.Number);
                break;
            case Present present:
                writer.Name(present.Name);
                writer.I64(present.Term);
                writer.U64(present.Number);
                writer.Host(present.Host);
                writer.I64(present.ViewNumber);
                OpenerTable.Write(writer, [.. present.Opens.Select(open => (open.Incarnation, open.Opener))]);
                break;
            default:
                throw new ArgumentException($"{message.GetType().Name} cannot be encoded", nameof(message));
        }

        return writer.ToArray();
    }

    /// <param name="now">Monotonic nanoseconds of this host.</param>
    /// <exception cref="WireFormatException">An unknown manifest, or bytes that are not such a message.</exception>
    public static object Decode(string manifest, ReadOnlyMemory<byte> bytes, long now)
    {
        var reader = new WireReader(bytes);
        object message = manifest switch
        {
            "O2" or "C2" or "U2" or "R2" or "R3" or "A2" or "D2" or "P2" => DecodeCommand(manifest, ref reader, now),
            "o" or "d" or "k" or "f" or "f2" => DecodeReply(manifest, ref reader),
            "Q" => new RollCall(reader.Name(), reader.I64(), reader.U64()),
            "q" => new Present(
                reader.Name(),
                reader.I64(),
                reader.U64(),
                reader.Host(),
                reader.I64(),
                [.. OpenerTable.Read(ref reader).Select(open => new OpenPresent(open.Incarnation, open.Opener))]),
            _ => throw new WireFormatException($"no message has the manifest {manifest}"),
        };
        reader.End();
        return message;
    }

    private static void EncodeCommand(WireWriter writer, CheckpointCommand command, long now)
    {
        writer.Name(command.Name);
        writer.U64(command.Number);
        writer.I64(Remaining.Of(command.Deadline, now));
        writer.Session(command.Asker);
        writer.U64(command.AnsweredTo);
        EncodeFields(writer, command);
    }

    private static Handled EncodeFields(WireWriter writer, CheckpointCommand command) => command switch
    {
        Open open => EncodeOpen(writer, open),
        Close close => EncodeClose(writer, close),
        SetRetention set => EncodeSetRetention(writer, set),
        SetActive set => EncodeSetActive(writer, set),
        Unlink or Describe or Ping => Handled.Yes,
    };

    private static Handled EncodeOpen(WireWriter writer, Open open)
    {
        Opener(writer, open.Opener);
        writer.Bool(open.Create is not null);
        if (open.Create is { } attributes)
            writer.Attributes(attributes);
        writer.U8(open.CompareRetention && open.TakesCurrentRetention ? (byte)2 : Convert.ToByte(open.CompareRetention));
        writer.Bool(open.Reattach is not null);
        if (open.Reattach is { } incarnation)
            writer.Incarnation(incarnation);
        return Handled.Yes;
    }

    private static Handled EncodeClose(WireWriter writer, Close close)
    {
        writer.Incarnation(close.Incarnation);
        Opener(writer, close.Opener);
        return Handled.Yes;
    }

    private static Handled EncodeSetRetention(WireWriter writer, SetRetention set)
    {
        writer.Incarnation(set.Incarnation);
        writer.I64(set.Duration);
        return Handled.Yes;
    }

    private static Handled EncodeSetActive(WireWriter writer, SetActive set)
    {
        writer.Incarnation(set.Incarnation);
        writer.Host(set.Host);
        return Handled.Yes;
    }

    private static CheckpointCommand DecodeCommand(string manifest, ref WireReader reader, long now)
    {
        var name = reader.Name();
        var number = reader.U64();
        var deadline = Remaining.From(reader.I64(), now);
        var (asker, answeredTo) = (reader.Session(), reader.U64());
        CheckpointCommand command = manifest switch
        {
            "O2" => DecodeOpen(name, number, deadline, ref reader),
            "C2" => new Close(name, number, deadline, reader.Incarnation(), Opener(ref reader)),
            "U2" => new Unlink(name, number, deadline),
            "R2" => new SetRetention(name, number, deadline, reader.Incarnation(), reader.I64()),
            "R3" => new SetRetention(name, number, deadline, reader.Incarnation(), reader.I64()) { OnlyRaises = true },
            "A2" => new SetActive(name, number, deadline, reader.Incarnation(), reader.Host()),
            "D2" => new Describe(name, number, deadline),
            _ => new Ping(name, number, deadline),
        };
        return command with { Asker = asker, AnsweredTo = answeredTo };
    }

    private static Open DecodeOpen(CheckpointName name, ulong number, long deadline, ref WireReader reader)
    {
        var opener = Opener(ref reader);
        var attributes = reader.Bool() ? reader.Attributes() : null;
        var comparison = reader.U8();
        if (comparison > 2)
            throw new WireFormatException($"{comparison} is no way to compare the retention");
        return new Open(name, number, deadline, opener, attributes, comparison > 0, reader.Bool() ? reader.Incarnation() : null)
        {
            TakesCurrentRetention = comparison == 2,
        };
    }

    private static void EncodeReply(WireWriter writer, CheckpointReply reply)
    {
        writer.U64(reply.Number);
        EncodeFields(writer, reply);
    }

    private static Handled EncodeFields(WireWriter writer, CheckpointReply reply) => reply switch
    {
        Opened opened => EncodeOpened(writer, opened),
        Described described => EncodeDescribed(writer, described),
        Refused refused => EncodeRefused(writer, refused),
        Done => Handled.Yes,
    };

    private static Handled EncodeOpened(WireWriter writer, Opened opened)
    {
        writer.Incarnation(opened.Incarnation);
        writer.Attributes(opened.Attributes);
        return Handled.Yes;
    }

    private static Handled EncodeDescribed(WireWriter writer, Described described)
    {
        writer.Incarnation(described.Incarnation);
        writer.I64(described.CreationTime);
        writer.Attributes(described.Attributes);
        writer.I64(described.RetentionDuration);
        OpenerTable.Write(writer, [.. described.Openers.Select(opener => (described.Incarnation, opener))]);
        return Handled.Yes;
    }

    private static Handled EncodeRefused(WireWriter writer, Refused refused)
    {
        writer.U32((uint)refused.Status);
        writer.Text(refused.Reason);
        if (refused.StatesCause)
            writer.U8((byte)refused.Cause);
        return Handled.Yes;
    }

    private static IReply DecodeReply(string manifest, ref WireReader reader)
    {
        var number = reader.U64();
        return manifest switch
        {
            "o" => new Opened(number, reader.Incarnation(), reader.Attributes()),
            "d" => new Described(
                number,
                reader.Incarnation(),
                reader.I64(),
                reader.Attributes(),
                reader.I64(),
                [.. OpenerTable.Read(ref reader).Select(open => open.Opener)]),
            "k" => new Done(number),
            _ => DecodeRefused(number, ref reader, statesCause: manifest == "f2"),
        };
    }

    private static Refused DecodeRefused(ulong number, ref WireReader reader, bool statesCause)
    {
        var (status, reason) = ((AisStatus)reader.U32(), reader.Text());
        var cause = statesCause ? (RefusalCause)reader.U8() : RefusalSentences.CauseOf(status, reason);
        return new(number, status, reason) { Cause = cause, StatesCause = statesCause };
    }

    private static void Opener(WireWriter writer, Opener opener)
    {
        writer.Host(opener.Host);
        writer.Session(opener.Session);
        OpenerBytes.Write(writer, opener);
    }

    private static Opener Opener(ref WireReader reader) => OpenerBytes.Read(ref reader, reader.Host(), reader.Session());
}

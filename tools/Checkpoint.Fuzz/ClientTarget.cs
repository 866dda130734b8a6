using System.Buffers.Binary;
using Checkpoint.Protocol;

namespace Checkpoint.Fuzz;

/// <summary>
/// Everything that a host makes of a local client's bytes, from the preamble to the messages. The first byte of an input says how the stream is cut into
/// reads, its highest bit whether they are awaited.
/// </summary>
public sealed class ClientTarget : Target
{
    /// <summary>Small, so that inputs can pass it.</summary>
    public const int ParcelBytesMax = 64 * 1024;

    /// <summary>Where the first frame's header stands in an input: behind the step and the preamble.</summary>
    private const int FirstHeader = 1 + GatewayFrame.PreambleBytes;

    private static readonly ReadRequest Read = new();

    public override IReadOnlySet<string> Files { get; } = new HashSet<string>
    {
        "WireReader.cs", "Parcel.cs", "ParcelAssembler.cs", "GatewayFrame.cs", "FrameParser.cs", "FrameReader.cs", "SessionCodec.cs", "CommandCodec.cs",
        "ResultCodec.cs", "AdministrationCodec.cs", "ContentOpCodec.cs", "ReadCodec.cs", "SectionCodec.cs", "ReadRequest.cs",
    };

    /// <summary>Written for the journal and between hosts: no client sends them.</summary>
    public override IReadOnlySet<string> Elsewhere { get; } = new HashSet<string> { "ReadResult", "ReadIds", "ReadDescriptors" };

    /// <summary>A frame's buffer is as long as the frame says, which its header's check bounds.</summary>
    protected override long AllocatedMax => 4 * GatewayFrame.FrameMaxBytes;

    /// <summary>No golden message is a Set that keeps the expiration time.</summary>
    public override IEnumerable<byte[]> Seeds(string goldenFiles) => ClientSeeds.Of(
    [
        .. Golden(goldenFiles, "Sessions/session-golden.txt"),
        SessionCodec.Encode(new SessionProtocol.Request(1, 1, new SessionProtocol.Change(1, new ContentOp.Set(new SectionId("s"), new byte[4], ContentOp.Set.Kept)))),
    ]);

    /// <summary>One frame up to the end, if what is there is to be one.</summary>
    public override void Fit(byte[] input)
    {
        const int Payload = FirstHeader + GatewayFrame.HeaderBytes;
        if (input.Length <= Payload || BinaryPrimitives.ReadUInt32LittleEndian(input.AsSpan(FirstHeader)) == 0)
            return;
        var announced = BinaryPrimitives.ReadUInt32LittleEndian(input.AsSpan(FirstHeader));
        var actual = input.Length - Payload;
        // Several frames stay as they are.
        if (announced > actual || actual - announced < 256)
            BinaryPrimitives.WriteUInt32LittleEndian(input.AsSpan(FirstHeader), (uint)actual);
    }

    protected override async Task DecodeAsync(ReadOnlyMemory<byte> input)
    {
        if (input.Length < FirstHeader)
            return;
        GatewayFrame.ReadPreamble(input.Span.Slice(1, GatewayFrame.PreambleBytes));
        await ReadAllAsync(input[FirstHeader..], input.Span[0] & 0x7f, (input.Span[0] & 0x80) != 0);
    }

    private static async Task ReadAllAsync(ReadOnlyMemory<byte> bytes, int step, bool isAwaited)
    {
        var stream = new CutStream(bytes, step);
        await using var _ = stream;
        var reader = new FrameReader(stream, ParcelBytesMax);
        while ((isAwaited ? await reader.ReadAsync(CancellationToken.None) : reader.Read(IsDirect)) is { } arrival)
        {
            // What was read can be written and read again.
            if (arrival.Message is { } message)
                SessionCodec.Read(SessionCodec.Encode(message));
        }
    }

    /// <summary>
    /// As the gateway asks first. What is decoded where it stands encodes to the same bytes again, and what is refused there the codec refuses.
    /// </summary>
    private static bool IsDirect(ReadOnlyMemory<byte> message)
    {
        try
        {
            if (!Read.TryDecode(message))
                return false;
            if (Read.Elements is [{ HasHead: true } only])
            {
                // A read of a whole section has two encodings, so the fields are compared.
                var isSame = SessionCodec.Read(message) is SessionProtocol.Request { Command: SessionProtocol.ReadSection section }
                    && (section.Handle, section.Size) == (Read.Handle, only.Size) && section.Section.Bytes.Span.SequenceEqual(only.Id.Span);
                return isSame ? true : throw new InvalidOperationException("a request was decoded to another one");
            }

            var direct = new SessionProtocol.Request(Read.Id, Read.Budget, new SessionProtocol.Read(
                Read.Handle, [.. Read.Elements.ToArray().Select(element => new ReadElement(new SectionId(element.Id.ToArray()), element.Offset, element.Size))]));
            return SessionCodec.Encode(direct).AsSpan().SequenceEqual(message.Span)
                ? true
                : throw new InvalidOperationException("a request was decoded to another one");
        }
        catch (WireFormatException)
        {
            SessionCodec.Read(message);
            throw new InvalidOperationException("a request was refused that the codec takes");
        }
    }
}

using System.Buffers;
using Checkpoint.Protocol;

namespace Checkpoint.Fuzz;

/// <summary>
/// The messages between hosts, without the frames that bring them: those of the machines, and those that begin a link or a start. The first byte of an
/// input says which decoder gets the rest.
/// </summary>
public sealed class HostMessageTarget : Target
{
    private static readonly HostId Sender = new("10.0.0.1:4711", 11);

    /// <summary>Each decodes, and encodes what it has decoded.</summary>
    private static readonly Func<ReadOnlyMemory<byte>, byte[]>[] Decoders =
    [
        bytes => HostMessageCodec.Encode(HostMessageCodec.Decode(bytes)).ToArray(),
        bytes => LinkHelloCodec.Encode(LinkHelloCodec.Decode(bytes)),
        bytes => LinkHelloCodec.EncodeAnswer(LinkHelloCodec.DecodeAnswer(bytes)),
        bytes => LinkHelloCodec.Encode(LinkHelloCodec.DecodePort(bytes)),
        bytes => HostHelloCodec.Encode(HostHelloCodec.Decode(bytes)),
        bytes => ViewCodec.Encode(ViewCodec.Decode(bytes)),
    ];

    public override IReadOnlySet<string> Files { get; } = new HashSet<string>
    {
        "WireReader.cs", "HostMessageCodec.cs", "HostMessageCodec.Views.cs", "HostMessageCodec.Updates.cs", "HostMessageCodec.Requests.cs",
        "ReplicationWire.cs", "LogEntryCodec.cs", "QueryCodec.cs", "ControlCodec.cs", "ContentOpCodec.cs",
        "LinkHelloCodec.cs", "HostHelloCodec.cs", "ViewCodec.cs",
    };

    public override IReadOnlySet<string> Elsewhere { get; } = new HashSet<string>();

    protected override long AllocatedMax => 64 * 1024;

    public override IEnumerable<byte[]> Seeds(string goldenFiles)
    {
        var view = new View(7, [Sender], [1], [Sender], [], Sender) { Cluster = new Guid(1, 2, 3, new byte[8]) };
        return Golden(goldenFiles, "Replication/hosts-golden.txt").Select(message => (byte[])[0, .. message]).Concat(
        [
            [1, .. LinkHelloCodec.Encode(new LinkHello(LinkKind.Bulk, view.Cluster, Sender, Sender))],
            [2, .. LinkHelloCodec.EncodeAnswer("no")],
            [3, .. LinkHelloCodec.Encode(new LinkPort(true, Sender, 5, 4712))],
            [4, .. HostHelloCodec.Encode(new HostHello(true, Sender, "node1", view.Cluster, [new("key", "value")]))],
            [5, .. ViewCodec.Encode(view)],
        ]);
    }

    public override void Fit(byte[] input)
    {
        // What is left of the input is the message: there is no length around it.
    }

    protected override Task DecodeAsync(ReadOnlyMemory<byte> input)
    {
        if (input.IsEmpty)
            return Task.CompletedTask;
        var decoder = Decoders[input.Span[0] % Decoders.Length];
        var encoded = decoder(input[1..]);
        // Texts that are no UTF-8 are mended once, so the first bytes need not come back.
        return Again(decoder, encoded).AsSpan().SequenceEqual(encoded)
            ? Task.CompletedTask
            : throw new InvalidOperationException("a message was decoded to another one");
    }

    private static byte[] Again(Func<ReadOnlyMemory<byte>, byte[]> decoder, byte[] encoded)
    {
        try
        {
            return decoder(encoded);
        }
        catch (WireFormatException e)
        {
            throw new InvalidOperationException("what was decoded encodes to bytes that are refused", e);
        }
    }
}

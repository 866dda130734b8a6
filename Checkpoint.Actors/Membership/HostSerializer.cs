using Akka.Actor;
using Akka.Serialization;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Serialization;

/// <summary>
/// Binds what hosts send to each other and what the journal of views keeps to the hand-written codecs (docs/WIRE.md).
/// Manifests: <c>P</c> where an agent takes links, <c>V</c> a row of views, <c>H</c> a hello or a <see cref="PeerMessage"/>.
/// </summary>
public sealed class HostSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const int Id = 7310;
    private const string Port = "P";
    private const string Row = "V";
    private const string Hello = "H";

    public override int Identifier => Id;

    public override string Manifest(object o) => o switch
    {
        LinkPort => Port,
        ViewRow => Row,
        HostHello or PeerMessage => Hello,
        _ => throw new ArgumentException($"{nameof(HostSerializer)} is not bound to {o.GetType()}", nameof(o)),
    };

    public override byte[] ToBinary(object obj) => obj switch
    {
        LinkPort port => LinkHelloCodec.Encode(port),
        ViewRow row => Encode(row),
        HostHello hello => HostHelloCodec.Encode(hello),
        PeerMessage message => PeerMessageCodec.Encode(message),
        _ => throw new ArgumentException($"{nameof(HostSerializer)} is not bound to {obj.GetType()}", nameof(obj)),
    };

    public override object FromBinary(byte[] bytes, string manifest) => manifest switch
    {
        Port => LinkHelloCodec.DecodePort(bytes),
        Row => DecodeRow(bytes),
        Hello => PeerMessageCodec.Decode(bytes),
        _ => throw new System.Runtime.Serialization.SerializationException($"{nameof(HostSerializer)} knows no manifest '{manifest}'"),
    };

    private static byte[] Encode(ViewRow row)
    {
        var writer = new WireWriter(12 + row.Encoded.Length);
        writer.I64(row.Number);
        writer.Bytes(row.Encoded.Span);
        return writer.ToArray();
    }

    private static ViewRow DecodeRow(byte[] bytes)
    {
        var reader = new WireReader(bytes);
        var row = new ViewRow(reader.I64(), reader.Bytes());
        reader.End();
        return row;
    }
}

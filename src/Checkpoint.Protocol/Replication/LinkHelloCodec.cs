namespace Checkpoint.Protocol;

/// <summary>
/// Bytes of what begins a link (docs/WIRE.md). Hello: u8 version, u8 kind, guid cluster, host sender, host receiver. Its answer: u8 version, text
/// why it is refused, empty when it is not. Port: u8 version, bool is an answer, host sender, i64 uid of the run that was asked, u16 port.
/// </summary>
public static class LinkHelloCodec
{
    /// <summary>Of these messages and of all frames that follow them.</summary>
    public const byte Version = 1;

    public static byte[] Encode(LinkHello hello)
    {
        var writer = Begin();
        writer.U8((byte)hello.Kind);
        writer.Guid(hello.Cluster);
        writer.Host(hello.From);
        writer.Host(hello.To);
        return writer.ToArray();
    }

    /// <exception cref="WireFormatException">No hello of this version.</exception>
    public static LinkHello Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = Begin(bytes);
        var kind = (LinkKind)reader.U8();
        if (!Enum.IsDefined(kind))
            throw new WireFormatException($"{(byte)kind} is not a kind of link");
        var hello = new LinkHello(kind, reader.Guid(), reader.Host(), reader.Host());
        reader.End();
        return hello;
    }

    /// <param name="refusal">Null: the link is taken.</param>
    public static byte[] EncodeAnswer(string? refusal)
    {
        var writer = Begin();
        writer.Text(refusal ?? "");
        return writer.ToArray();
    }

    /// <returns>Why the link was refused; null when it was taken.</returns>
    /// <exception cref="WireFormatException">No answer of this version.</exception>
    public static string? DecodeAnswer(ReadOnlyMemory<byte> bytes)
    {
        var reader = Begin(bytes);
        var refusal = reader.Text();
        reader.End();
        return refusal.Length == 0 ? null : refusal;
    }

    public static byte[] Encode(LinkPort port)
    {
        var writer = Begin();
        writer.Bool(port.IsAnswer);
        writer.Host(port.Sender);
        writer.I64(port.Asked);
        writer.U16(port.Port);
        return writer.ToArray();
    }

    /// <exception cref="WireFormatException">No port of this version.</exception>
    public static LinkPort DecodePort(ReadOnlyMemory<byte> bytes)
    {
        var reader = Begin(bytes);
        var port = new LinkPort(reader.Bool(), reader.Host(), reader.I64(), reader.U16());
        reader.End();
        return port;
    }

    private static WireWriter Begin()
    {
        var writer = new WireWriter(128);
        writer.U8(Version);
        return writer;
    }

    private static WireReader Begin(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var version = reader.U8();
        return version == Version ? reader : throw new WireFormatException($"links of version {version}, this host speaks {Version}");
    }
}

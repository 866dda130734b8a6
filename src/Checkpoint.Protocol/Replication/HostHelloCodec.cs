using System.Collections.Immutable;

namespace Checkpoint.Protocol;

/// <summary>Bytes of a <see cref="HostHello"/> (docs/WIRE.md): u8 version, then the fields in order.</summary>
public static class HostHelloCodec
{
    public const byte Version = 1;

    private const int LimitMinBytes = 8;

    public static byte[] Encode(HostHello hello)
    {
        var writer = new WireWriter();
        writer.U8(Version);
        writer.Bool(hello.IsAnswer);
        writer.Host(hello.Sender);
        writer.Text(hello.NodeName);
        writer.Guid(hello.Cluster);
        var keys = HelloKeys.KeysOf(hello).ToList();
        writer.U32((uint)keys.Count);
        foreach (var limit in keys)
        {
            writer.Text(limit.Key);
            writer.Text(limit.Value);
        }

        return writer.ToArray();
    }

    /// <exception cref="WireFormatException">No hello of this version.</exception>
    public static HostHello Decode(ReadOnlyMemory<byte> bytes)
    {
        var reader = new WireReader(bytes);
        var version = reader.U8();
        if (version != Version)
            throw new WireFormatException($"hello of version {version}, this host reads {Version}");
        var (isAnswer, sender, name, cluster) = (reader.Bool(), reader.Host(), reader.Text(), reader.Guid());
        var count = reader.Count(LimitMinBytes);
        var limits = ImmutableArray.CreateBuilder<HostLimit>(count);
        for (var index = 0; index < count; index++)
            limits.Add(new HostLimit(reader.Text(), reader.Text()));
        reader.End();
        return HelloKeys.WithFields(new HostHello(isAnswer, sender, name, cluster, limits.MoveToImmutable()));
    }
}

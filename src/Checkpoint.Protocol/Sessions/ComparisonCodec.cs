using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Protocol;

/// <summary>The bytes of a <see cref="ReplicasCompared"/>.</summary>
public static class ComparisonCodec
{
    private const int ReplicaMinBytes = 17;

    public static void Write(WireWriter to, ReplicasCompared compared)
    {
        to.I64(compared.Position);
        to.U32((uint)compared.Replicas.Count);
        foreach (var replica in compared.Replicas)
            Write(to, replica);
    }

    public static void Write(WireWriter to, ComparedReplica replica)
    {
        to.Text(replica.NodeName);
        to.I32(replica.Sections);
        to.I64(replica.Bytes);
        to.OptionalText(replica.Digest);
    }

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ReplicasCompared Read(ref WireReader from)
    {
        var position = from.I64();
        var replicas = new ComparedReplica[from.Count(ReplicaMinBytes)];
        for (var i = 0; i < replicas.Length; i++)
            replicas[i] = ReadReplica(ref from);
        return new ReplicasCompared(position, replicas);
    }

    /// <inheritdoc cref="Read"/>
    public static ComparedReplica ReadReplica(ref WireReader from) => new(from.Text(), from.I32(), from.I64(), from.OptionalText());
}

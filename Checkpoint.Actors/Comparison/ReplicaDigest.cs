using System.Security.Cryptography;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Comparison;

/// <summary>The digest of one host's replica at the moment it applied a <see cref="LogBody.Compare"/>.</summary>
/// <param name="Number">Identifies the comparison on the requesting host.</param>
/// <param name="FullHosts">The hosts that will send a digest.</param>
public sealed record ReplicaDigest(ulong Number, long Sequence, HostId Host, IReadOnlyList<HostId> FullHosts, SessionProtocol.ComparedReplica Replica)
{
    public const string Manifest = "rd";

    private const int HostMinBytes = 12;

    /// <summary>Reads all content. A snapshot is immutable, so any thread may do it.</summary>
    public static ReplicaDigest Of(ReplicaAgentProtocol.ToCompare content, HostId host, string nodeName) => new(
        content.Comparison.Number,
        content.Sequence,
        host,
        content.FullHosts,
        content.Content is { } table ? new(nodeName, table.SectionCount, table.BytesUsed, Hash(table)) : new(nodeName, 0, 0, null));

    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ReplicaDigest Read(ReadOnlyMemory<byte> bytes)
    {
        var from = new WireReader(bytes);
        var (number, sequence, host) = (from.U64(), from.I64(), from.Host());
        var fullHosts = new HostId[from.Count(HostMinBytes)];
        for (var i = 0; i < fullHosts.Length; i++)
            fullHosts[i] = from.Host();
        var replica = ComparisonCodec.ReadReplica(ref from);
        from.End();
        return new ReplicaDigest(number, sequence, host, fullHosts, replica);
    }

    public byte[] Encode()
    {
        var to = new WireWriter();
        to.U64(Number);
        to.I64(Sequence);
        to.Host(Host);
        to.U32((uint)FullHosts.Count);
        foreach (var host in FullHosts)
            to.Host(host);
        ComparisonCodec.Write(to, Replica);
        return to.ToArray();
    }

    /// <summary>Hashes part by part, since all hosts have the same parts.</summary>
    private static string Hash(TableSnapshot table)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var pages = new WireWriter();
        foreach (var part in table.Parts)
        {
            pages.Clear();
            ObjectDisposedException.ThrowIf(!part.TryWriteSorted(pages), table);
            hash.AppendData(pages.Written.Span);
        }

        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }
}

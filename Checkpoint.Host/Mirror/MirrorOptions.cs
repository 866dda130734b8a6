using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Limits;
using Checkpoint.Host.Relay;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Host.Mirror;

/// <summary>The keys of a host file that a mirror reads.</summary>
/// <param name="MemoryMax">The most content that it takes, in bytes.</param>
/// <param name="Transport">The credentials of its actor systems, in HOCON.</param>
internal sealed record MirrorOptions(HostClientOptions Common, TimeSpan LagMax, long MemoryMax, string Transport)
{
    /// <summary>With more, a bucket might not fit in a frame.</summary>
    private const long ContentMaxBytes = 8L << 30;

    /// <summary>During a catch-up it holds two rounds, and each has a quarter of dead records.</summary>
    private const int ContentPercent = 40;
    private const string MemoryKey = "replication.memory-max";

    /// <summary>The bound of the kept exports, in bytes.</summary>
    public long KeptMax { get; private init; }

    /// <inheritdoc cref="HostClientOptions.Read(HostFile, ProcessLimits?)"/>
    /// <param name="isCheck">A check fails for a certificate that is not valid. A start does not, because a promotion needs none.</param>
    public static MirrorOptions Read(HostFile file, ProcessLimits? process, bool isCheck = false) =>
        HostClientOptions.Read(file, process, "mirror", (reader, common) => Complete(file, process, reader, common), isCheck);

    private static MirrorOptions Complete(HostFile file, ProcessLimits? process, OptionsReader reader, HostClientOptions common)
    {
        if (file.IsRelay)
            reader.Fault("relay.hosts", "must be empty with checkpoint.mirror.hosts: a process is either a relay or a mirror");
        var room = Math.Max(0, (process?.MemoryBytes.Value ?? long.MaxValue) - LimitRules.OwnBytes) / 100 * ContentPercent;
        var most = Math.Min(room, ContentMaxBytes);
        var memory = file.Merged.HasPath($"{OptionsReader.Block}.{MemoryKey}") ? reader.Bytes(MemoryKey, 1 << 20, most) : most;

        // Akka needs a listener, although only the mirror opens connections.
        var transport = $$"""
            {{HostConfiguration.Transport("member", reader.Text("secret-file"), common.Tls)}}
            {{SocketTransport.Section}} {
              hostname = "127.0.0.1"
              public-hostname = "{{SocketTransport.UnreachableName}}"
              tls.server-name = {{HoconText.Quoted(common.Tls?.ServerName ?? "")}}
            }
            """;
        return new MirrorOptions(common, HostOptions.ReadLagMax(reader), memory, transport) { KeptMax = HostOptions.ReadKeptMax(reader) };
    }
}

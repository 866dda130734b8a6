using System.Text;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Gateway;
using Checkpoint.Host.Http;
using Checkpoint.Host.Metrics;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Configuration;

/// <summary>Typed view of the <c>checkpoint</c> block; checkpoint.reference.conf says why each default.</summary>
public sealed record HostOptions
{
    /// <summary>A path of a Unix socket is that long at most, its final zero not counted (sun_path of Linux).</summary>
    private const int SocketPathBytesMax = 107;

    /// <value>1 to 64 characters of A-Z a-z 0-9 . _ -</value>
    public required string NodeName { get; init; }

    /// <value>An absolute path.</value>
    public required string DataDirectory { get; init; }

    public required bool InsecureNetwork { get; init; }

    /// <value>An absolute path; empty: no secret is asked for.</value>
    public required string SecretFile { get; init; }

    /// <value>Null: plain.</value>
    public required TlsOptions? Tls { get; init; }

    /// <summary>Whoever connects must prove a secret or show a certificate.</summary>
    public bool HasHandshake => SecretFile.Length > 0 || Tls is not null;

    /// <value>1 s to 1 h.</value>
    public required TimeSpan StartupTimeout { get; init; }

    /// <value>1 s to 10 min, at least <see cref="DrainTimeout"/>.</value>
    public required TimeSpan ShutdownTimeout { get; init; }

    /// <value>0.1 s to 5 min.</value>
    public required TimeSpan DrainTimeout { get; init; }

    public required JournalOptions Journal { get; init; }

    /// <value>An absolute path, also on a host without a store.</value>
    public required string StoreDirectory { get; init; }

    /// <summary>If this host's address has changed, every host that is not a seed has stopped.</summary>
    public required bool HostsMoveTogether { get; init; }

    public required LogOptions Log { get; init; }

    /// <value>An absolute path of at most 107 bytes.</value>
    public required string SocketPath { get; init; }

    public required GatewayOptions Gateway { get; init; }

    /// <summary>Where it listens while it sends to a mirror; 0 is a free port.</summary>
    internal int MirrorPort { get; private init; }

    public required HttpOptions Http { get; init; }

    /// <value>Null: it is off.</value>
    public required RedisOptions? Redis { get; init; }

    public required OtlpOptions Otlp { get; init; }

    public required ReplicationOptions Replication { get; init; }

    /// <value>1 ms to 50 ms.</value>
    public required TimeSpan Tick { get; init; }

    /// <value>Null: faults are not enabled.</value>
    public required FaultSettings? Faults { get; init; }

    /// <summary>Reads everything; what is wrong is noted in the reader's faults.</summary>
    public static HostOptions Read(OptionsReader reader)
    {
        var here = Directory.GetCurrentDirectory();
        var dataDirectory = PathRules.Folder(reader, "data-directory", reader.Required("data-directory"), here);
        var beside = reader.IsFaulty("data-directory") ? here : dataDirectory;
        var socketPath = PathRules.Socket(reader, "gateway.socket", reader.Required("gateway.socket"), beside);
        var options = new HostOptions
        {
            NodeName = reader.Required("node-name"),
            DataDirectory = dataDirectory,
            InsecureNetwork = reader.Switch("insecure-network"),
            SecretFile = PathRules.File(reader, "secret-file", reader.Text("secret-file"), here),
            Tls = TlsRules.Read(reader, here),
            StartupTimeout = reader.Duration("startup-timeout", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1)),
            ShutdownTimeout = reader.Duration("shutdown-timeout", TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10)),
            DrainTimeout = reader.Duration("drain-timeout", TimeSpan.FromSeconds(0.1), TimeSpan.FromMinutes(5)),
            Journal = JournalOptions.Read(reader),
            StoreDirectory = PathRules.Folder(reader, "store.directory", reader.Required("store.directory"), beside),
            HostsMoveTogether = reader.Switch("store.hosts-move-together"),
            Log = LogOptions.Read(reader, beside),
            SocketPath = socketPath,
            Gateway = GatewayOptions.Read(reader, socketPath),
            MirrorPort = ReadMirrorPort(reader),
            Http = HttpOptions.Read(reader),
            Redis = RedisRules.Read(
                reader, HttpOptions.EndpointOf(reader, "redis.endpoint", 6379), key => PathRules.File(reader, key, reader.Text(key), here)),
            Otlp = OtlpOptions.Read(reader),
            Replication = ReplicationOptions.Read(reader),
            Tick = AgentOptions.Read(reader).Tick,
            Faults = FaultOptions.Read(reader),
        };

        options.CheckRelations(reader);
        if (reader.Texts("relay.hosts", int.MaxValue).Count > 0)
            reader.Fault("relay.hosts", "must be empty in a host: only checkpointd can start as a relay");
        if (reader.Switch("relay.member"))
            reader.Fault("relay.member", "must be off without checkpoint.relay.hosts: a host is always a member");
        if (reader.Text("relay.server-name").Length > 0)
            reader.Fault("relay.server-name", "must be empty without checkpoint.relay.hosts");
        if (reader.Texts("mirror.hosts", int.MaxValue).Count > 0)
            reader.Fault("mirror.hosts", "must be empty in a host: only checkpointd can start as a mirror");
        if (reader.Text("mirror.server-name").Length > 0)
            reader.Fault("mirror.server-name", "must be empty without checkpoint.mirror.hosts");
        ReadLagMax(reader);
        ReadKeptMax(reader);
        return options;
    }

    /// <summary>What a relay has too.</summary>
    internal static void CheckNames(OptionsReader reader, string nodeName, string socketPath)
    {
        if (!HostNames.IsNodeName(nodeName))
            reader.Fault("node-name", $"= {nodeName}, must be 1 to 64 characters of A-Z a-z 0-9 . _ -");
        if (Encoding.UTF8.GetByteCount(socketPath) is var bytes and > SocketPathBytesMax)
            reader.Fault("gateway.socket", $"= {socketPath}, {bytes} bytes, must be at most {SocketPathBytesMax} bytes as a whole path");
    }

    internal static TimeSpan ReadLagMax(OptionsReader reader) => reader.Duration("mirror.lag-max", TimeSpan.FromSeconds(5), TimeSpan.FromDays(1));

    internal static long ReadKeptMax(OptionsReader reader) => reader.Bytes("mirror.kept-max", 1 << 20, 64L << 30);

    /// <summary>The files of packaged clusters lack this key, so that an earlier release can still read them.</summary>
    private static int ReadMirrorPort(OptionsReader reader)
    {
        var port = reader.Number("mirror.port", 0, ushort.MaxValue);
        return port == 0 && reader.Text("gateway.endpoint") == "4712" ? 4714 : port;
    }

    private void CheckRelations(OptionsReader reader)
    {
        CheckNames(reader, NodeName, SocketPath);
        reader.Relate(DrainTimeout <= ShutdownTimeout, "drain-timeout", "at most", "shutdown-timeout", "it is a part of it");
        reader.Relate(Replication.Heartbeat >= Tick, "replication.heartbeat", "at least", "agent.tick", "time passes for the replication in these steps");

        var paths = new TakenPaths(reader, DataDirectory, SocketPath, Log.File);
        paths.Take("secret-file", SecretFile, "");
        paths.Take("redis.users-file", Redis?.UsersFile ?? "", "");
        paths.Take("store.directory", StoreDirectory, "/content.db", "/content.db-wal");
        paths.Take("journal.file", Journal.File, "", "-wal", "-shm");
    }
}

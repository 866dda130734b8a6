using System.Data.Common;
using System.Text;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Journal;
using Checkpoint.Protocol;
using Microsoft.Data.Sqlite;

namespace Checkpoint.Host.Configuration;

/// <summary>Where the journal is.</summary>
/// <param name="IsSqlite">A file on this machine.</param>
/// <param name="File">SQLite: an absolute path; else empty.</param>
/// <param name="ConnectionString">As the journal plugin takes it.</param>
public sealed record JournalOptions(bool IsSqlite, string File, string ConnectionString)
{
    /// <summary>What Akka.Persistence.Sql is told of PostgreSQL: the newest dialect that linq2db has, for servers from 15 on.</summary>
    public const string PostgreSqlProvider = "PostgreSQL.15";

    /// <summary>
    /// The only plugin instance that creates tables in PostgreSQL, which is used only while they are incomplete. Such an instance sends
    /// ALTER TABLE whenever it starts. That waits up to 30 s for any open transaction, and the statements of all hosts wait behind it.
    /// </summary>
    public const string SchemaPlugin = "akka.persistence.journal.schema";

    /// <summary>
    /// Npgsql would try Kerberos' encryption first, and the runtime writes to standard error where a machine has no library for that. What the string says
    /// itself stands behind this, and counts. Of several servers Npgsql would remember for 10 s which one is the primary.
    /// </summary>
    private const string Before = "GSS Encryption Mode=Disable;Host Recheck Seconds=1;";

    /// <summary>
    /// At a time-out Npgsql cancels the statement and waits for the answer. A commit that waited for a synchronous standby then reports success, although
    /// the standby lacks it. With this the time-out stays a failure.
    /// </summary>
    private const string After = ";Cancellation Timeout=-1";

    /// <summary>
    /// A host whose machine hangs or loses its power in a transaction would keep its locks until TCP gives up, after hours. Nobody could write the view that it
    /// was writing. A living host needs milliseconds between two statements, a second for its first ones.
    /// </summary>
    private const string EndSilentTransactions = "-c idle_in_transaction_session_timeout=5s";

    /// <summary>How long the last row of a name stays that has no checkpoint any more.</summary>
    /// <value>1 h to 30 d.</value>
    public required TimeSpan AbsentRowsKept { get; init; }

    /// <summary>Null unless etcd decides the views.</summary>
    public EtcdOptions? Etcd { get; init; }

    /// <summary>Null unless a ConfigMap decides the views.</summary>
    public KubernetesOptions? Kubernetes { get; init; }

    /// <summary>The entities' journal is in the cluster, and only the views are outside.</summary>
    public bool IsInCluster => Etcd is not null || Kubernetes is not null;

    public bool IsPostgreSql => !IsSqlite && !IsInCluster;

    public static JournalOptions Read(OptionsReader reader)
    {
        var kind = reader.OneOf("journal.kind", "sqlite", "postgresql", "etcd", "kubernetes");
        var file = reader.Text("journal.file");
        var connectionString = reader.Text("journal.connection-string");
        var busyTimeout = reader.Duration("journal.busy-timeout", TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(60));
        var absentRowsKept = reader.Duration("journal.absent-rows-kept", TimeSpan.FromHours(1), TimeSpan.FromDays(30));

        if (kind != "postgresql" && connectionString.Length > 0)
            reader.Fault("journal.connection-string", "is for journal.kind = postgresql");
        if (kind != "sqlite" && file.Length > 0)
            reader.Fault("journal.file", "is for journal.kind = sqlite");
        var (path, connection) = kind switch
        {
            "sqlite" => Sqlite(reader, file, busyTimeout),
            "postgresql" => ("", PostgreSql(reader, connectionString)),
            _ => ("", ""),
        };
        return new JournalOptions(kind == "sqlite", path, connection)
        {
            AbsentRowsKept = absentRowsKept,
            Etcd = EtcdOptions.Read(reader, kind == "etcd"),
            Kubernetes = KubernetesOptions.Read(reader, kind == "kubernetes"),
        };
    }

    /// <summary>A server can lose rows in a failover or a restore while the hosts run, so they read it every second.</summary>
    public MachineOptions Adapt(MachineOptions machine) =>
        IsSqlite ? machine : machine with { JournalLook = AisTime.NanosecondsPerSecond, JournalSettling = 2 * AisTime.NanosecondsPerSecond, HoldsJournal = IsInCluster };

    private static (string Path, string ConnectionString) Sqlite(OptionsReader reader, string file, TimeSpan busyTimeout)
    {
        if (file.Length == 0)
        {
            reader.Fault("journal.file", "must be set for journal.kind = sqlite");
            return ("", "");
        }

        var path = PathRules.File(reader, "journal.file", file, Directory.GetCurrentDirectory());
        if (path.Length == 0)
            return ("", "");
        if (!reader.IsFaulty("journal.file") && !SqliteFile.MayBeDatabase(path))
            reader.Fault("journal.file", $"= {file}, is not a SQLite database");

        var builder = new SqliteConnectionStringBuilder { DataSource = path, DefaultTimeout = (int)Math.Ceiling(busyTimeout.TotalSeconds) };
        return (path, builder.ConnectionString);
    }

    private static string PostgreSql(OptionsReader reader, string connectionString)
    {
        if (connectionString.Length == 0)
        {
            reader.Fault("journal.connection-string", "must be set for journal.kind = postgresql");
            return "";
        }

        try
        {
            connectionString = LibpqString.ForNpgsql(connectionString);
            PostgreSqlRules.Check(reader, connectionString);
        }
        catch (FormatException fault)
        {
            reader.Fault("journal.connection-string", fault.Message);
        }

        if (reader.IsFaulty("journal.connection-string"))
            return "";
        return WithServerOptions(Before + connectionString.TrimEnd().TrimEnd(';') + After + Primary(connectionString) + KeepAlive(connectionString));
    }

    /// <summary>
    /// A firewall forgets the idle connections of the pool, and each would then cost a statement its whole timeout. The operator's own
    /// choice stands. Npgsql fails if it has to set these options on a Unix socket.
    /// </summary>
    private static string KeepAlive(string connectionString)
    {
        var builder = new Npgsql.NpgsqlConnectionStringBuilder(connectionString);
        var isChosen = builder.ShouldSerialize("Tcp Keepalive") || builder.ShouldSerialize("Tcp Keepalive Time");
        var hasUnixSocket = builder.Host!.Split(',').Any(server => server.Trim() is ['/' or '@', ..]);
        return isChosen || hasUnixSocket ? "" : ";Tcp Keepalive Time=2;Tcp Keepalive Interval=1";
    }

    /// <summary>Of several servers Npgsql would take the first that answers, also a standby.</summary>
    private static string Primary(string connectionString) =>
        new Npgsql.NpgsqlConnectionStringBuilder(connectionString) is { Host: { } servers } builder && servers.Contains(',', StringComparison.Ordinal)
        && !"read-write".Equals(builder.TargetSessionAttributes, StringComparison.OrdinalIgnoreCase)
            ? ";Target Session Attributes=primary"
            : "";

    /// <summary>The operator's own options stand behind ours, and count. Npgsql takes them from the environment where the string has none.</summary>
    private static string WithServerOptions(string connectionString)
    {
        var own = new DbConnectionStringBuilder { ConnectionString = connectionString }.TryGetValue("Options", out var options)
            ? options
            : Environment.GetEnvironmentVariable("PGOPTIONS");
        var text = new StringBuilder(connectionString);
        DbConnectionStringBuilder.AppendKeyValuePair(text, "Options", $"{EndSilentTransactions} {own}".TrimEnd());
        return text.ToString();
    }
}

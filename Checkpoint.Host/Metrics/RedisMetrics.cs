using Checkpoint.Redis;
using static Checkpoint.Host.Metrics.MetricKind;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Metrics;

/// <summary>
/// On a host without <c>checkpoint.redis.endpoint</c> they are 0, or have no samples. A database is labeled by its user and number,
/// because the endpoint shows no names of checkpoints without the secret.
/// </summary>
internal static class RedisMetrics
{
    public static readonly IReadOnlyList<Metric> All =
    [
        Of("checkpoint_redis_connections", Gauge, "Open connections of Redis clients.", RedisCount.Connections),
        Of("checkpoint_redis_commands_total", Counter, "Redis commands that were answered.", RedisCount.Commands),
        Of("checkpoint_redis_errors_total", Counter, "Redis commands that got an error.", RedisCount.Errors),
        Of("checkpoint_redis_unknown_outcomes_total", Counter, "Redis commands whose outcome is unknown.", RedisCount.UnknownOutcomes),
        Of("checkpoint_redis_conflicts_total", Counter, "Commits that were repeated because a key had changed.", RedisCount.Conflicts),
        Of("checkpoint_redis_failed_logins_total", Counter, "Refused logins of Redis clients.", RedisCount.FailedLogins),
        Of("checkpoint_redis_dropped_connections_total", Counter, "Connections that a limit or a protocol error ended.",
            RedisCount.Dropped),
        Of("checkpoint_redis_users_file_broken", Gauge, "", "1 while the users file cannot be used, so that its changes have no effect.",
            server => server.Counters.IsUsersFileBroken ? 1 : 0),
        Of("checkpoint_redis_certificate_expiry_timestamp_seconds", Gauge, "s",
            "When the certificate for Redis clients expires; 0: there is none.",
            server => server.Tls?.Current.Expires.ToUnixTimeSeconds() ?? 0),
        OfUsers("checkpoint_redis_user_connections", "", "Open connections of a Redis user.", user => user.Connections),
        OfUsers("checkpoint_redis_user_buffered_bytes", "By", "A user's unfinished requests and unread replies.", user => user.BufferedBytes),
        new("checkpoint_redis_user_blocked_clients", Gauge, "", "Connections of a Redis user that wait in a blocking command.",
            reading => reading.Redis?.BlockedClients().Select(user => new Sample(user.Value, "", UserLabel(user.Key))) ?? []),
        new("checkpoint_redis_command_seconds", Histogram, "s", "From the arrival of a Redis command to its reply, by user.",
            reading => reading.Counters?.RedisCommands.SelectMany(user => HostMetrics.OfSpread(user.Value.Read(), UserLabel(user.Key))) ?? []),
        new("checkpoint_redis_refusals_total", Counter, "", "Errors that Redis would not have given, by user and command.",
            reading => reading.Redis?.Refusals().Rows.Select(row => new Sample(row.Count, "", UserLabel(row.User), new("command", row.Command))) ?? []),
        OfDatabases("checkpoint_redis_database_keys", Gauge, "", "Keys of a user's database.", database => database.Usage.Sections),
        OfDatabases("checkpoint_redis_database_bytes", Gauge, "By", "Memory of a user's database.", database => database.Usage.Bytes),
        OfDatabases("checkpoint_redis_database_limit_bytes", Gauge, "By", "Its limit; 0: it has none.", database => database.MaxBytes),
        new("checkpoint_redis_database_fill_ratio", Gauge, "", "The share that is used of a limit: of the database, of a key, or of the hosts.",
            reading => reading.Redis?.Fills.Select(SampleOf) ?? []),
        OfDatabases("checkpoint_redis_database_evictions_total", Counter, "", "Keys that this host has evicted from a cache.",
            database => database.Evicted),
    ];

    private static KeyValuePair<string, object?> UserLabel(string user) => new("user", user);

    private static Sample SampleOf(DatabaseFill fill) =>
        new(fill.Ratio, "", UserLabel(fill.Database.User), new("db", fill.Database.Number), new("limit", fill.Limit));

    private static Metric OfUsers(string name, string unit, string help, Func<RedisUserRow, long> read) => new(
        name, Gauge, unit, help, reading => reading.Redis?.Report().Users.Select(user => new Sample(read(user), "", UserLabel(user.Name))) ?? []);

    private static Metric OfDatabases(string name, MetricKind kind, string unit, string help, Func<RedisDatabaseRow, long> read) => new(
        name, kind, unit, help, reading => reading.Redis?.Report().Databases
            .Select(database => new Sample(read(database), "", UserLabel(database.User), new("db", database.Number))) ?? []);

    private static Metric Of(string name, MetricKind kind, string help, RedisCount count) =>
        Of(name, kind, "", help, server => server.Counters[count]);

    private static Metric Of(string name, MetricKind kind, string unit, string help, Func<RedisServer, long> read) => new(
        name, kind, unit, help, reading => reading.Counters is null
            ? []
            : [new Sample(reading.Redis is { } server ? read(server) : 0, "")]);
}

using Checkpoint.Redis;
using static Checkpoint.Host.Metrics.MetricKind;

namespace Checkpoint.Host.Metrics;

/// <summary>They are 0 on a host without <c>checkpoint.redis.endpoint</c>.</summary>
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
    ];

    private static Metric Of(string name, MetricKind kind, string help, RedisCount count) =>
        Of(name, kind, "", help, server => server.Counters[count]);

    private static Metric Of(string name, MetricKind kind, string unit, string help, Func<RedisServer, long> read) => new(
        name, kind, unit, help, reading => reading.Counters is null
            ? []
            : [new Sample(reading.Redis is { } server ? read(server) : 0, "")]);
}

namespace Checkpoint.Redis;

/// <summary>How near one database is to one of its limits.</summary>
/// <param name="Limit">"database", "key" or "hosts".</param>
/// <param name="Subject">What takes the bytes.</param>
/// <param name="Remedy">How the limit is raised.</param>
public sealed record DatabaseFill(SessionProtocol.RedisDatabaseRow Database, string Limit, long Bytes, long MaxBytes, string Subject, string Remedy)
{
    private const string RaiseDatabase = "raise the database's limit ('checkpoint users limit')";
    private const string RaiseHosts = "raise checkpoint.replication.memory-max on all hosts";

    public double Ratio => (double)Bytes / MaxBytes;

    internal Alarm Alarm => new(
        Alarm.DatabaseFull,
        $"{Subject} takes {Bytes >> 20} of {MaxBytes >> 20} MiB; near that limit writes get OOM, and queues can lose jobs",
        $"let the workers catch up, or {Remedy}",
        []);

    /// <param name="databaseMaxBytes">0 if the database has no limit.</param>
    internal static long CollectionMaxBytes(IRedisHost host, long databaseMaxBytes) =>
        RedisKeys.CollectionMaxBytes(IsBelowHosts(host, databaseMaxBytes) ? databaseMaxBytes : host.MemoryMaxBytes);

    /// <summary>A cache is meant to reach its own limit. That of the hosts is reported once, with the largest database.</summary>
    internal static IEnumerable<DatabaseFill> Of(IRedisHost host, IReadOnlyList<SessionProtocol.RedisDatabaseRow> databases)
    {
        foreach (var database in databases)
        {
            var name = $"the Redis database {database.Name}";
            if (database is { MaxBytes: > 0, IsCache: false })
                yield return new(database, "database", database.Usage.Bytes, database.MaxBytes, name, RaiseDatabase);
            if (database.Usage.CollectionBytes == 0)
                continue;
            var most = CollectionMaxBytes(host, database.MaxBytes);
            yield return new(database, "key", database.Usage.CollectionBytes, most, $"one key of {name}", RemedyForKey(host, database.MaxBytes));
        }

        if (databases.MaxBy(database => database.Usage.Bytes) is not { } largest)
            yield break;
        var subject = $"all content, with {largest.Usage.Bytes >> 20} MiB in the Redis database {largest.Name},";
        yield return new(largest, "hosts", host.MemoryBytes, host.MemoryMaxBytes, subject, RaiseHosts);
    }

    private static bool IsBelowHosts(IRedisHost host, long databaseMaxBytes) => databaseMaxBytes > 0 && databaseMaxBytes < host.MemoryMaxBytes;

    private static string RemedyForKey(IRedisHost host, long databaseMaxBytes) =>
        $"{(IsBelowHosts(host, databaseMaxBytes) ? RaiseDatabase : RaiseHosts)}, of which a key may take three quarters";
}

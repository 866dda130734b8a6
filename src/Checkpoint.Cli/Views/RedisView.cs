using System.Globalization;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>The Redis users and databases in <c>status</c>.</summary>
public sealed class RedisView(SessionProtocol.NodeRedis redis)
{
    public IReadOnlyList<SessionProtocol.RedisRefusalRow> Refusals { get; init; } = [];

    public void WriteText(TextWriter to, Style style)
    {
        if (redis.Users.Count == 0)
            return;
        to.WriteLine();
        var users = new TextTable("REDIS USER", ">CONNECTIONS HERE", ">BUFFERED", ">COMMANDS", ">P50", ">P99");
        foreach (var user in redis.Users)
            users.Add(user.Name, Number(user.Connections), SizeText.Of(user.BufferedBytes), Number(user.Commands), Time(user.Median), Time(user.P99));
        users.Write(to, style);
        WriteRefusals(to);
        if (redis.Databases.Count == 0)
            return;

        to.WriteLine();
        var databases = new TextTable("REDIS DATABASE", ">KEYS", ">MEMORY", ">LIMIT", "AT THE LIMIT", "USERS");
        foreach (var rows in redis.Databases.GroupBy(row => row.Name).OrderByDescending(rows => rows.First().Usage.Bytes))
        {
            var database = rows.First();
            databases.Add(
                database.Name,
                Number(database.Usage.Sections),
                SizeText.Of(database.Usage.Bytes),
                database.MaxBytes == 0 ? "none" : SizeText.Of(database.MaxBytes),
                database.MaxBytes == 0 ? "" : database.IsCache ? "evicts" : "refuses",
                string.Join(", ", rows.Select(row => $"{row.User} ({row.Number})")));
        }

        databases.Write(to, style);
    }

    internal IEnumerable<RedisUserJson> ToJson() => redis.Users.Select(user => new RedisUserJson(
        user.Name,
        user.Connections,
        user.BufferedBytes,
        user.Commands,
        user.Median,
        user.P99,
        redis.Databases.Where(database => database.User == user.Name).Select(JsonOf),
        Refusals.Where(refusal => refusal.User == user.Name).Select(JsonOf)));

    private static DatabaseJson JsonOf(SessionProtocol.RedisDatabaseRow row) =>
        new(row.Number, row.Name, row.Usage.Sections, row.Usage.Bytes, row.MaxBytes, row.IsCache, row.Evicted);

    private static RefusalJson JsonOf(SessionProtocol.RedisRefusalRow row) => new(row.Command, row.Count, row.LastTime, row.LastReason);

    private static string TimeOf(SessionProtocol.RedisRefusalRow refusal) =>
        DateTimeOffset.FromUnixTimeSeconds(refusal.LastTime / AisTime.NanosecondsPerSecond).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);

    private static string Time(long nanoseconds) => nanoseconds == 0 ? "" : DurationText.Of(nanoseconds);

    /// <summary>The reason has a line of its own, because a table would cut it.</summary>
    private void WriteRefusals(TextWriter to)
    {
        if (Refusals.Count == 0)
            return;
        to.WriteLine();
        to.WriteLine("Redis commands that this host has refused:");
        foreach (var refusal in Refusals)
        {
            to.WriteLine($"  {refusal.Command} of {refusal.User}: {Number(refusal.Count)}, the last at {TimeOf(refusal)}");
            to.WriteLine($"    {refusal.LastReason}");
        }
    }
}

internal sealed record RedisUserJson(
    string User, int Connections, long BytesBuffered, long Commands, long P50, long P99,
    IEnumerable<DatabaseJson> Databases, IEnumerable<RefusalJson> Refusals);

internal sealed record DatabaseJson(int Number, string Checkpoint, int Keys, long BytesUsed, long BytesMax, bool Cache, long Evicted);

internal sealed record RefusalJson(string Command, long Count, long LastTime, string LastReason);

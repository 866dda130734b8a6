using System.Globalization;
using System.Text.Json;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>The Redis users and databases in <c>status</c>.</summary>
/// <param name="redis">Null: the host is older than the question.</param>
public sealed class RedisView(SessionProtocol.NodeRedis? redis)
{
    public IReadOnlyList<SessionProtocol.RedisRefusalRow> Refusals { get; init; } = [];

    public void WriteText(TextWriter to, Style style)
    {
        if (redis is not { Users.Count: > 0 })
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

    public void WriteJson(Utf8JsonWriter json)
    {
        if (redis is null)
            return;
        json.WriteStartArray("redisUsers");
        foreach (var user in redis.Users)
        {
            json.WriteStartObject();
            json.WriteString("user", user.Name);
            json.WriteNumber("connections", user.Connections);
            json.WriteNumber("bytesBuffered", user.BufferedBytes);
            json.WriteNumber("commands", user.Commands);
            json.WriteNumber("p50", user.Median);
            json.WriteNumber("p99", user.P99);
            json.WriteStartArray("databases");
            foreach (var database in redis.Databases.Where(database => database.User == user.Name))
                WriteDatabase(json, database);
            json.WriteEndArray();
            json.WriteStartArray("refusals");
            foreach (var refusal in Refusals.Where(refusal => refusal.User == user.Name))
                WriteRefusal(json, refusal);
            json.WriteEndArray();
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void WriteDatabase(Utf8JsonWriter json, SessionProtocol.RedisDatabaseRow database)
    {
        json.WriteStartObject();
        json.WriteNumber("number", database.Number);
        json.WriteString("checkpoint", database.Name);
        json.WriteNumber("keys", database.Usage.Sections);
        json.WriteNumber("bytesUsed", database.Usage.Bytes);
        json.WriteNumber("bytesMax", database.MaxBytes);
        json.WriteBoolean("cache", database.IsCache);
        json.WriteNumber("evicted", database.Evicted);
        json.WriteEndObject();
    }

    private static void WriteRefusal(Utf8JsonWriter json, SessionProtocol.RedisRefusalRow refusal)
    {
        json.WriteStartObject();
        json.WriteString("command", refusal.Command);
        json.WriteNumber("count", refusal.Count);
        json.WriteNumber("lastTime", refusal.LastTime);
        json.WriteString("lastReason", refusal.LastReason);
        json.WriteEndObject();
    }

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

using System.Buffers.Binary;
using Microsoft.Data.Sqlite;

namespace Checkpoint.Trials.Stores;

/// <summary>Finds out from the rows of a store (docs/WIRE.md, "The content store") whether its parts were being rewritten.</summary>
internal static class StoreRewrites
{
    /// <summary>For each whole part: its checkpoint, the oldest change row of that, and the first change row that applies to the part.</summary>
    private const string Query = """
        SELECT checkpoint, oldest, substr(value, 1, 8) FROM content JOIN (
            SELECT key >> 24 AS checkpoint, min(key & 0x3FFFFF) AS oldest FROM content WHERE (key >> 22) & 3 = 3 GROUP BY 1)
        ON key >> 24 = checkpoint WHERE (key >> 22) & 3 = 2
        """;

    /// <summary>Whether a checkpoint has parts that were rewritten after its oldest change row, and parts that were not.</summary>
    public static bool AreUnderWay(string store)
    {
        // SQLite would recover the original from its log, which is the host's task.
        var copy = Directory.CreateTempSubdirectory();
        try
        {
            foreach (var file in new DirectoryInfo(store).GetFiles("content.db*").Where(one => one.Extension is ".db" or ".db-wal"))
                file.CopyTo(Path.Combine(copy.FullName, file.Name));
            return PartsOf(Path.Combine(copy.FullName, "content.db")).Distinct().CountBy(part => part.Checkpoint).Any(kinds => kinds.Value > 1);
        }
        finally
        {
            copy.Delete(recursive: true);
        }
    }

    private static IEnumerable<(long Checkpoint, bool IsRewritten)> PartsOf(string file)
    {
        using var connection = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = file, Pooling = false }.ToString());
        connection.Open();
        using var command = new SqliteCommand(Query, connection);
        using var rows = command.ExecuteReader();
        while (rows.Read())
            yield return (rows.GetInt64(0), BinaryPrimitives.ReadInt64LittleEndian(rows.GetFieldValue<byte[]>(2)) > rows.GetInt64(1));
    }
}

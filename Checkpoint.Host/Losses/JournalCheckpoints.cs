using System.Data.Common;
using Akka.Event;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Host.Journal;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Losses;

/// <summary>
/// Reads from a SQL journal which checkpoints should have a replica. It starts no entity and writes nothing.
/// </summary>
/// <param name="wall">Nanoseconds since 1970 UTC.</param>
internal sealed class JournalCheckpoints(DbConnection connection, long wall, ILoggingAdapter log)
{
    /// <summary>Short statements do not block others that want to lock the table.</summary>
    private const int PageRows = 2_000;

    // Other rows are blanked, not filtered: with a filter, PostgreSQL without fresh statistics sorts the whole table for each page.
    private const string Page =
        """
        SELECT persistence_id, sequence_number, manifest, CASE WHEN deleted = @marked AND identifier = @serializer THEN message END FROM journal
        WHERE (persistence_id, sequence_number) > (@id, @sequence)
        ORDER BY persistence_id, sequence_number
        LIMIT @rows
        """;

    private readonly JournalReplay _replay = new(wall, log);

    /// <param name="includesLost">Also those that an entity has recorded as lost, which it does when somebody opens the name.</param>
    /// <exception cref="DbException">The journal is unavailable.</exception>
    public async Task ReadAsync(bool includesLost, Action<CheckpointLife, CheckpointName> found, CancellationToken stop)
    {
        List<Row> rows = [];
        List<Row> page = [];
        do
        {
            page = await PageAsync(page.Count > 0 ? page[^1] : new Row("", 0, "", null), stop);
            foreach (var row in page.Where(row => row.Message is not null))
            {
                // As in an entity's recovery, only the rows after the last gap count.
                if (rows.Count > 0 && row.Id != rows[^1].Id)
                    Replay(rows, includesLost, found);
                if (rows.Count > 0 && (row.Id != rows[^1].Id || row.Sequence != rows[^1].Sequence + 1))
                    rows.Clear();
                rows.Add(row);
            }
        }
        while (page.Count == PageRows);
        Replay(rows, includesLost, found);
    }

    private async Task<List<Row>> PageAsync(Row after, CancellationToken stop)
    {
        await using var command = connection.Command(
            Page, ("@id", after.Id), ("@sequence", after.Sequence), ("@marked", false), ("@serializer", CheckpointJournalSerializer.Id), ("@rows", PageRows));
        await using var reader = await command.ExecuteReaderAsync(stop);
        List<Row> page = [];
        while (await reader.ReadAsync(stop))
            page.Add(new Row(reader.GetString(0), reader.GetInt64(1), reader.GetValue(2) as string ?? "", reader.GetValue(3) as byte[]));
        return page;
    }

    private void Replay(List<Row> rows, bool includesLost, Action<CheckpointLife, CheckpointName> found)
    {
        if (rows.Count > 0)
            _replay.Replay(rows[0].Id, rows.Select(row => (row.Manifest, (ReadOnlyMemory<byte>)row.Message)), includesLost, found);
    }

    /// <param name="Message">Null: the row is deleted, or is no event of a checkpoint.</param>
    private readonly record struct Row(string Id, long Sequence, string Manifest, byte[]? Message);
}

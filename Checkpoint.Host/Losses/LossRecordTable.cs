using System.Data.Common;
using Checkpoint.Host.Journal;

namespace Checkpoint.Host.Losses;

/// <summary>
/// The <see cref="LossRecord"/> in the journal: the newest row of its own persistence id. The table's unique key decides between hosts that
/// write at once.
/// </summary>
internal sealed class LossRecordTable(DbConnection connection, TimeProvider clock)
{
    public const string PersistenceId = "checkpoint-losses";

    private static readonly (string, object) Id = ("@id", PersistenceId);

    /// <returns>0 and null when there has been no loss.</returns>
    /// <exception cref="DbException">The journal is unavailable.</exception>
    public async Task<(long Sequence, LossRecord? Record)> ReadAsync(CancellationToken stop)
    {
        await using var command = connection.Command("SELECT sequence_number, message FROM journal WHERE persistence_id = @id ORDER BY sequence_number DESC LIMIT 1", Id);
        await using var reader = await command.ExecuteReaderAsync(stop);
        return await reader.ReadAsync(stop) ? (reader.GetInt64(0), LossRecord.Decode((byte[])reader.GetValue(1))) : (0, null);
    }

    /// <summary>Does nothing when another host has written this sequence number: read again.</summary>
    /// <exception cref="DbException">The journal is unavailable.</exception>
    public async Task AppendIfAbsentAsync(long sequence, LossRecord record, CancellationToken stop)
    {
        await using var command = connection.Command(
            """
            INSERT INTO journal (created, deleted, persistence_id, sequence_number, message) VALUES (@created, @marked, @id, @sequence, @message) ON CONFLICT DO NOTHING;
            DELETE FROM journal WHERE persistence_id = @id AND sequence_number < @sequence
            """,
            Id, ("@created", clock.GetUtcNow().UtcTicks), ("@marked", false), ("@sequence", sequence), ("@message", record.Encode()));
        await command.ExecuteNonQueryAsync(stop);
    }
}

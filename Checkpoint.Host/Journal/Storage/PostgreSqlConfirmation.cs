using Checkpoint.Actors.Views;
using Npgsql;

namespace Checkpoint.Host.Journal;

/// <summary>
/// Makes sure that a view's row has reached the synchronous standbys. A readable row proves nothing: when a commit's wait for the standby
/// is cancelled, or the primary restarts, the row becomes visible without being replicated. Locking the row writes to the WAL behind it, so
/// a commit of that lock covers the row too.
/// </summary>
public static class PostgreSqlConfirmation
{
    private const string Lock =
        """
        SET LOCAL client_min_messages = warning;
        SELECT 1 FROM journal WHERE persistence_id = 'checkpoint-views' AND position(@row IN message) > 0 FOR KEY SHARE
        """;

    /// <exception cref="NpgsqlException">The server is unavailable, no longer has the row, or did not wait for its standbys.</exception>
    public static async Task ConfirmAsync(string connectionString, ViewRow row, CancellationToken cancel)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync(cancel);
        await using var transaction = await connection.BeginTransactionAsync(cancel);
        await using (var command = new NpgsqlCommand(Lock, connection))
        {
            command.Parameters.AddWithValue("row", row.Encoded.ToArray());
            if (await command.ExecuteScalarAsync(cancel) is null)
                throw new NpgsqlException("the server no longer has its row");
        }

        // A cancelled wait is reported as a successful commit with a warning.
        string? warning = null;
        connection.Notice += (_, said) => warning = said.Notice.MessageText;
        await transaction.CommitAsync(cancel);
        if (warning is not null)
            throw new NpgsqlException(warning);
    }
}

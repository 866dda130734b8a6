using Akka.Actor;
using Checkpoint.Host.Journal;
using Npgsql;

namespace Checkpoint.Tests.Journal;

/// <summary>A host's machine hangs or loses its power in the middle of a transaction: the server hears nothing, and keeps its locks.</summary>
public sealed partial class PostgreSqlJournalSpecs
{
    [Fact(DisplayName = "A host that falls silent before it commits a view keeps no other host from writing that view")]
    public async Task Silent_in_a_write()
    {
        var other = await WriterAsync("checkpoint-views", Views, "");
        await using var silent = await FallSilentAfterAsync(
            "INSERT INTO journal (created, deleted, persistence_id, sequence_number, message) VALUES (0, false, 'checkpoint-views', 1, '')");

        other.Tell("v");

        Assert.Equal("v", (await ExpectMsgAsync<Writer.Persisted>(Patience)).Text);
        await Assert.ThrowsAnyAsync<NpgsqlException>(() => ExecuteAsync(silent, "COMMIT"));
    }

    [Theory(DisplayName = "A host starts beside a transaction that goes on reading, as of a backup or a slow host, so it blocks no other host")]
    [InlineData(Checkpoints)]
    [InlineData(Views)]
    public async Task Silent_in_a_read(string plugin)
    {
        await using var reading = await FallSilentAfterAsync("SET LOCAL idle_in_transaction_session_timeout = 0; SELECT count(*) FROM journal");
        using var starting = ActorSystem.Create("starting", Sys.Settings.Config);

        await JournalWarmUp.RunAsync(starting, plugin, "127.0.0.1:2", Patience, TimeProvider.System, Assert.Fail, CancellationToken.None).WaitAsync(Patience);

        Assert.Equal(1, await RowsAsync("warm-up-%:2"));
        await ExecuteAsync(reading, "COMMIT");
        await starting.Terminate();
    }

    /// <returns>A connection as a host has them, in an open transaction.</returns>
    private async Task<NpgsqlConnection> FallSilentAfterAsync(string statement)
    {
        var connection = new NpgsqlConnection(Sys.Settings.Config.GetString($"{Views}.connection-string"));
        await connection.OpenAsync();
        await ExecuteAsync(connection, $"BEGIN; {statement}");
        return connection;
    }

    private static async Task ExecuteAsync(NpgsqlConnection connection, string statement)
    {
        await using var command = new NpgsqlCommand(statement, connection);
        await command.ExecuteNonQueryAsync();
    }
}

using Npgsql;

namespace Checkpoint.Host.Journal;

/// <summary>
/// Makes a PostgreSQL journal refuse a row below the newest one of its id, as <see cref="SqliteRows"/> does. The unique key fences a late writer only while the
/// row with its number is there, and entities and views delete their old rows. Akka.Persistence.Sql makes the inserts, so the rule is a trigger.
/// </summary>
public static class PostgreSqlFence
{
    // The trigger looks after the insert. By then the number is the writer's: an earlier row with it is deleted, so the newer row that allowed this is committed.
    // A look before the insert could be overtaken by both. It looks once a statement, since the rows of one write do not fence each other.
    // Hosts that start together take turns by the advisory lock. Who finds the trigger there does not lock the table.
    private const string Install =
        """
        DO $install$
        BEGIN
          PERFORM pg_advisory_xact_lock('journal'::regclass::oid::bigint);
          IF EXISTS (SELECT FROM pg_trigger WHERE tgrelid = 'journal'::regclass AND tgname = 'checkpoint_fence') THEN
            RETURN;
          END IF;
          CREATE OR REPLACE FUNCTION checkpoint_fence() RETURNS trigger LANGUAGE plpgsql AS $fence$
          DECLARE
            mine record;
          BEGIN
            FOR mine IN SELECT persistence_id, max(sequence_number) AS last FROM written GROUP BY persistence_id LOOP
              IF (SELECT max(sequence_number) FROM journal WHERE persistence_id = mine.persistence_id) > mine.last THEN
                RAISE unique_violation USING MESSAGE = format('%s has newer rows than %s: another run has written them', mine.persistence_id, mine.last);
              END IF;
            END LOOP;
            RETURN NULL;
          END $fence$;
          CREATE TRIGGER checkpoint_fence AFTER INSERT ON journal REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION checkpoint_fence();
        END $install$
        """;

    /// <summary>The trigger is made last, so it proves that the tables are complete. The question locks none of them.</summary>
    public static async Task<bool> IsInstalledAsync(string connectionString, CancellationToken cancel)
    {
        const string Question = "SELECT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = to_regclass('journal') AND tgname = 'checkpoint_fence')";
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync(cancel);
        await using var command = new NpgsqlCommand(Question, connection);
        return await command.ExecuteScalarAsync(cancel) is true;
    }

    /// <summary>Does nothing where the trigger is there. The plugin must have made its table.</summary>
    /// <exception cref="NpgsqlException">The server is away, or the host's role may not make the trigger.</exception>
    public static async Task InstallAsync(string connectionString, CancellationToken cancel)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync(cancel);
        await using var command = new NpgsqlCommand(Install, connection);
        await command.ExecuteNonQueryAsync(cancel);
    }
}

using Microsoft.Data.Sqlite;
using SQLitePCL;

namespace Checkpoint.Host.Journal;

/// <summary>
/// The journal's table and the statements on it, each prepared once. The columns are those of Akka.Persistence.Sql, which writes them on PostgreSQL. The rows
/// lie in the order of their key, so a transaction mostly writes one page. A file of an earlier build keeps its table, with a counter and an index that are a page
/// each; the same statements serve it. Not thread-safe.
/// </summary>
internal sealed class SqliteRows : IDisposable
{
    /// <summary>SQLite's code for a row that the unique key refuses.</summary>
    public const int Constraint = 19;

    /// <summary>SQLite's code for a file that another process is at.</summary>
    public const int IsBusy = 5;

    private const int ConstraintUnique = Constraint | (8 << 8);
    private const int HasRow = 100;
    private const int IsDone = 101;

    /// <summary>Milliseconds that a turn waits for another host's transaction; reads wait as long.</summary>
    private const int Turn = 50;

    /// <summary>Another host's transaction mostly takes a tenth of a millisecond, and SQLite sleeps for a whole one. For this time we ask for the lock without a sleep.</summary>
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(1);

    private const string Table =
        """
        CREATE TABLE IF NOT EXISTS journal (
          created INTEGER NOT NULL,
          deleted Bit NOT NULL,
          persistence_id NVarChar(255) NOT NULL,
          sequence_number INTEGER NOT NULL,
          message VarBinary NOT NULL,
          manifest NVarChar(500) NULL,
          identifier INTEGER NULL,
          writer_uuid NVarChar(128) NULL,
          PRIMARY KEY (persistence_id, sequence_number)) WITHOUT ROWID;
        DROP INDEX IF EXISTS journal_created_idx;
        DROP INDEX IF EXISTS journal_sequence_number_idx;
        """;

    private readonly SqliteConnection _connection;
    private readonly sqlite3 _file;
    private readonly List<sqlite3_stmt> _statements = [];
    private readonly sqlite3_stmt _begin;
    private readonly sqlite3_stmt _commit;
    private readonly sqlite3_stmt _insert;
    private readonly sqlite3_stmt _highest;
    private readonly sqlite3_stmt _read;
    private readonly sqlite3_stmt _markDeleted;
    private readonly sqlite3_stmt _delete;

    /// <exception cref="SqliteException">The file cannot be used, or another host holds it longer than the connection's time-out.</exception>
    public SqliteRows(string connectionString, bool syncs = false)
    {
        // Not pooled: it is open as long as the host lives.
        _connection = new SqliteConnection(new SqliteConnectionStringBuilder(connectionString) { Pooling = false }.ConnectionString);
        try
        {
            _connection.Open();
            SqliteConnections.Prepare(_connection, syncs);
            using (var command = _connection.CreateCommand())
            {
                command.CommandText = Table;
                command.ExecuteNonQuery();
            }

            _file = _connection.Handle!;
            Check(raw.sqlite3_busy_timeout(_file, Turn));
            _begin = Prepared("BEGIN IMMEDIATE");
            _commit = Prepared("COMMIT");
            _insert = Prepared(
                """
                INSERT INTO journal (created, deleted, persistence_id, sequence_number, message, manifest, identifier, writer_uuid)
                VALUES (?1, 0, ?2, ?3, ?4, ?5, ?6, ?7)
                """);
            _highest = Prepared("SELECT max(sequence_number) FROM journal WHERE persistence_id = ?1");
            _read = Prepared(
                """
                SELECT sequence_number, message, manifest, identifier, writer_uuid FROM journal
                WHERE persistence_id = ?1 AND sequence_number BETWEEN ?2 AND ?3 AND deleted = 0
                ORDER BY sequence_number LIMIT ?4
                """);
            _markDeleted = Prepared("UPDATE journal SET deleted = 1 WHERE persistence_id = ?1 AND sequence_number <= ?2 AND deleted = 0");
            _delete = Prepared(
                """
                DELETE FROM journal WHERE persistence_id = ?1 AND sequence_number <= ?2
                  AND sequence_number < (SELECT max(sequence_number) FROM journal WHERE persistence_id = ?1)
                """);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <returns>False: another host writes.</returns>
    public bool TryBegin()
    {
        var began = TimeProvider.System.GetTimestamp();
        while (!TryBegin(waitMilliseconds: 0))
        {
            if (TimeProvider.System.GetElapsedTime(began) >= Moment)
                return TryBegin(Turn);
            Thread.Yield();
        }

        return true;
    }

    /// <summary>All changes since <see cref="TryBegin"/> are in the file; after an exception none is.</summary>
    public void Commit() => Run(_commit);

    /// <summary>
    /// Rows of one name with rising numbers: all or none, whatever else the transaction holds. They are refused when the first number is taken, or was taken and
    /// is free since its row was deleted: newer rows are there then. The transaction keeps other writers out between the look and the inserts.
    /// </summary>
    public void Write(IReadOnlyList<SqliteRow> rows)
    {
        var first = rows[0];
        if (Highest(first.PersistenceId) is var highest && highest >= first.SequenceNumber)
            throw new SqliteException($"{first.PersistenceId} has rows up to {highest}: another run has taken {first.SequenceNumber}", Constraint, ConstraintUnique);
        foreach (var row in rows)
            Insert(row);
    }

    /// <returns>0 when the journal has nothing of it.</returns>
    public long Highest(string persistenceId)
    {
        Check(raw.sqlite3_bind_text(_highest, 1, persistenceId));
        try
        {
            return IsThere(_highest) ? raw.sqlite3_column_int64(_highest, 0) : 0;
        }
        finally
        {
            _ = raw.sqlite3_reset(_highest); // A statement under way would keep the log from being used anew.
        }
    }

    public List<SqliteRow> Read(string persistenceId, long from, long to, long max)
    {
        Check(raw.sqlite3_bind_text(_read, 1, persistenceId));
        Check(raw.sqlite3_bind_int64(_read, 2, from));
        Check(raw.sqlite3_bind_int64(_read, 3, to));
        Check(raw.sqlite3_bind_int64(_read, 4, max));
        List<SqliteRow> rows = [];
        try
        {
            while (IsThere(_read))
                rows.Add(new SqliteRow(
                    persistenceId,
                    raw.sqlite3_column_int64(_read, 0),
                    raw.sqlite3_column_blob(_read, 1).ToArray(),
                    raw.sqlite3_column_text(_read, 2).utf8_to_string() ?? "",
                    raw.sqlite3_column_int(_read, 3),
                    raw.sqlite3_column_text(_read, 4).utf8_to_string() ?? ""));
            return rows;
        }
        finally
        {
            _ = raw.sqlite3_reset(_read);
        }
    }

    /// <summary>The newest row of the name stays, marked, for its number: a late writer meets it (<see cref="JournalPurge"/>).</summary>
    public void Delete(string persistenceId, long to)
    {
        foreach (var statement in new[] { _delete, _markDeleted })
        {
            Check(raw.sqlite3_bind_text(statement, 1, persistenceId));
            Check(raw.sqlite3_bind_int64(statement, 2, to));
            Run(statement);
        }
    }

    public void Dispose()
    {
        _statements.ForEach(statement => statement.Dispose());
        _connection.Dispose();
    }

    private bool TryBegin(int waitMilliseconds)
    {
        Check(raw.sqlite3_busy_timeout(_file, waitMilliseconds));
        var code = raw.sqlite3_step(_begin);
        if (code is not (IsDone or IsBusy))
            Check(code);
        _ = raw.sqlite3_reset(_begin);
        Check(raw.sqlite3_busy_timeout(_file, Turn));
        return code == IsDone;
    }

    private void Insert(SqliteRow row)
    {
        Check(raw.sqlite3_bind_int64(_insert, 1, TimeProvider.System.GetUtcNow().UtcTicks));
        Check(raw.sqlite3_bind_text(_insert, 2, row.PersistenceId));
        Check(raw.sqlite3_bind_int64(_insert, 3, row.SequenceNumber));
        Check(raw.sqlite3_bind_blob(_insert, 4, row.Message));
        Check(raw.sqlite3_bind_text(_insert, 5, row.Manifest));
        Check(raw.sqlite3_bind_int(_insert, 6, row.Serializer));
        Check(raw.sqlite3_bind_text(_insert, 7, row.Writer));
        Run(_insert);
    }

    private sqlite3_stmt Prepared(string text)
    {
        Check(raw.sqlite3_prepare_v2(_file, text, out var statement));
        _statements.Add(statement);
        return statement;
    }

    private void Run(sqlite3_stmt statement)
    {
        try
        {
            _ = IsThere(statement);
        }
        finally
        {
            _ = raw.sqlite3_reset(statement);
        }
    }

    /// <returns>False when the statement is done.</returns>
    private bool IsThere(sqlite3_stmt statement)
    {
        var code = raw.sqlite3_step(statement);
        Check(code);
        return code == HasRow;
    }

    /// <summary>Rows and ends are no errors.</summary>
    private void Check(int code) => SqliteException.ThrowExceptionForRC(code, _file);
}

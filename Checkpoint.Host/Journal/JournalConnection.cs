using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Checkpoint.Host.Configuration;
using Microsoft.Data.Sqlite;
using Npgsql;

namespace Checkpoint.Host.Journal;

/// <summary>Plain SQL on either kind of journal, for work across all names, which Akka.Persistence cannot do.</summary>
internal static class JournalConnection
{
    /// <exception cref="DbException">The journal is unavailable.</exception>
    public static async Task<DbConnection> OpenAsync(JournalOptions journal, CancellationToken stop)
    {
        var connection = journal.IsSqlite ? Sqlite(journal.ConnectionString) : PostgreSql(journal.ConnectionString);
        try
        {
            await connection.OpenAsync(stop);
            if (journal.IsSqlite)
                SqliteConnections.Prepare(connection);
            return connection;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    public static DbCommand Command(this DbConnection connection, string text, params IEnumerable<(string Name, object Value)> parameters)
    {
        var command = connection.CreateCommand();
        command.CommandText = text;
        foreach (var (name, value) in parameters)
        {
            var parameter = command.CreateParameter();
            (parameter.ParameterName, parameter.Value) = (name, value);
            command.Parameters.Add(parameter);
        }

        return command;
    }

    /// <summary>Not pooled: the pool would keep the file open after an embedded host has ended.</summary>
    private static SqliteConnection Sqlite(string connectionString) =>
        new(new SqliteConnectionStringBuilder(connectionString) { Pooling = false }.ConnectionString);

    /// <summary>Not inlined, or a host with SQLite would load Npgsql.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    [SuppressMessage("Performance", "CA1859", Justification = "A return type of Npgsql would make the caller load that assembly.")]
    private static DbConnection PostgreSql(string connectionString) => new NpgsqlConnection(connectionString);
}

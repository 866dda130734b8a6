using Akka.Configuration;
using Checkpoint.Protocol;
using Microsoft.Data.Sqlite;

namespace Checkpoint.Testing;

/// <summary>A SQLite journal in a directory of its own, shared by the systems of one test, in WAL mode as hosts set it.</summary>
internal sealed class TestJournal : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("checkpoint-journal-").FullName;

    public TestJournal()
    {
        using var connection = new SqliteConnection(ConnectionString);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA journal_mode=WAL";
        command.ExecuteNonQuery();
    }

    public string File => Path.Combine(_directory, "journal.db");

    public string ConnectionString => $"Data Source={File};Default Timeout=10";

    public Config Config => ConfigurationFactory.ParseString($$"""
        akka.persistence {
          journal {
            plugin = "akka.persistence.journal.sql"
            sql {
              class = "Checkpoint.Host.Journal.SqliteJournal, checkpointd"
              connection-string = {{HoconText.Quoted(ConnectionString)}}
            }
            views {
              class = "Checkpoint.Host.Journal.SqliteJournal, checkpointd"
              connection-string = {{HoconText.Quoted(ConnectionString)}}
            }
          }
          snapshot-store.plugin = "akka.persistence.no-snapshot-store"
          journal-plugin-fallback {
            replay-filter.mode = off
            circuit-breaker.max-failures = 100000
          }
        }
        """).WithFallback(Akka.Persistence.Sql.SqlPersistence.DefaultConfiguration);

    public void Dispose()
    {
        SqliteConnection.ClearAllPools();
        Directory.Delete(_directory, recursive: true);
    }
}

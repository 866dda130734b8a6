using Checkpoint.Host.Journal;
using Microsoft.Data.Sqlite;

namespace Checkpoint.Tests.Host.Journal;

public sealed class SqliteConnectionsTests : IDisposable
{
    private readonly string _file = Path.GetTempFileName();

    [Fact(DisplayName = "The journal's connections let SQLite itself wait for other hosts' rows, and no row waits for the disk")]
    public void Settings()
    {
        using var connection = new SqliteConnection($"Data Source={_file};Pooling=False");
        connection.Open();
        SqliteConnections.Prepare(connection);
        Assert.Equal(1000L, Read("PRAGMA busy_timeout"));
        Assert.Equal(1L, Read("PRAGMA synchronous")); // NORMAL

        object? Read(string pragma)
        {
            using var command = connection.CreateCommand();
            command.CommandText = pragma;
            return command.ExecuteScalar();
        }
    }

    [Fact(DisplayName = "D5: the journal's log is found behind a link, and a closed or missing journal fails no commit of the store")]
    public void Log()
    {
        var link = $"{_file}.link";
        File.CreateSymbolicLink(link, _file);
        using (var connection = new SqliteConnection($"Data Source={link};Pooling=False"))
        {
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = "PRAGMA journal_mode = WAL; CREATE TABLE journal (row)";
            command.ExecuteNonQuery();
            Assert.True(SqliteConnections.SyncLog(link));
            Assert.True(SqliteConnections.SyncLog(_file));
        }

        Assert.False(SqliteConnections.SyncLog(link));
        File.Delete(link);
        Assert.False(SqliteConnections.SyncLog(link));
    }

    public void Dispose() => File.Delete(_file);
}

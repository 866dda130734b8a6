using Microsoft.Data.Sqlite;

namespace Checkpoint.Host.Journal;

/// <summary>Prepares the file that the hosts of one machine share.</summary>
public static class SqliteFile
{
    private const int Busy = 5;
    private const int Locked = 6;
    private const int NotADatabase = 26;

    /// <summary>Closing a file drops the process's locks on it, so no other host of this process may use a new file before that.</summary>
    private static readonly Lock Creation = new();

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>False for a file that has content and is something else. A file that is not there, is empty or may not be read is none of this one's faults.</summary>
    /// <remarks>
    /// Only SQLite may open the file, since this process may have it open already. Closing any descriptor of a file drops all POSIX locks that the process has on
    /// it; the next program that reads the journal would take itself for the last user and delete the write-ahead log. SQLite defers its own closes for that reason.
    /// </remarks>
    public static bool MayBeDatabase(string path)
    {
        try
        {
            if (new FileInfo(path) is { Exists: true, LinkTarget: null, Length: 1 })
                return false; // SQLite takes a file of one byte for an empty one.

            // Immutable: it takes no lock, and creates no -wal or -shm file that would belong to whoever checks the configuration.
            var uri = $"file:{string.Join('/', path.Split('/').Select(Uri.EscapeDataString))}?immutable=1";
            using var connection = new SqliteConnection(new SqliteConnectionStringBuilder { DataSource = uri, Mode = SqliteOpenMode.ReadOnly, Pooling = false }.ConnectionString);
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = "PRAGMA schema_version";
            command.ExecuteScalar();
            return true;
        }
        catch (SqliteException e)
        {
            return e.SqliteErrorCode != NotADatabase;
        }
    }

    /// <summary><see cref="Prepare"/>, tried again while another process holds the file: hosts that start together all want to.</summary>
    /// <param name="patience">From when on a file that is still held is a failure.</param>
    /// <exception cref="SqliteException">The file cannot be used, or is still held.</exception>
    /// <exception cref="IOException">The directory cannot be created.</exception>
    public static async Task PrepareAsync(string path, string connectionString, TimeSpan patience, TimeProvider clock)
    {
        var begun = clock.GetTimestamp();
        while (true)
        {
            try
            {
                Prepare(path, connectionString);
                return;
            }
            catch (SqliteException e) when (e.SqliteErrorCode is Busy or Locked && clock.GetElapsedTime(begun) < patience)
            {
                await Task.Delay(Pause, clock);
            }
        }
    }

    /// <summary>
    /// Creates directory and file and puts the file into WAL mode, which it keeps: there is no keyword for it in a connection
    /// string, and without it two writing processes were seen to block each other into "database is locked".
    /// </summary>
    /// <exception cref="SqliteException">The file cannot be used.</exception>
    /// <exception cref="IOException">The directory cannot be created.</exception>
    public static void Prepare(string path, string connectionString)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        CreateIfMissing(path);
        // Not pooled: a connection left open by us would hold the file for the whole run.
        using var connection = new SqliteConnection(new SqliteConnectionStringBuilder(connectionString) { Pooling = false }.ConnectionString);
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA journal_mode=WAL";
        var mode = (string)command.ExecuteScalar()!;
        if (mode != "wal")
            throw new IOException($"{path}: SQLite keeps its journal mode {mode}; WAL needs a local file system");
    }

    /// <summary>SQLite would let all users read the file, and so lock it. It gives its log the mode of the file.</summary>
    private static void CreateIfMissing(string path)
    {
        const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        try
        {
            lock (Creation)
                new FileStream(path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = Mode })
                    .Dispose();
        }
        catch (IOException) when (Path.Exists(path))
        {
            // An earlier run or another host has created it.
        }
    }
}

using System.Data.Common;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Journal;

/// <summary>
/// How connections to the hosts' common file wait for each other and for the disk. Left to itself the provider sleeps 150 ms at a time while
/// another host writes.
/// </summary>
public static class SqliteConnections
{
    /// <summary>
    /// SQLite waits itself, in steps that begin with 1 ms, for a second; then the provider goes on until the connection's time-out. Without stores, rows are not
    /// waited for on the disk: only a crash of the machine could lose the last ones, and with it all hosts that share the file have ended.
    /// </summary>
    private const string Settings = "PRAGMA busy_timeout = 1000; PRAGMA synchronous = ";

    /// <param name="connection">One that was just opened.</param>
    /// <param name="syncs">Each commit waits for the disk.</param>
    public static void Prepare(DbConnection connection, bool syncs = false)
    {
        using var command = connection.CreateCommand();
        command.CommandText = Settings + (syncs ? "FULL" : "NORMAL");
        command.ExecuteNonQuery();
    }

    /// <summary>
    /// Makes all that any host has committed durable. SQLite syncs the database itself before it reuses or deletes the log, so the log is
    /// enough. SQLite holds no lock on the log, so closing this handle ends none.
    /// </summary>
    /// <returns>False if there is no log, as when no host has the journal open.</returns>
    /// <exception cref="IOException">The disk has failed.</exception>
    public static bool SyncLog(string file)
    {
        try
        {
            var database = File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName ?? file;
            using var log = File.OpenHandle($"{database}-wal", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
            FileSync.Sync(log, $"{database}-wal");
            return true;
        }
        catch (IOException missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }
}

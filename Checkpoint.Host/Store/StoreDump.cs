using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Store;

/// <summary>
/// <c>checkpointd --dump-store</c>: the content of a stopped host's store, for <c>checkpoint export --store</c>, which has no SQLite. The
/// two programs are of one release.
/// </summary>
public static class StoreDump
{
    /// <summary>The bytes of a database that SQLite locks, and the error number of a lock that another process holds.</summary>
    private const int LockOffset = 0x40000000, LockBytes = 512, Locked = 11;

    /// <summary>Changes nothing in the directory, and needs no right to.</summary>
    /// <returns>The error; null on success.</returns>
    public static string? Write(string directory, Stream output, Action<string> warn)
    {
        try
        {
            using var database = new FileStream(Path.Combine(directory, StoreFile.Name), FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            if (IsInUse(database))
                return $"the store in {directory} cannot be read: another process has it open. If its host serves, export without --store";
            using var opened = StoreDirectory.Read(directory, new ContentMemory(), isReadOnly: true);
            if (opened.WhyOlder is { } why)
                warn($"the store in {directory} is an older copy, and lacks the last writes: {why}");
            using var buffered = new BufferedStream(output, 256 * 1024);
            foreach (var checkpoint in Exported(opened.Contents))
                Write(checkpoint, buffered);
            return null;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return $"{directory} has no {StoreFile.Name}";
        }
        catch (StoreDamagedException e)
        {
            return $"the store in {directory} is damaged: {e.Message}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return $"the store in {directory} cannot be read: {e.Message}";
        }
    }

    /// <summary>The checkpoints of a store that belong in an export.</summary>
    internal static List<StoredCheckpoint> Exported(StoreContents? contents)
    {
        var linked = (contents?.Checkpoints ?? [])
            .Where(checkpoint => checkpoint.State.Incarnation != JournalCheckpoint.Id && !checkpoint.State.Unlinked)
            .Where(checkpoint => ServiceCheckpoints.TreatmentOf(checkpoint.State.Name).IsExported);

        // A crash may leave two linked checkpoints of one name. The later one replaced the other.
        return
        [
            .. linked.GroupBy(checkpoint => checkpoint.State.Name).Select(sameName => sameName.MaxBy(one => one.State.CreationTime)!),
        ];
    }

    /// <summary>Takes a read lock, which keeps a host from starting meanwhile. A file system without locks has no running host.</summary>
    private static bool IsInUse(FileStream database)
    {
        try
        {
            database.Lock(LockOffset, LockBytes);
            return false;
        }
        catch (IOException failure)
        {
            return failure.HResult == Locked;
        }
    }

    private static void Write(StoredCheckpoint checkpoint, Stream output)
    {
        using var dump = new SnapshotDump(checkpoint.State, checkpoint.Table.Snapshot());
        while (!dump.IsDone)
            output.Write(dump.Next().Span);
    }
}

using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Store;

/// <summary>A store's directory, opened and read.</summary>
/// <param name="Contents">Null if the store has no rows.</param>
public sealed record StoreDirectory(StoreRows Rows, ContentStore Store, StoreContents? Contents) : IDisposable
{
    private RedoFiles? Redo { get; init; }

    /// <summary>Set if its rows are sound but lack the last commits, as in a copy that was made while its host ran.</summary>
    public string? WhyOlder { get; private init; }

    /// <summary>
    /// Loads and verifies the store. SQLite reports a failed read as corruption, so a store counts as damaged only if its files can be read
    /// and a second load fails in the same way.
    /// </summary>
    /// <exception cref="StoreDamagedException">It is damaged, and left as it was.</exception>
    /// <exception cref="NotSupportedException">A later release wrote it.</exception>
    /// <exception cref="IOException">It cannot be read, or another process has it.</exception>
    public static StoreDirectory Read(string path, ContentMemory memory, bool isReadOnly = false)
    {
        try
        {
            return ReadOnce(path, memory, isReadOnly);
        }
        catch (StoreDamagedException damage)
        {
            if (DamageOf(path, memory) == damage.Message)
                throw;
            throw new IOException($"a read has failed, so check the disk: {damage.Message}", damage);
        }
    }

    /// <summary>Opens a host's store. A damaged one is moved to a subdirectory, and a missing one is created.</summary>
    /// <param name="warn">Receives the warning about a damaged store.</param>
    /// <returns>A store with <see cref="Contents"/>.</returns>
    /// <exception cref="NotSupportedException">A later release wrote it.</exception>
    /// <exception cref="IOException">It can be neither read nor made.</exception>
    public static StoreDirectory Open(string path, string node, ContentMemory memory, Action<string> warn)
    {
        Directory.CreateDirectory(path, StoreRows.PrivateDirectory);
        StoreDirectory opened;
        string? aside = null;
        try
        {
            opened = Read(path, memory);
        }
        catch (StoreDamagedException e)
        {
            aside = StoreRows.MoveAside(path);
            warn($"The store in {path} is damaged: {e.Message}. It is moved to {aside}, and this host starts with "
                + "an empty one. Other hosts or a backup must supply the content.");
            opened = Read(path, memory);
        }

        if (opened.Contents?.Redo.UnreadBytes is > 0 and var unread)
            warn($"The store in {path} may lack its last writes: {unread} bytes of its redo log are incomplete or damaged, as after a "
                + "power cut. If there was none, check the disk.");
        if (opened.Contents is not null)
            return opened;
        opened.MoveRedoLog(aside ?? Path.Combine(path, StoreRows.DamagedName));
        var metadata = new StoreMetadata(Guid.NewGuid(), node, WrittenInView: 0, CompleteInView: 0, ReplacesDamaged: aside is not null);
        return opened.CommitHeader(new StoreContents(metadata, Cluster: Guid.Empty, Checkpoints: []));
    }

    /// <summary>Changes the store's identity. Its checkpoints stay.</summary>
    /// <exception cref="IOException">That cannot be committed; the store is closed.</exception>
    public StoreDirectory With(StoreMetadata metadata) => CommitHeader(Contents! with { Metadata = metadata });

    /// <summary>Closes the file. The tables belong to the caller that took <see cref="Contents"/>.</summary>
    public void Dispose()
    {
        Redo?.Dispose();
        Rows.Dispose();
    }

    private static StoreDirectory ReadOnce(string path, ContentMemory memory, bool isReadOnly)
    {
        var file = new StoreFile(path, isReadOnly);
        try
        {
            var rows = new StoreRows(path, file);
            var redo = new RedoFiles(path);
            var store = new ContentStore(rows, redo);
            var (lastCommit, contents) = (file.LastCommit, store.Load(memory));
            var whyOlder = store.Commits < lastCommit ? $"it ends at commit {store.Commits}, and has had {lastCommit}" : null;
            return contents is null && whyOlder is not null
                ? throw new StoreDamagedException(whyOlder)
                : new(rows, store, contents) { WhyOlder = whyOlder, Redo = redo };
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <returns>Null if the store is sound.</returns>
    private static string? DamageOf(string path, ContentMemory memory)
    {
        foreach (var name in Directory.GetFiles(path, $"{StoreFile.Name}*"))
        {
            using var bytes = File.OpenRead(name);
            bytes.CopyTo(Stream.Null);
        }

        try
        {
            using var again = ReadOnce(path, memory, isReadOnly: true);
            again.Contents?.Release();
            return null;
        }
        catch (StoreDamagedException damage)
        {
            return damage.Message;
        }
    }

    /// <summary>A new store must not apply the log of the rows that were here before it.</summary>
    private void MoveRedoLog(string to)
    {
        foreach (var path in Redo!.Paths)
        {
            Directory.CreateDirectory(to, StoreRows.PrivateDirectory);
            File.Move(path, Path.Combine(to, Path.GetFileName(path)), overwrite: true);
        }
    }

    private StoreDirectory CommitHeader(StoreContents contents)
    {
        try
        {
            Store.Commit(new WriteBatch(contents.Metadata, contents.Cluster, Checkpoints: [], Deleted: []));
            return this with { Contents = contents };
        }
        catch
        {
            Dispose();
            throw;
        }
    }
}

using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Store;

/// <summary>A store's directory, opened and read.</summary>
/// <param name="Contents">Null if the store has no rows.</param>
public sealed record StoreDirectory(StoreFile File, ContentStore Store, StoreContents? Contents) : IDisposable
{
    /// <summary>The directory for the last damaged store. The one before it has the suffix <c>.1</c>.</summary>
    public const string DamagedName = "damaged";

    private const UnixFileMode Private = StoreFile.Private | UnixFileMode.UserExecute;

    /// <summary>Loads and verifies the store.</summary>
    /// <exception cref="StoreDamagedException">It is damaged, and left as it was.</exception>
    /// <exception cref="NotSupportedException">A later release wrote it.</exception>
    /// <exception cref="IOException">It cannot be read, or another process has it.</exception>
    public static StoreDirectory Read(string path, ContentMemory memory)
    {
        var file = new StoreFile(path);
        try
        {
            var store = new ContentStore(file);
            var contents = store.Load(memory);
            if (store.Commits >= file.LastCommit)
                return new(file, store, contents);
            contents?.Release();
            throw new StoreDamagedException($"it ends at commit {store.Commits}, and has had {file.LastCommit}");
        }
        catch
        {
            file.KeepLogOnClose();
            file.Dispose();
            throw;
        }
    }

    /// <summary>Opens a host's store. A damaged one is moved to a subdirectory, and a missing one is created.</summary>
    /// <param name="warn">Receives the warning about a damaged store.</param>
    /// <returns>A store with <see cref="Contents"/>.</returns>
    /// <exception cref="NotSupportedException">A later release wrote it.</exception>
    /// <exception cref="IOException">It can be neither read nor made.</exception>
    public static StoreDirectory Open(string path, string node, ContentMemory memory, Action<string> warn)
    {
        Directory.CreateDirectory(path, Private);
        StoreDirectory opened;
        var wasDamaged = false;
        try
        {
            opened = Read(path, memory);
        }
        catch (StoreDamagedException e)
        {
            warn($"The store in {path} is damaged: {e.Message}. It is moved to {MoveAside(path)}, and this host gets the content from the others.");
            (opened, wasDamaged) = (Read(path, memory), true);
        }

        if (opened.Contents is not null)
            return opened;
        var metadata = new StoreMetadata(Guid.NewGuid(), node, WrittenInView: 0, CompleteInView: 0, ReplacesDamaged: wasDamaged);
        return opened.CommitHeader(new StoreContents(metadata, Cluster: Guid.Empty, Checkpoints: []));
    }

    /// <summary>Gives the store a new id. Its checkpoints stay.</summary>
    /// <exception cref="IOException">That cannot be committed; the store is closed.</exception>
    public StoreDirectory WithNewId(string node) =>
        CommitHeader(Contents! with { Metadata = Contents.Metadata with { Id = Guid.NewGuid(), Node = node } });

    /// <summary>Closes the file. The tables belong to the caller that took <see cref="Contents"/>.</summary>
    public void Dispose() => File.Dispose();

    private static string MoveAside(string path)
    {
        var (aside, older) = (Path.Combine(path, DamagedName), Path.Combine(path, $"{DamagedName}.1"));
        if (Directory.Exists(aside))
        {
            if (Directory.Exists(older))
                Directory.Delete(older, recursive: true);
            Directory.Move(aside, older);
        }

        Directory.CreateDirectory(aside, Private);
        foreach (var name in new[] { $"{StoreFile.Name}-wal", StoreFile.Name, StoreFile.LastCommitName }.Where(name => System.IO.File.Exists(Path.Combine(path, name))))
            System.IO.File.Move(Path.Combine(path, name), Path.Combine(aside, name));
        return aside;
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

using System.Runtime.InteropServices;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Store;

/// <summary>
/// The file of a store, which can be replaced while its host runs. SQLite trusts its cache, and does not notice that another program has
/// removed or overwritten its files. So each write first compares their sizes and times with those after the last write.
/// </summary>
public sealed class StoreRows(string directory, StoreFile file) : IStoreRows, IDisposable
{
    /// <summary>The directory for the last store that was damaged at a start. Earlier ones get a number as their suffix.</summary>
    public const string DamagedName = "damaged";

    public const UnixFileMode PrivateDirectory = StoreFile.Private | UnixFileMode.UserExecute;

    private const string DraftName = "new";

    /// <summary>The directory for the files that a running host has last replaced. Those before them have the suffix <c>.1</c>.</summary>
    private const string ReplacedName = "replaced";

    private static readonly string[] Names = [StoreFile.LogName, StoreFile.Name, StoreFile.LastCommitName];

    private StoreFile _file = file;
    private string? _stamp;
    private bool _isDamaged;

    /// <summary>Off after a replacement, so that a file system with unstable times does not cause one after the other.</summary>
    private bool _comparesTimes = true;

    public long Bytes => _file.Bytes;

    public long FreeBytes => new DriveInfo(directory).AvailableFreeSpace;

    public bool WereChanged => _stamp is not null && _stamp != Stamp();

    /// <summary>D5: makes the journal as durable as the content that is about to be committed. If it throws, the commit fails.</summary>
    public Action BeforeCommit { get; set; } = () => { };

    /// <summary>Keeps every earlier damaged store too, because its host has not read it, and it may be the last copy.</summary>
    /// <returns>Where the files are now.</returns>
    public static string MoveAside(string directory)
    {
        var aside = Path.Combine(directory, DamagedName);
        var number = 1;
        while (Path.Exists($"{aside}.{number}"))
            number++;
        MoveAside(directory, aside, older: $"{aside}.{number}");
        return aside;
    }

    public void Read(Action<long, ReadOnlySpan<byte>> take) => _file.Read(take);

    public void Put(long key, ReadOnlySpan<byte> value) => _file.Put(key, value);

    public void Delete(long first, long last) => _file.Delete(first, last);

    public void Commit(long number, Action write)
    {
        BeforeCommit();
        Guard(() => _file.Commit(number, write));
    }

    public bool Shrink()
    {
        var hasShrunk = false;
        Guard(() => hasShrunk = _file.Shrink());
        return hasShrunk;
    }

    /// <summary>The old files stay where they are until the new ones are complete.</summary>
    public void Replace(long number, Action write)
    {
        BeforeCommit();
        var draft = Path.Combine(directory, DraftName);
        _file.Dispose();
        Directory.CreateDirectory(directory, PrivateDirectory);
        DeleteIfThere(draft);
        Directory.CreateDirectory(draft, PrivateDirectory);
        try
        {
            using (_file = new StoreFile(draft))
                _file.Commit(number, write);
            var replaced = Path.Combine(directory, ReplacedName);
            MoveAside(directory, replaced, older: $"{replaced}.1");
            Move(draft, directory);
            Sync(directory);
        }
        finally
        {
            DeleteIfThere(draft);
        }

        (_file, _isDamaged, _comparesTimes) = (new StoreFile(directory), false, false);
        _stamp = Stamp();
    }

    public void Dispose() => _file.Dispose();

    private static void MoveAside(string directory, string aside, string older)
    {
        if (Directory.Exists(aside))
        {
            DeleteIfThere(older);
            Directory.Move(aside, older);
        }

        Directory.CreateDirectory(aside, PrivateDirectory);
        Move(directory, aside);
    }

    private static void DeleteIfThere(string path)
    {
        if (Directory.Exists(path))
            Directory.Delete(path, recursive: true);
    }

    private static void Move(string from, string to)
    {
        foreach (var name in Names.Where(name => File.Exists(Path.Combine(from, name))))
            File.Move(Path.Combine(from, name), Path.Combine(to, name));
    }

    /// <summary>.NET refuses to open a directory.</summary>
    internal static void Sync(string path)
    {
        using var handle = Libc.Open(path) ?? throw new IOException($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");
        FileSync.Sync(handle, path);
    }

    private void Guard(Action write)
    {
        try
        {
            if (_isDamaged || WereChanged)
                throw new StoreDamagedException($"the files in {directory} were removed, changed or damaged");
            write();
        }
        catch (StoreDamagedException) when (!_isDamaged)
        {
            _isDamaged = true;
            _file.KeepLogOnClose(true);
            throw;
        }
        finally
        {
            _stamp = Stamp();
        }
    }

    private string Stamp() => $"{StampOf(StoreFile.Name)} {StampOf(StoreFile.LogName)}";

    private (long Bytes, long Time) StampOf(string name) => new FileInfo(Path.Combine(directory, name)) is { Exists: true } found
        ? (found.Length, _comparesTimes ? found.LastWriteTimeUtc.Ticks : 0)
        : (-1, 0);
}

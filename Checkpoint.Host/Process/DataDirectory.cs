using System.Globalization;
using Checkpoint.Host.Configuration;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// A host's own directory while it runs: locked, with its pid and, once it is ready, its ready line. A supervisor or a test
/// watches for <c>ready</c>; it appears whole (by a rename) and goes when the host begins to leave. While the host does not serve, the file is called
/// <c>not-serving</c>: so a host with neither starts or leaves.
/// </summary>
public sealed class DataDirectory : IDisposable
{
    /// <summary>The live page's secret on a host that has no <c>secret-file</c>.</summary>
    public const string PageSecretName = "page-secret";

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;

    /// <summary>A killed process gives its lock back only when the kernel has taken it down, which a quick supervisor does not wait for.</summary>
    private static readonly TimeSpan LockPatience = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan LockRetry = TimeSpan.FromMilliseconds(100);

    private const string LockName = "lock";
    private const string ReadyName = "ready";
    private const string ReadyDraftName = "ready.new";
    private const string NotServingName = "not-serving";
    private const string PidName = "checkpointd.pid";
    private const string FaultsName = "faults.conf";
    private const string DeparturesName = "departures";

    private readonly Lock _gate = new();
    private FileStream _lock;
    private (ulong, ulong)? _lockIdentity;
    private bool _isWithdrawn;

    private DataDirectory(string path, FileStream @lock)
    {
        Path = path;
        _lock = @lock;
        _lockIdentity = FileKind.IdentityOf(@lock.Name);
    }

    /// <summary>Names that nothing else in the directory may have.</summary>
    public static IReadOnlyList<string> OwnFiles { get; } =
        [LockName, ReadyName, ReadyDraftName, NotServingName, PidName, FaultsName, DeparturesName, PageSecretName];

    /// <summary>Whether a host has taken it. One that wants it at this very moment tries again.</summary>
    public static bool IsTaken(string path)
    {
        try
        {
            using var look = new FileStream(System.IO.Path.Combine(path, LockName), FileMode.Open, FileAccess.Read, FileShare.Read);
            return false;
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            return false; // Nobody has, or it is not for this user to know.
        }
        catch (IOException)
        {
            return true;
        }
    }

    public string Path { get; }

    public string ReadyFile => System.IO.Path.Combine(Path, ReadyName);

    private string NewReadyFile => System.IO.Path.Combine(Path, ReadyDraftName);

    private string NotServingFile => System.IO.Path.Combine(Path, NotServingName);

    public string PidFile => System.IO.Path.Combine(Path, PidName);

    public string DeparturesFile => System.IO.Path.Combine(Path, DeparturesName);

    public string FaultsFile => System.IO.Path.Combine(Path, FaultsName);

    /// <exception cref="StartFailedException">It cannot be made, or another host has it.</exception>
    public static async Task<DataDirectory> TakeAsync(string path, TimeProvider clock)
    {
        if (OperatingSystem.IsWindows())
            throw new StartFailedException("checkpointd needs the file modes and sockets of Unix");

        var begun = clock.GetTimestamp();
        FileStream taken;
        while (true)
        {
            try
            {
                taken = TakeLock(path);
                break;
            }
            catch (IOException) when (clock.GetElapsedTime(begun) < LockPatience)
            {
                await Task.Delay(LockRetry, clock);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new StartFailedException($"checkpoint.data-directory {path} cannot be used, or another host is using it: {e.Message}", e);
            }
        }

        var directory = new DataDirectory(path, taken);
        try
        {
            File.Delete(directory.ReadyFile); // Of a run that was killed.
            File.Delete(directory.NotServingFile);
            directory.WritePid();
            return directory;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            directory.Dispose();
            throw new StartFailedException($"checkpoint.data-directory {path} cannot be written: {e.Message}", e);
        }
    }

    /// <summary>Makes the lock and the pid again if they were removed, because without the lock a second host could start here.</summary>
    /// <exception cref="IOException">They cannot be made, or another process has taken the directory.</exception>
    /// <exception cref="UnauthorizedAccessException">They cannot be made.</exception>
    public void Retake()
    {
        lock (_gate)
        {
            if (_isWithdrawn)
                return;
            var isLockLost = !FileKind.IsStill(_lock.Name, _lockIdentity);
            if (isLockLost)
            {
                _lock.Dispose();
                _lockIdentity = null;
                _lock = TakeLock(Path);
                _lockIdentity = FileKind.IdentityOf(_lock.Name);
            }

            if (isLockLost || !File.Exists(PidFile))
                WritePid();
        }
    }

    /// <summary>Once <see cref="WithdrawReady"/> was called, it does nothing until <see cref="BeginAnew"/>.</summary>
    /// <exception cref="IOException">There is no such file now: the disk may be full. It can be tried again.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public void AnnounceReady(string line)
    {
        lock (_gate)
        {
            if (_isWithdrawn)
                return;
            File.WriteAllText(NewReadyFile, line + "\n");
            File.Move(NewReadyFile, ReadyFile, overwrite: true);
            File.Delete(NotServingFile);
        }
    }

    /// <summary>Until the next <see cref="AnnounceReady"/>.</summary>
    /// <exception cref="IOException">The file stays: the file system takes no changes.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public void SuspendReady()
    {
        lock (_gate)
        {
            if (File.Exists(ReadyFile))
                File.Move(ReadyFile, NotServingFile, overwrite: true);
        }
    }

    /// <exception cref="IOException">The file stays: the file system takes no changes.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public void WithdrawReady()
    {
        lock (_gate)
        {
            _isWithdrawn = true;
            File.Delete(ReadyFile);
            File.Delete(NewReadyFile);
            File.Delete(NotServingFile);
        }
    }

    /// <summary>Another start of the same process: it may call itself ready again.</summary>
    public void BeginAnew()
    {
        lock (_gate)
            _isWithdrawn = false;
    }

    /// <summary>A file system that takes no changes any more does not keep the host from its end; the next start removes the files.</summary>
    public void Dispose()
    {
        try
        {
            WithdrawReady();
            File.Delete(PidFile);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            ProcessEnd.Say($"checkpointd: files stay in {Path}: {e.Message}");
        }

        _lock.Dispose();
    }

    private static FileStream TakeLock(string path)
    {
        Directory.CreateDirectory(path, Private);
        return new FileStream(System.IO.Path.Combine(path, LockName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
    }

    private void WritePid() => File.WriteAllText(PidFile, Environment.ProcessId.ToString(CultureInfo.InvariantCulture) + "\n");
}

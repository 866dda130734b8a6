using Checkpoint.Cli.Streams;

namespace Checkpoint.Cli.Files;

/// <summary>
/// A file that gets its name only when it is complete and on the disk. Until then it has a temporary name in the same directory, and is
/// deleted on a failure or signal. All members throw <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/>.
/// </summary>
internal sealed class AtomicFile : IDisposable
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path;
    private readonly string _directory;
    private readonly FileStream _file;
    private readonly CancellationToken _cancel;
    private readonly CancellationTokenRegistration _onCancel;

    /// <param name="cancel">
    /// Deletes the temporary file at once: after a signal the process does not wait for a command that is stuck.
    /// </param>
    public AtomicFile(string path, UnixFileMode mode, CancellationToken cancel = default)
    {
        (_path, _cancel) = (Path.GetFullPath(path), cancel);
        _directory = Path.GetDirectoryName(_path)!;
        PartialPath = Path.Combine(_directory, $"checkpoint-{Guid.NewGuid():N}.partial");
        var how = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0, UnixCreateMode = mode };
        _file = new FileStream(PartialPath, how);
        _onCancel = cancel.Register(DeletePartial);
        Stream = new DescriptorStream(FileCalls.DescriptorOf(_file));
    }

    /// <summary>Unbuffered.</summary>
    public Stream Stream { get; }

    /// <summary>Where the content is until <see cref="Commit"/>.</summary>
    public string PartialPath { get; }

    /// <summary>Takes owner, group and permissions of the file that it will replace.</summary>
    /// <returns>False when it cannot have that owner and group. It then keeps its own permissions, too.</returns>
    public bool TryKeepAccess(FileStatus replaced)
    {
        if (!FileCalls.TrySetOwner(_file, replaced.Owner, replaced.Group))
            return false;
        FileCalls.CopyAccessList(_path, _file);
        if (File.GetUnixFileMode(_file.SafeFileHandle) != replaced.Permissions) // File systems without modes refuse every change.
            File.SetUnixFileMode(_file.SafeFileHandle, replaced.Permissions);
        return true;
    }

    /// <param name="replaces">Whether a file of that name may exist.</param>
    public void Commit(bool replaces)
    {
        FileSync.Sync(FileCalls.DescriptorOf(_file));
        _onCancel.Dispose();
        _cancel.ThrowIfCancellationRequested();
        File.Move(PartialPath, _path, replaces);
        FileCalls.SyncDirectory(_directory, _file);
    }

    public void Dispose()
    {
        _onCancel.Dispose();
        _file.Dispose();
        DeletePartial();
    }

    private void DeletePartial()
    {
        try
        {
            File.Delete(PartialPath);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            // The disk has failed, and the error that led here says so.
        }
    }
}

using System.Runtime.InteropServices;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Host.Logging;

/// <summary>
/// The log file. It is renamed to FILE.1 when it is full, so that a host's log takes twice the limit at most. After a failure the next line
/// tries again with a newly opened file; a line that was written in part is taken back.
/// </summary>
public sealed class LogFile(string path, long sizeMaxBytes) : ILineTarget
{
    private FileStream? _file;
    private (ulong, ulong)? _identity;
    private volatile bool _isReopenWanted;

    /// <summary>The file may have been moved away by others: the next line goes to a new one of its name.</summary>
    public void Reopen() => _isReopenWanted = true;

    /// <exception cref="IOException">It cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">The same.</exception>
    public void Open()
    {
        if (_file is not null)
            return;
        _file = new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.OpenOrCreate,
            Access = FileAccess.Write,
            Share = FileShare.ReadWrite | FileShare.Delete,
            BufferSize = 0,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead,
        });
        _identity = FileKind.IdentityOf(path);

        // FileMode.Append would write at an offset of its own, which leaves a hole in a file that logrotate has truncated.
        if (Libc.fcntl(_file.SafeFileHandle, Libc.SetStatusFlags, Libc.Append) == 0)
            return;
        var error = Marshal.GetLastPInvokeErrorMessage();
        Dispose();
        throw new IOException(error);
    }

    public void Write(ReadOnlySpan<byte> lines)
    {
        if (_isReopenWanted || !FileKind.IsStill(path, _identity))
        {
            _isReopenWanted = false;
            Dispose();
        }

        Open();
        if (_file!.CanSeek && _file.Length >= sizeMaxBytes)
        {
            Dispose();
            File.Move(path, path + ".1", overwrite: true);
            Open();
        }

        WriteWhole(_file!, lines);
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private void WriteWhole(FileStream file, ReadOnlySpan<byte> lines)
    {
        var before = file.CanSeek ? file.Length : 0;
        try
        {
            file.Write(lines);
        }
        catch (Exception e) when (e is IOException or ArgumentOutOfRangeException)
        {
            if (file.CanSeek && file.Length > before)
                file.SetLength(before);
            Dispose();
            if (e is IOException)
                throw;
            throw new IOException("File too large", e); // What the runtime makes of EFBIG.
        }
    }
}

using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Protocol;

/// <summary>
/// Calls fsync. The methods of .NET that do so drop EROFS, so the build bans them. That is how ext4 reports that it has become read-only
/// after a disk error, and will never write the data.
/// </summary>
public static class FileSync
{
    /// <summary>Waits until what was written is on the disk. Pipes, terminals and some file systems have nothing to wait for.</summary>
    /// <exception cref="IOException">It has failed. The message is the system's reason.</exception>
    public static void Sync(int descriptor)
    {
        int error;
        do
            error = Libc.fsync(descriptor) == 0 ? 0 : Marshal.GetLastPInvokeError();
        while (error == Errno.Interrupted);
        if (error is not (0 or Errno.Invalid or Errno.NotSupported))
            throw new IOException(Marshal.GetPInvokeErrorMessage(error));
    }

    /// <summary>The same for a file or directory that the caller keeps open.</summary>
    /// <exception cref="IOException">It has failed. The message has the path and the system's reason.</exception>
    public static void Sync(SafeFileHandle file, string path)
    {
        try
        {
            Sync((int)file.DangerousGetHandle());
        }
        catch (IOException failed)
        {
            throw new IOException($"{path} cannot be synced: {failed.Message}");
        }
    }
}

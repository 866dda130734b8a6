using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Protocol;

/// <summary>Calls fsync. The methods of .NET that do so drop its errors, so the build bans them.</summary>
public static class FileSync
{
    private const int Interrupted = 4; // EINTR
    private const int Invalid = 22; // EINVAL
    private const int NotSupported = 95; // EOPNOTSUPP

    /// <summary>Waits until what was written is on the disk. Pipes, terminals and some file systems have nothing to wait for.</summary>
    /// <exception cref="IOException">It has failed. The message is the system's reason.</exception>
    public static void Sync(int descriptor)
    {
        int error;
        do
            error = fsync(descriptor) == 0 ? 0 : Marshal.GetLastPInvokeError();
        while (error == Interrupted);
        if (error is not (0 or Invalid or NotSupported))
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

    [DllImport("libc", SetLastError = true)]
    private static extern int fsync(int descriptor);
}

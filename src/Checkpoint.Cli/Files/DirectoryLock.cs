using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Cli.Files;

/// <summary>Keeps two commands from working at once. It needs no file of its own, and ends with its process, however that ends.</summary>
internal static class DirectoryLock
{
    /// <returns>Null if another command has it.</returns>
    /// <exception cref="CliFailure">The directory cannot be locked.</exception>
    public static IDisposable? TryTake(string directory)
    {
        var handle = Libc.Open(directory);
        if (handle is not null && Libc.flock(handle, Libc.LockExclusive | Libc.LockWithoutWait) == 0)
            return new Turn(handle);
        var error = Marshal.GetLastPInvokeError();
        handle?.Dispose();
        return error == Errno.WouldBlock
            ? null
            : throw new CliFailure(
                ExitCode.LocalFile,
                $"{directory} cannot be locked: {Marshal.GetPInvokeErrorMessage(error)}; nothing was changed",
                "run this as its owner");
    }

    /// <summary>A child that is being started shares the descriptor for a moment, so a close alone might not end the lock.</summary>
    private sealed class Turn(SafeFileHandle directory) : IDisposable
    {
        public void Dispose()
        {
            _ = Libc.flock(directory, Libc.Unlock); // If it fails, the close ends the lock.
            directory.Dispose();
        }
    }
}

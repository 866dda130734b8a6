using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Protocol;

internal static partial class Libc
{
    public const int ReadOnly = 0; // O_RDONLY
    public const int WriteOnly = 0x1; // O_WRONLY
    public const int NoControllingTerminal = 0x100; // O_NOCTTY
    public const int Append = 0x400; // O_APPEND
    public const int CloseOnExec = 0x80000; // O_CLOEXEC, EPOLL_CLOEXEC, EFD_CLOEXEC, SOCK_CLOEXEC

    public const int MaySearch = 1; // X_OK
    public const int MayWrite = 2; // W_OK
    public const int MayRead = 4; // R_OK

    public const int GetDescriptorFlags = 1; // F_GETFD
    public const int SetDescriptorFlags = 2; // F_SETFD
    public const int SetStatusFlags = 4; // F_SETFL
    public const int AddSeals = 1033; // F_ADD_SEALS
    public const int DescriptorCloseOnExec = 1; // FD_CLOEXEC

    public const int SealSeals = 1; // F_SEAL_SEAL
    public const int SealShrinking = 2; // F_SEAL_SHRINK
    public const int SealGrowing = 4; // F_SEAL_GROW
    public const int SealFutureWriting = 16; // F_SEAL_FUTURE_WRITE

    public const uint MemoryCloseOnExec = 1; // MFD_CLOEXEC
    public const uint MemoryAllowSealing = 2; // MFD_ALLOW_SEALING

    public const int LockExclusive = 2; // LOCK_EX
    public const int LockWithoutWait = 4; // LOCK_NB
    public const int Unlock = 8; // LOCK_UN

    /// <summary>Opens what exists, close-on-exec. Unlike .NET it opens directories too, and takes no lock.</summary>
    /// <returns>Null if the call fails. <see cref="Marshal.GetLastPInvokeError"/> then says why.</returns>
    public static SafeFileHandle? Open(string path, int flags = ReadOnly) =>
        open(path, flags | CloseOnExec) is >= 0 and var descriptor ? new(descriptor, ownsHandle: true) : null;

    [DllImport("libc", SetLastError = true)]
    public static extern nint read(SafeFileHandle file, ref byte first, nint bytes);

    [DllImport("libc", SetLastError = true)]
    public static extern nint write(SafeFileHandle file, in byte first, nint bytes);

    [DllImport("libc", SetLastError = true)]
    public static extern int fcntl(SafeFileHandle file, int command, int argument);

    [DllImport("libc", SetLastError = true)]
    public static extern int flock(SafeFileHandle file, int operation);

    [DllImport("libc", SetLastError = true)]
    public static extern int fsync(int descriptor);

    [DllImport("libc", SetLastError = true)]
    public static extern int syncfs(SafeFileHandle file);

    [DllImport("libc", SetLastError = true)]
    public static extern int fchown(SafeFileHandle file, uint owner, uint group);

    /// <returns>The error number, or 0.</returns>
    [DllImport("libc")]
    public static extern int posix_fallocate(SafeFileHandle file, long offset, long length);

    [DllImport("libc", SetLastError = true, BestFitMapping = false)]
    public static extern int access([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int rights);

    [DllImport("libc", SetLastError = true, BestFitMapping = false)]
    public static extern nint realpath([MarshalAs(UnmanagedType.LPUTF8Str)] string path, [Out] byte[] resolved);

    [DllImport("libc", SetLastError = true, BestFitMapping = false)]
    public static extern int memfd_create([MarshalAs(UnmanagedType.LPUTF8Str)] string name, uint flags);

    [DllImport("libc", SetLastError = true, BestFitMapping = false)]
    public static extern nint getxattr(
        [MarshalAs(UnmanagedType.LPUTF8Str)] string path, [MarshalAs(UnmanagedType.LPUTF8Str)] string name, [Out] byte[] value, nint size);

    [DllImport("libc", SetLastError = true, BestFitMapping = false)]
    public static extern int fsetxattr(
        SafeFileHandle file, [MarshalAs(UnmanagedType.LPUTF8Str)] string name, byte[] value, nint size, int flags);

    [DllImport("libc", SetLastError = true, BestFitMapping = false)]
    private static extern int open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);
}

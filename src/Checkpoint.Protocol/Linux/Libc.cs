using System.Runtime.InteropServices;

namespace Checkpoint.Protocol;

/// <summary>
/// The functions of libc for which .NET has no call, with Linux's constants. A function that takes a struct is declared in the one type
/// that knows that struct, such as <see cref="FileStatus"/>.
/// </summary>
internal static partial class Libc
{
    public const int DontNeed = 4; // MADV_DONTNEED
    public const int ProcessShared = 1; // PTHREAD_PROCESS_SHARED
    public const int Robust = 1; // PTHREAD_MUTEX_ROBUST

    [DllImport("libc")]
    public static extern uint geteuid();

    [DllImport("libc")]
    public static extern uint getegid();

    [DllImport("libc", SetLastError = true)]
    public static extern int kill(int process, int signal);

    [DllImport("libc")]
    public static extern void abort();

    [DllImport("libc", SetLastError = true, BestFitMapping = false, ThrowOnUnmappableChar = true)]
    public static extern int execv([MarshalAs(UnmanagedType.LPUTF8Str)] string path, string?[] arguments);

    /// <summary>For system calls that glibc or musl has no function for.</summary>
    [DllImport("libc", SetLastError = true)]
    public static extern nint syscall(nint number, nint first, nint second, nint third, nint fourth);

    [DllImport("libc")]
    public static extern int madvise(nint address, nint length, int advice);

    [DllImport("libc")]
    public static extern int pthread_mutexattr_init(nint attributes);

    [DllImport("libc")]
    public static extern int pthread_mutexattr_setpshared(nint attributes, int shared);

    [DllImport("libc")]
    public static extern int pthread_mutexattr_setrobust(nint attributes, int robust);

    [DllImport("libc")]
    public static extern int pthread_mutex_init(nint mutex, nint attributes);

    [DllImport("libc")]
    public static extern int pthread_mutex_lock(nint mutex);

    [DllImport("libc")]
    public static extern int pthread_mutex_unlock(nint mutex);
}

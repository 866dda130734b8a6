using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Cli.Files;

/// <summary>
/// The calls on files that .NET lacks, or whose errors it drops. Each throws <see cref="IOException"/> with the system's reason.
/// </summary>
internal static class FileCalls
{
    private const int NoSuchFile = 2; // ENOENT
    private const int WriteOnly = 0x1;
    private const int NoControllingTerminal = 0x100;
    private const int CloseOnExec = 0x80000;
    private const int WorkingDirectory = -100; // AT_FDCWD
    private const int EmptyPath = 0x1000; // AT_EMPTY_PATH
    private const uint BasicStatus = 0x7ff; // STATX_BASIC_STATS
    private const int PathMaxBytes = 4096;
    private const int AttributeMaxBytes = 65_536;
    private const string AccessList = "system.posix_acl_access";

    /// <summary>Follows symbolic links.</summary>
    /// <returns>Null when there is no such file.</returns>
    public static FileStatus? StatusOf(string path) => statx(WorkingDirectory, path, 0, BasicStatus, out var status) == 0
        ? status
        : Marshal.GetLastPInvokeError() == NoSuchFile ? null : throw LastError();

    /// <returns>Null when the descriptor is not open.</returns>
    public static FileStatus? StatusOf(int descriptor) => statx(descriptor, "", EmptyPath, BasicStatus, out var status) == 0 ? status : null;

    /// <summary>The absolute path without symbolic links.</summary>
    public static string RealPath(string path)
    {
        var resolved = new byte[PathMaxBytes];
        return realpath(path, resolved) == 0 ? throw LastError() : Encoding.UTF8.GetString(resolved, 0, Array.IndexOf(resolved, (byte)0));
    }

    /// <summary>Opens what exists. Unlike .NET it takes no lock, so a script may hold <c>flock</c> on the file.</summary>
    public static FileStream Open(string path, FileAccess access)
    {
        var descriptor = open(path, (access == FileAccess.Write ? WriteOnly : 0) | NoControllingTerminal | CloseOnExec);
        return descriptor < 0
            ? throw LastError()
            : new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), access, bufferSize: access == FileAccess.Write ? 0 : 64 * 1024);
    }

    public static int DescriptorOf(FileStream file) => (int)file.SafeFileHandle.DangerousGetHandle();

    /// <summary>
    /// Waits until the name of <paramref name="file"/> is on the disk. A directory that may not be read cannot be opened, so its whole file
    /// system is synchronized.
    /// </summary>
    public static void SyncDirectory(string directory, FileStream file)
    {
        var descriptor = open(directory, CloseOnExec);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: descriptor >= 0);
        if (descriptor >= 0)
            FileSync.Sync(descriptor);
        else if (syncfs(DescriptorOf(file)) != 0)
            throw LastError();
    }

    /// <returns>False when this user or this file system may not.</returns>
    public static bool TrySetOwner(FileStream file, uint owner, uint group) => fchown(DescriptorOf(file), owner, group) == 0;

    /// <summary>Copies the access control list, if there is one. The group bits of such a file's mode are only the list's mask.</summary>
    public static void CopyAccessList(string from, FileStream to)
    {
        var list = new byte[AttributeMaxBytes];
        if (getxattr(from, AccessList, list, (nuint)list.Length) is > 0 and var length && fsetxattr(DescriptorOf(to), AccessList, list, (nuint)length, 0) != 0)
            throw LastError();
    }

    private static IOException LastError() => new(new Win32Exception(Marshal.GetLastPInvokeError()).Message);

    /// <summary>Gives a file a second name, which must be new.</summary>
    public static void Link(string path, string name)
    {
        if (link(path, name) != 0)
            throw new IOException($"{name}: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    [DllImport("libc", SetLastError = true)]
    private static extern int link(string path, string name);

    [DllImport("libc", SetLastError = true)]
    private static extern int statx(int directory, string path, int flags, uint mask, out FileStatus status);

    [DllImport("libc", SetLastError = true)]
    private static extern nint realpath(string path, [Out] byte[] resolved);

    [DllImport("libc", SetLastError = true)]
    private static extern int open(string path, int flags);

    [DllImport("libc", SetLastError = true)]
    private static extern int syncfs(int descriptor);

    [DllImport("libc", SetLastError = true)]
    private static extern int fchown(int descriptor, uint owner, uint group);

    [DllImport("libc", SetLastError = true)]
    private static extern nint getxattr(string path, string name, [Out] byte[] value, nuint size);

    [DllImport("libc", SetLastError = true)]
    private static extern int fsetxattr(int descriptor, string name, byte[] value, nuint size, int flags);
}

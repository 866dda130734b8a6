using System.Runtime.InteropServices;
using System.Text;

namespace Checkpoint.Cli.Files;

/// <summary>
/// The calls on files that .NET lacks, or whose errors it drops. Each throws <see cref="IOException"/> with the system's reason.
/// </summary>
internal static class FileCalls
{
    private const int PathMaxBytes = 4096;
    private const int AttributeMaxBytes = 65_536;
    private const string AccessList = "system.posix_acl_access";

    /// <summary>Follows symbolic links.</summary>
    /// <returns>Null when there is no such file.</returns>
    public static FileStatus? StatusOf(string path) =>
        FileStatus.Of(path) ?? (Marshal.GetLastPInvokeError() == Errno.NoSuchFile ? null : throw LastError());

    /// <summary>The absolute path without symbolic links.</summary>
    public static string RealPath(string path)
    {
        var resolved = new byte[PathMaxBytes];
        if (Libc.realpath(path, resolved) == 0)
            throw LastError();
        return Encoding.UTF8.GetString(resolved, 0, Array.IndexOf(resolved, (byte)0));
    }

    /// <summary>Opens what exists. Unlike .NET it takes no lock, so a script may hold <c>flock</c> on the file.</summary>
    public static FileStream Open(string path, FileAccess access)
    {
        var flags = (access == FileAccess.Write ? Libc.WriteOnly : Libc.ReadOnly) | Libc.NoControllingTerminal;
        var handle = Libc.Open(path, flags) ?? throw LastError();
        return new FileStream(handle, access, bufferSize: access == FileAccess.Write ? 0 : 64 * 1024);
    }

    public static int DescriptorOf(FileStream file) => (int)file.SafeFileHandle.DangerousGetHandle();

    /// <summary>
    /// Waits until the name of <paramref name="file"/> is on the disk. A directory that may not be read cannot be opened, so its whole file
    /// system is synchronized.
    /// </summary>
    public static void SyncDirectory(string directory, FileStream file)
    {
        using var handle = Libc.Open(directory);
        if (handle is not null)
            FileSync.Sync((int)handle.DangerousGetHandle());
        else if (Libc.syncfs(file.SafeFileHandle) != 0)
            throw LastError();
    }

    /// <returns>False when this user or this file system may not.</returns>
    public static bool TrySetOwner(FileStream file, uint owner, uint group) => Libc.fchown(file.SafeFileHandle, owner, group) == 0;

    /// <summary>Copies the access control list, if there is one. The group bits of such a file's mode are only the list's mask.</summary>
    public static void CopyAccessList(string from, FileStream to)
    {
        var list = new byte[AttributeMaxBytes];
        var length = Libc.getxattr(from, AccessList, list, list.Length);
        if (length > 0 && Libc.fsetxattr(to.SafeFileHandle, AccessList, list, length, 0) != 0)
            throw LastError();
    }

    private static IOException LastError() => new(Marshal.GetLastPInvokeErrorMessage());
}

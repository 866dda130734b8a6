using Checkpoint.Protocol;

namespace Checkpoint.Host.Configuration;

/// <summary>What lies at a path, links followed. .NET tells only directories from all else, and whoever opens a pipe waits for its other end.</summary>
internal static class FileKind
{
    public static bool IsPipe(string path) => FileStatus.Of(path)?.Kind == FileType.Fifo;

    public static bool IsSocket(string path) => FileStatus.Of(path)?.Kind == FileType.Socket;

    /// <summary>Tells a file that is still open from any other that takes its name.</summary>
    /// <returns>Null when nothing is there that this process may see.</returns>
    public static (ulong Device, ulong Inode)? IdentityOf(string path) =>
        FileStatus.Of(path) is { } status ? (status.Device, status.Inode) : null;

    /// <summary>Whether the path still leads to the file that <see cref="IdentityOf"/> has found there.</summary>
    public static bool IsStill(string path, (ulong Device, ulong Inode)? identity) => identity is not null && IdentityOf(path) == identity;
}

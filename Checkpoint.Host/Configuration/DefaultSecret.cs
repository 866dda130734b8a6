using Checkpoint.Protocol;

namespace Checkpoint.Host.Configuration;

/// <summary>
/// The secret's file for a host whose configuration names none. Such a host listens on loopback, so all hosts of its cluster are on this
/// machine and must arrive at the same path.
/// </summary>
internal static class DefaultSecret
{
    /// <param name="journalFile">Empty for PostgreSQL.</param>
    public static string PathOf(string journalFile, string dataDirectory)
    {
        if (journalFile.Length > 0)
            return $"{journalFile}.secret";

        // With PostgreSQL the hosts share no file, but their data directories usually have one parent.
        var parent = Path.GetDirectoryName(Path.TrimEndingDirectorySeparator(dataDirectory));
        return Path.Combine(parent is not null && CanHoldSecret(parent) ? parent : dataDirectory, "checkpoint.secret");
    }

    /// <summary>In a directory such as /tmp another user could supply the file.</summary>
    private static bool CanHoldSecret(string directory) => !Directory.Exists(directory)
        || (!File.GetUnixFileMode(directory).HasFlag(UnixFileMode.OtherWrite) && Libc.access(directory, Libc.MayWrite) == 0);
}

using System.Runtime.InteropServices;
using System.Text;

namespace Checkpoint.Host.Configuration;

/// <summary>
/// The secret's file for a host whose configuration names none. Such a host listens on loopback, so all hosts of its cluster are on this
/// machine and must arrive at the same path.
/// </summary>
internal static class DefaultSecret
{
    private const int MayWrite = 2;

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
        || (!File.GetUnixFileMode(directory).HasFlag(UnixFileMode.OtherWrite) && Access(Encoding.UTF8.GetBytes(directory + '\0'), MayWrite) == 0);

    [DllImport("libc", EntryPoint = "access")]
    private static extern int Access(byte[] path, int mode);
}

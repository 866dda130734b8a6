using System.Runtime.InteropServices;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Transport.Secrets;

namespace Checkpoint.Host.Doctor;

/// <summary>
/// Finds the files that a start by this user would fail to read or write, for <c>config check</c> and <c>doctor</c>. It changes nothing.
/// </summary>
internal static class StartFiles
{
    public static List<string> Faults(HostConfiguration configuration)
    {
        var options = configuration.Options;
        return Faults(
        [
            .. Common(options.DataDirectory, options.SocketPath, options.Log.File),
            ("store.directory", configuration.Node.Machine.Levels.AnySaved ? Folder(options.StoreDirectory) : null),
            ("journal.file", options.Journal.IsSqlite ? File(options.Journal.File) ?? Folder(Path.GetDirectoryName(options.Journal.File)!) : null),
            ("secret-file", options.SecretFile.Length > 0 ? Secret(options.SecretFile) : null),
        ]);
    }

    /// <summary>For a relay or a mirror.</summary>
    public static List<string> Faults(string dataDirectory, string socket, string log) => Faults(Common(dataDirectory, socket, log));

    /// <returns>Why the secret cannot be read, or made; null when it can.</returns>
    public static string? Secret(string path)
    {
        if (!Path.Exists(path) || OperatingSystem.IsWindows())
            return File(path);
        try
        {
            SecretFile.Read(path);
            return null;
        }
        catch (Exception e) when (e is IOException or FormatException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    private static (string Key, string? Fault)[] Common(string dataDirectory, string socket, string log) =>
    [
        ("data-directory", Folder(dataDirectory)),
        ("gateway.socket", Folder(Path.GetDirectoryName(socket)!)),
        ("log.file", log.Length > 0 ? File(log, Libc.MayWrite) : null),
    ];

    private static List<string> Faults((string Key, string? Fault)[] found) =>
    [
        .. found.Where(one => one.Fault is not null)
            .DistinctBy(one => one.Fault)
            .Select(one => $"checkpoint.{one.Key} cannot be used: {one.Fault}"),
    ];

    private static string? File(string path, int rights = Libc.MayRead | Libc.MayWrite) =>
        Path.Exists(path) ? Denial(path, rights) : Folder(Path.GetDirectoryName(path)!);

    /// <summary>A missing directory would be created, so this checks its nearest existing ancestor.</summary>
    private static string? Folder(string path) =>
        Path.Exists(path) ? Denial(path, Libc.MayWrite | Libc.MaySearch) : Folder(Path.GetDirectoryName(path) ?? "/");

    private static string? Denial(string path, int rights) => Libc.access(path, rights) == 0
        ? null
        : $"{path}: {Marshal.GetLastPInvokeErrorMessage()}, for the user {Environment.UserName}. Change its rights, or check as the user that runs the host";
}

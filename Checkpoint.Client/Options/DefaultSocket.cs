namespace Checkpoint.Client;

/// <summary>
/// The socket of a program that names no host. An installed host wins even while it is down, or its programs would silently switch to other
/// data. The C library has the same rule, in <c>default_socket.c</c>.
/// </summary>
internal static class DefaultSocket
{
    public const string OfSystem = "/run/checkpoint/checkpoint.sock";

    private const string InstalledFile = "/etc/checkpoint/node.conf";

    /// <summary>A link that <c>checkpoint serve</c> keeps pointed at one of its running hosts.</summary>
    public static string OfServe(string home) => Path.Combine(home, ".checkpoint", "checkpoint.sock");

    /// <param name="root">The root of the file system; set by tests.</param>
    public static bool IsHostInstalled(string root = "") => File.Exists(root + InstalledFile) || Directory.Exists(root + Path.GetDirectoryName(OfSystem));

    /// <param name="home">The variable HOME.</param>
    public static string Find(string? home, string root = "") =>
        home is { Length: > 0 } && !IsHostInstalled(root) && File.Exists(OfServe(home)) ? OfServe(home) : OfSystem;
}

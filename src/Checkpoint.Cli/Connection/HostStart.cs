using Checkpoint.Cli.Connection;

namespace Checkpoint.Cli.Hosts;

/// <summary>What to do when no host of this machine answers: it depends on who starts hosts here.</summary>
/// <param name="environment">Of the command.</param>
/// <param name="root">Of the machine's files.</param>
public sealed class HostStart(Func<string, string?> environment, string root = "/")
{
    public string Advice()
    {
        if (Client.DefaultSocket.IsHostInstalled(root) && ProcessCalled("checkpointd") is { } process)
            return $"checkpointd runs as process {process}: its log says what it waits for, or it has another socket, to be named with --socket PATH or CHECKPOINT_SOCKET";
        return $"start it: {How()}; or name a running host's socket with --socket PATH or CHECKPOINT_SOCKET";
    }

    private string How()
    {
        if (environment(SocketCandidates.HomeVariable) is { Length: > 0 })
            return "'./run.sh --keep' starts three in this checkout";
        if (ProcessCalled("pacemakerd") is not null)
            return "Pacemaker does it where hosts are its resources ('crm_mon -1rf' says why not), and systemctl must not";
        if (!Client.DefaultSocket.IsHostInstalled(root))
            return "'checkpoint serve'";
        return Directory.Exists(Path.Combine(root, "run/systemd/system"))
            ? "'systemctl start checkpointd'"
            : "this machine has no systemd, and docs/INSTALL.md (\"Without systemd\") has the command";
    }

    private string? ProcessCalled(string name) => Directory.EnumerateDirectories(Path.Combine(root, "proc"))
        .FirstOrDefault(process => char.IsAsciiDigit(Path.GetFileName(process)[0]) && NameOf(process) == name) is { } found ? Path.GetFileName(found) : null;

    private static string? NameOf(string process)
    {
        try
        {
            var (name, line) = (File.ReadAllText(Path.Combine(process, "comm")).TrimEnd('\n'), Path.Combine(process, "cmdline"));
            var isOfServe = name == "checkpointd" && File.Exists(line) && File.ReadAllText(line).Contains("--stop-at-eof", StringComparison.Ordinal);
            return isOfServe ? null : name;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null; // It has just ended, or is hidden from this user.
        }
    }
}

using System.CommandLine;
using System.Runtime.InteropServices;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Native;
using Checkpoint.Launcher;

namespace Checkpoint.Cli.Hosts;

/// <summary>Finds and runs checkpointd, to serve or to look at a configuration: only it knows what it would make of one.</summary>
public static class HostProgram
{
    private const string Installed = "/usr/lib/checkpoint/checkpointd";

    /// <summary>In a checkout; <c>run.sh</c> builds it.</summary>
    private const string Built = ".build/demo/bin/Checkpoint.Host/release/checkpointd";

    /// <summary>What checkpointd ends with when it refuses the configuration.</summary>
    private const int BadConfiguration = 2;

    private const string Indent = "  ";
    private const string Warning = "warning: ";

    public static Option<string?> Option() => new("--host-program")
    {
        Description = "The checkpointd to use. By default that of this checkout, the installed one, or the one in this package",
        HelpName = "PATH",
    };

    /// <returns>What it says is wrong, and what it only warns of, line by line.</returns>
    /// <exception cref="CliFailure">It is not there, or could not do it.</exception>
    public static async Task<(IReadOnlyList<string> Said, IReadOnlyList<string> Warnings)> AskAsync(
        Terminal terminal, string? program, IEnumerable<string> arguments, CancellationToken cancel)
    {
        List<string> lines = [];
        var start = DotNetProgram.StartInfo(program ?? Find(terminal), arguments);
        var exitCode = await NativePrograms.RunAsync(start, lines.Add, lines.Add, cancel);
        var said = After(Indent);
        return exitCode == ExitCode.Ok || (exitCode == BadConfiguration && said.Count > 0)
            ? (said, After(Warning))
            : throw new CliFailure(ExitCode.LocalFile, $"{start.FileName} ended with {exitCode}: {string.Join(' ', lines)}", "is it of this release?");

        IReadOnlyList<string> After(string prefix) => [.. lines.Where(line => line.StartsWith(prefix, StringComparison.Ordinal)).Select(line => line[prefix.Length..])];
    }

    /// <summary>Replaces this process with it, and returns only if that fails.</summary>
    internal static CliFailure Execute(
        Terminal terminal, string? program, IEnumerable<string> settings, CancellationToken cancel, string file = "/dev/null")
    {
        var start = DotNetProgram.Command(program ?? Find(terminal, prefersOwn: true));
        terminal.Flush();

        // The new program would not hear of a signal that this one has already taken.
        cancel.ThrowIfCancellationRequested();
        _ = Libc.execv(start[0], [.. start, "--config", file, .. settings.SelectMany(setting => new[] { "--set", setting }), null]);
        return new(ExitCode.LocalFile, $"{start[^1]} cannot be started: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    /// <param name="prefersOwn">For hosts that this program starts. Otherwise the installed one comes first, since it is its configuration that is checked.</param>
    public static string Find(Terminal terminal, bool prefersOwn = false)
    {
        var home = terminal.Variable(SocketCandidates.HomeVariable);
        var own = Path.Combine(AppContext.BaseDirectory, "host", $"linux-{RuntimeInformation.ProcessArchitecture.ToString().ToLowerInvariant()}", "checkpointd");
        string[] places = home is { Length: > 0 } ? [Path.Combine(home, Built), Installed, own] : prefersOwn ? [own, Installed] : [Installed, own];
        return places.FirstOrDefault(DotNetProgram.Exists)
            ?? throw new CliFailure(ExitCode.LocalFile, $"no checkpointd is at {string.Join(" or ", places)}", "name it with --host-program; in a checkout ./run.sh builds it");
    }
}

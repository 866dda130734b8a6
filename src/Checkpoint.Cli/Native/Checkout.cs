using Checkpoint.Cli.Connection;

namespace Checkpoint.Cli.Native;

/// <summary>The checkout of the sources: the one that <c>CHECKPOINT_HOME</c> names, else the current directory.</summary>
internal static class Checkout
{
    public const string NativeBuild = "Checkpoint.Native/build.sh";
    public const string Trials = "tools/Checkpoint.Trials/run.sh";

    /// <summary>A variable that names no checkout counts too, so that the mistake is reported.</summary>
    public static bool IsPresent(Terminal terminal) => Named(terminal) is not null || File.Exists(NativeBuild);

    /// <exception cref="CliFailure">There is no checkout.</exception>
    public static string FileOf(Terminal terminal, string name)
    {
        var file = Path.Combine(Named(terminal) ?? Directory.GetCurrentDirectory(), name);
        return File.Exists(file)
            ? file
            : throw new CliFailure(
                ExitCode.LocalFile, $"{file} is not there", "this command is for a checkout of the sources: call ./checkpoint at its root");
    }

    private static string? Named(Terminal terminal) =>
        terminal.Variable(SocketCandidates.HomeVariable) is { Length: > 0 } home ? home : null;
}

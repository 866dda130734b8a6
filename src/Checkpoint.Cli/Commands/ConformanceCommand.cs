using System.CommandLine;
using Checkpoint.Cli.Native;

namespace Checkpoint.Cli.Commands;

/// <summary>Runs the conformance kit, a C program of its own, and hands its arguments on: the kit knows them, not this.</summary>
public static class ConformanceCommand
{
    private const string Kit = "conformance";
    private const string OwnLibrary = "libSaCkpt.so.1";

    /// <summary>An interrupted kit writes its reports, and then brings back the nodes that its case has stopped.</summary>
    private static readonly TimeSpan EndPatience = TimeSpan.FromMinutes(5);

    public static Command Build(CommandTree tree)
    {
        var arguments = new Argument<string[]>("ARGUMENT")
        {
            Description = "Options: --lib PATH [--profile strict|opensaf|openais] [--prefix NAME] [--filter ID]... [--exclude ID]... [--jobs N] [--slower N] [--nodes FILE] [--junit FILE] [--html FILE] [--json], or --list. "
                + "With --nodes the kit stops and kills the service of every node, also that of node 1, where it runs",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var command = new Command("conformance", "Test any vendor's libSaCkpt, libckpt or libSaClm against the specification; without --lib, our libSaCkpt") { arguments };
        tree.SetAction(command, (invocation, parsed, cancel) => RunAsync(invocation, parsed.GetValue(arguments) ?? [], cancel));
        return command;
    }

    /// <returns>The kit's exit code: 0 nothing failed, 1 something did, 2 it could not be tried.</returns>
    private static async Task<int> RunAsync(Invocation invocation, IReadOnlyList<string> arguments, CancellationToken cancel)
    {
        var sockets = invocation.Host.Sockets();
        var testsOwn = !arguments.Any(argument => argument is "--lib" or "--list");
        var programs = await NativePrograms.BuildKitAsync(invocation.Terminal, withLibraries: testsOwn, cancel);
        string[] library = testsOwn ? ["--lib", programs.PathOf(OwnLibrary)] : [];
        string[] json = invocation.Json ? ["--json"] : [];

        // Another vendor's library knows nothing of a socket, so nobody is asked whether a host listens.
        var socket = sockets.Count == 1 ? sockets[0] : sockets.FirstOrDefault(candidate => File.Exists(candidate.Path));
        return await programs.RunAsync(Kit, [.. library, .. arguments, .. json], socket?.PathToUse, null, cancel, EndPatience);
    }
}

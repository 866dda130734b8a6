using System.CommandLine;

namespace Checkpoint.Cli.Commands;

/// <summary>Scripts by which shells ask this program itself what may follow, so that they know every command, option and checkpoint there is.</summary>
public static class CompletionCommand
{
    private static readonly string[] Shells = ["bash", "zsh", "fish"];

    public static Command Build(CommandTree tree)
    {
        var shell = new Argument<string>("SHELL") { Description = string.Join(", ", Shells) };
        shell.AcceptOnlyFromAmong(Shells);
        var command = new Command("completion", "Print a shell completion script; its first lines explain how to install it") { shell };
        tree.SetAction(command, (invocation, parsed, _) =>
        {
            using var script = typeof(CompletionCommand).Assembly.GetManifestResourceStream($"checkpoint.{parsed.GetRequiredValue(shell)}")!;
            script.CopyTo(invocation.Terminal.Output);
            return Task.CompletedTask;
        });
        return command;
    }
}

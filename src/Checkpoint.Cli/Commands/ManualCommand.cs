using System.CommandLine;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Commands;

/// <summary>The man page, for packages and for who has none installed.</summary>
public static class ManualCommand
{
    public static Command Build(CommandTree tree)
    {
        var command = new Command("manual", "Print the man page, for 'checkpoint manual | man -l -'");
        tree.SetAction(command, (invocation, _, _) =>
        {
            invocation.Terminal.Out.Write(ManualPage.Of(tree.Root));
            return Task.CompletedTask;
        });
        return command;
    }
}

using System.CommandLine;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

public static class ListCommand
{
    public static Command Build(CommandTree tree)
    {
        var command = new Command("list", "List the checkpoints with their kind, sections, size and primary");
        tree.SetAction(command, (invocation, _, cancel) => RunAsync(invocation, cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        var view = new ListView(await link.CallAsync(client => client.ListRowsAsync(cancel), cancel));
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, view.ToJson(), ViewShapes.Default.ListJson);
        else
            view.WriteText(invocation.Terminal.Out, invocation.Terminal.Style);
    }
}

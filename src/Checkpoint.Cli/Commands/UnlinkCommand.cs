using System.CommandLine;
using System.Text.Json.Serialization;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

/// <summary>Deletes a checkpoint as the standard does: its name at once, its content with the last close.</summary>
public static class UnlinkCommand
{
    public static Command Build(CommandTree tree)
    {
        var name = Values.Name();
        var command = new Command("unlink", "Delete a checkpoint: its name is free at once, and its content is deleted at the last close") { name };
        tree.SetAction(command, (invocation, parsed, cancel) => RunAsync(invocation, parsed.GetRequiredValue(name), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, CheckpointName name, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        var openers = (await link.CallAsync(client => client.ShowAsync(name, cancel), cancel)).NumOpeners;
        await link.CallAsync(client => client.UnlinkAsync(name, cancel), cancel);
        if (invocation.Json)
        {
            JsonOutput.Document(invocation.Terminal, new(name.ToString(), openers), CommandShapes.Default.UnlinkJson);
            return;
        }

        invocation.Terminal.Out.WriteLine(openers == 0 ? $"{name} unlinked" : $"{name} unlinked; its content stays until the last of {openers} openers has closed it");
    }
}

internal sealed record UnlinkJson(string SafCkpt, [property: JsonPropertyName("NumOpeners")] long NumOpeners);

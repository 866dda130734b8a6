using System.CommandLine;
using System.Text.Json.Serialization;
using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Commands;

public static class RetentionCommand
{
    public static Command Build(CommandTree tree)
    {
        var name = Values.Name();
        var duration = Values.DurationArgument("Such as 30s, 5m or forever; 0 deletes it at its last close");
        var command = new Command("retention", "Set how long a checkpoint is kept after its last close") { name, duration };
        tree.SetAction(command, (invocation, parsed, cancel) =>
            RunAsync(invocation, parsed.GetRequiredValue(name), parsed.GetValue(duration), cancel));
        return command;
    }

    private static async Task RunAsync(Invocation invocation, CheckpointName name, long duration, CancellationToken cancel)
    {
        await using var link = await invocation.ConnectAsync(cancel);
        var opened = await link.CallAsync(client => client.OpenAsync(name, OpenFlags.Write, cancel: cancel), cancel);
        await link.CallAsync(client => client.SetRetentionAsync(opened, duration, cancel), cancel);
        await link.CloseAsync(opened, cancel);
        if (invocation.Json)
        {
            JsonOutput.Document(invocation.Terminal, new(name.ToString(), duration), CommandShapes.Default.RetentionJson);
            return;
        }

        invocation.Terminal.Out.WriteLine(duration switch
        {
            0 => $"{name} goes with its last close",
            AisTime.End => $"{name} is kept for ever",
            _ => $"{name} is kept {DurationText.Of(duration)} after its last close",
        });
    }
}

internal sealed record RetentionJson(string SafCkpt, [property: JsonPropertyName("RetDuration")] long RetDuration);

using System.CommandLine;
using System.Text.Json.Serialization;
using Checkpoint.Cli.Output;
using Checkpoint.Client;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Commands;

/// <summary>Raises the limits of a checkpoint while programs use it.</summary>
public static class RaiseCommand
{
    /// <summary>People write the longest id as 64KiB, which is one byte more.</summary>
    private const int RoundIdSizeMax = 64 << 10;

    public static Command Build(CommandTree tree)
    {
        var name = Values.Name();
        var sections = Values.Number<uint>("--max-sections", "The most sections", "COUNT");
        var sectionSize = Values.OptionalSize("--max-section-size", "The largest section");
        var idSize = Values.OptionalSize("--max-section-id-size", "The longest section id");
        var size = Values.OptionalSize("--size", "The declared size, which is not enforced, but which an open compares");
        var command = new Command("raise", "Raise the limits of a checkpoint while it is in use")
        {
            name, sections, sectionSize, idSize, size,
        };
        tree.SetAction(command, (invocation, parsed, cancel) =>
        {
            var wanted = new CheckpointLimits
            {
                MaxSections = parsed.GetValue(sections) ?? 0,
                MaxSectionSize = sectionSize.Of(parsed) ?? 0,
                MaxSectionIdSize = idSize.Of(parsed) ?? 0,
                CheckpointSize = size.Of(parsed) ?? 0,
            };
            return RunAsync(invocation, parsed.GetRequiredValue(name), wanted, cancel);
        });
        return command;
    }

    private static async Task RunAsync(Invocation invocation, CheckpointName name, CheckpointLimits wanted, CancellationToken cancel)
    {
        if (wanted == new CheckpointLimits())
            throw new CliFailure(ExitCode.Usage, "raise got no limit above 0", "name one, such as --max-sections 1000000");
        var taken = wanted with { MaxSectionIdSize = Math.Min(wanted.MaxSectionIdSize, SectionId.LengthMaxBytes) };
        await using var link = await invocation.ConnectAsync(cancel);
        var opened = await link.VisitAsync(name, OpenFlags.Write, cancel);
        await link.CallAsync(_ => opened.RaiseLimitsAsync(taken, cancel), cancel);
        var detail = await link.CallAsync(client => client.ShowAsync(name, cancel), cancel);
        await link.CloseAsync(opened, cancel);

        var present = LimitSet.Of(detail.Attributes);
        var warnings = present.Above(wanted.ToLimitSet())
            .Where(limit => limit.Other > 0)
            .Select(limit => $"{limit.Option} has no effect: the limit is {limit.Value} already, and is never lowered")
            .ToList();
        if (wanted.MaxSectionSize > RedisKeys.ValueMaxBytes)
            warnings.Add($"the service takes no section above {SizeText.Of(RedisKeys.ValueMaxBytes)}, whatever the checkpoint allows");
        if (wanted.MaxSectionIdSize > RoundIdSizeMax)
            warnings.Add($"a section id has at most {SectionId.LengthMaxBytes} bytes, so --max-section-id-size is taken for that");
        FailureReport.Warn(invocation.Terminal, warnings, invocation.Json);
        Report(invocation, name, present);
    }

    private static void Report(Invocation invocation, CheckpointName name, LimitSet limits)
    {
        if (!invocation.Json)
        {
            invocation.Terminal.Out.WriteLine(
                $"{name} takes {limits.MaxSections} sections of {limits.MaxSectionSize} bytes, with ids of {limits.MaxSectionIdSize} bytes");
            return;
        }

        var raised = new RaiseJson(
            name.ToString(), limits.MaxSections, limits.MaxSectionSize, limits.MaxSectionIdSize, limits.CheckpointSize);
        JsonOutput.Document(invocation.Terminal, raised, CommandShapes.Default.RaiseJson);
    }
}

internal sealed record RaiseJson(
    string SafCkpt,
    [property: JsonPropertyName("MaxSections")] uint MaxSections,
    [property: JsonPropertyName("MaxSectionSize")] ulong MaxSectionSize,
    [property: JsonPropertyName("MaxSectionIdSize")] ulong MaxSectionIdSize,
    [property: JsonPropertyName("Size")] ulong Size);

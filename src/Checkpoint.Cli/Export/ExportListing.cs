using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Export;

/// <summary>Shows what an export file has.</summary>
internal static class ExportListing
{
    public static void Write(Terminal terminal, bool asJson, IReadOnlyList<PlannedCheckpoint> plan)
    {
        if (asJson)
        {
            var rows = plan.Select(planned => new ListedCheckpointJson($"{planned.Checkpoint.Name}", planned.Sections, planned.Bytes));
            JsonOutput.Document(terminal, new(rows), ExportShapes.Default.ExportListingJson);
            return;
        }

        foreach (var planned in plan)
            terminal.Out.WriteLine($"{planned.Checkpoint.Name}: {planned.Sections} sections, {SizeText.Of(planned.Bytes)}");
    }
}

internal sealed record ExportListingJson(IEnumerable<ListedCheckpointJson> Checkpoints);

internal sealed record ListedCheckpointJson(string Name, long Sections, long Bytes);

using System.Text.Json;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Export;

/// <summary>Shows what an export file has.</summary>
internal static class ExportListing
{
    public static void Write(Terminal terminal, bool asJson, IReadOnlyList<PlannedCheckpoint> plan)
    {
        if (asJson)
        {
            JsonOutput.Document(terminal, json => WriteJson(json, plan));
            return;
        }

        foreach (var planned in plan)
            terminal.Out.WriteLine($"{planned.Checkpoint.Name}: {planned.Sections} sections, {SizeText.Of(planned.Bytes)}");
    }

    private static void WriteJson(Utf8JsonWriter json, IReadOnlyList<PlannedCheckpoint> plan)
    {
        json.WriteStartObject();
        json.WriteStartArray("checkpoints");
        foreach (var planned in plan)
        {
            json.WriteStartObject();
            json.WriteString("name", planned.Checkpoint.Name.ToString());
            json.WriteNumber("sections", planned.Sections);
            json.WriteNumber("bytes", planned.Bytes);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}

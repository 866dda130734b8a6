using System.Text.Json;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>Section descriptors, as <c>show --sections</c> lists them and <c>dump</c> heads each content.</summary>
public static class SectionsView
{
    public static void WriteText(TextWriter to, IReadOnlyList<SectionDescriptor> sections, KeyTypes types, Style style)
    {
        string[] titles = ["SECTION", ">SIZE", "STATE", "LAST UPDATE", "EXPIRES"];
        var table = new TextTable(types.HasCollections ? [.. titles, "TYPE"] : titles);
        foreach (var section in sections)
        {
            string[] cells =
            [
                section.Id.ToString(),
                section.Size.ToString(),
                StateOf(section),
                DurationText.OfTime(section.LastUpdate),
                DurationText.OfTime(section.ExpirationTime),
            ];
            table.Add(types.HasCollections ? [.. cells, types.NameOf(section.Id)] : cells);
        }

        table.Write(to, style);
    }

    public static void WriteJson(Utf8JsonWriter json, IReadOnlyList<SectionDescriptor> sections, KeyTypes types)
    {
        json.WriteStartArray();
        foreach (var section in sections)
        {
            json.WriteStartObject();
            WriteMembers(json, section);
            if (types.StoredTypeOf(section.Id) != 0)
                json.WriteString("type", types.NameOf(section.Id));
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <summary>The default section's id is the empty text: what <c>get NAME ""</c> takes.</summary>
    public static void WriteMembers(Utf8JsonWriter json, SectionDescriptor section)
    {
        json.WriteString("id", IdText(section.Id));
        json.WriteNumber("size", section.Size);
        json.WriteString("state", StateOf(section));
        json.WriteNumber("lastUpdate", section.LastUpdate);
        json.WriteNumber("expirationTime", section.ExpirationTime);
    }

    public static string Heading(SectionDescriptor section) =>
        $"section {section.Id}  {section.Size} bytes  {StateOf(section)}  updated {DurationText.OfTime(section.LastUpdate)}"
        + (section.ExpirationTime == AisTime.End ? "" : $"  expires {DurationText.OfTime(section.ExpirationTime)}");

    public static string IdText(SectionId id) => id.IsDefault ? "" : id.ToString();

    private static string StateOf(SectionDescriptor section) => section.State == SectionState.Valid ? "valid" : "corrupted";
}

using System.Text.Json.Serialization;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Output;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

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

    internal static IEnumerable<SectionJson> ToJson(IReadOnlyList<SectionDescriptor> sections, KeyTypes types) =>
        sections.Select(section => ToJson(section) with { Type = types.StoredTypeOf(section.Id) == 0 ? null : types.NameOf(section.Id) });

    internal static SectionJson ToJson(SectionDescriptor section) =>
        new(IdText(section.Id), section.Size, StateOf(section), section.LastUpdate, section.ExpirationTime);

    public static string Heading(SectionDescriptor section) =>
        $"section {section.Id}  {section.Size} bytes  {StateOf(section)}  updated {DurationText.OfTime(section.LastUpdate)}"
        + (section.ExpirationTime == AisTime.End ? "" : $"  expires {DurationText.OfTime(section.ExpirationTime)}");

    /// <summary>The default section's id is the empty text: what <c>get NAME ""</c> takes.</summary>
    public static string IdText(SectionId id) => id.IsDefault ? "" : id.ToString();

    private static string StateOf(SectionDescriptor section) => section.State == SectionState.Valid ? "valid" : "corrupted";
}

/// <summary><c>show</c> prints no content, and <c>get</c> knows no state or times.</summary>
internal sealed record SectionJson(
    string Id,
    long Size,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? State = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] long? LastUpdate = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] long? ExpirationTime = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] ReadOnlyMemory<byte>? Data = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Type = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] IEnumerable<ElementJson>? Elements = null);

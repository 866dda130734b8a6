using System.Text.Json.Serialization;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>What <c>list</c> shows: a line for each checkpoint that the host knows.</summary>
public sealed class ListView(IReadOnlyList<SessionProtocol.CheckpointRow> rows)
{
    public void WriteText(TextWriter to, Style style)
    {
        if (rows.Count == 0)
        {
            to.WriteLine("no checkpoints");
            return;
        }

        var table = new TextTable("NAME", "KIND", ">SECTIONS", ">SIZE", "PRIMARY", "STATE");
        foreach (var row in rows)
        {
            table.Add(
                row.Name.ToString(),
                KindText.Of(row.Flags),
                row.Sections.ToString(),
                SizeText.Of(row.UsedSize),
                row.Orderer,
                $"{(row.Unlinked ? "unlinked, still open" : "linked")}{(row.SetAside ? ", quarantined" : "")}");
        }

        table.Write(to, style);
    }

    internal IEnumerable<ListRowJson> ToJson() => rows.Select(row => new ListRowJson(
        row.Name.ToString(),
        row.Incarnation.ToString(),
        row.Unlinked,
        KindText.Of(row.Flags),
        (uint)row.Flags,
        row.Sections,
        row.UsedSize,
        row.Orderer,
        row.SetAside));
}

internal sealed record ListRowJson(
    string Name,
    string Incarnation,
    bool Unlinked,
    string Kind,
    [property: JsonPropertyName("CreationFlags")] uint CreationFlags,
    [property: JsonPropertyName("NumSections")] int NumSections,
    [property: JsonPropertyName("UsedSize")] long UsedSize,
    string Orderer,
    bool SetAside);

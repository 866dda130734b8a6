using System.Globalization;
using System.Text.Json;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>What <c>status --takeovers</c> shows: how long each step took after the last word of a host that went.</summary>
public sealed class TakeoversView(IReadOnlyList<SessionProtocol.TakeoverRow> rows)
{
    public void WriteText(TextWriter to, Style style)
    {
        if (rows.Count == 0)
        {
            to.WriteLine("no failover since this host started");
            return;
        }

        var table = new TextTable(">VIEW", "WITHOUT", "LAST SEEN", ">FOUND", ">DECIDED", ">LEASED", ">SERVED", ">FIRST WRITE", ">FIRST OPEN");
        foreach (var row in rows)
        {
            table.Add(
                row.View.ToString(CultureInfo.InvariantCulture),
                row.Without.Address,
                DurationText.OfTime(row.At),
                After(row.Found),
                After(row.Decided),
                After(row.Leased),
                After(row.Served),
                After(row.Written),
                After(row.Opened));
        }

        table.Write(to, style);
    }

    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartArray();
        foreach (var row in rows)
        {
            json.WriteStartObject();
            json.WriteNumber("view", row.View);
            json.WriteString("without", row.Without.ToString());
            json.WriteNumber("lastWord", row.At);
            json.WriteNumber("found", row.Found);
            json.WriteNumber("decided", row.Decided);
            WriteTime(json, "leased", row.Leased);
            json.WriteNumber("served", row.Served);
            WriteTime(json, "firstWrite", row.Written);
            WriteTime(json, "firstOpen", row.Opened);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static string After(long? nanoseconds) =>
        nanoseconds is { } time ? string.Create(CultureInfo.InvariantCulture, $"{time / (double)AisTime.NanosecondsPerMillisecond:0} ms") : "-";

    private static void WriteTime(Utf8JsonWriter json, string name, long? nanoseconds)
    {
        if (nanoseconds is { } time)
            json.WriteNumber(name, time);
        else
            json.WriteNull(name);
    }
}

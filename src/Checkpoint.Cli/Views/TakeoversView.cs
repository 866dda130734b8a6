using System.Globalization;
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

    internal IEnumerable<TakeoverJson> ToJson() => rows.Select(row => new TakeoverJson(
        row.View, row.Without.ToString(), row.At, row.Found, row.Decided, row.Leased, row.Served, row.Written, row.Opened));

    private static string After(long? nanoseconds) =>
        nanoseconds is { } time ? string.Create(CultureInfo.InvariantCulture, $"{time / (double)AisTime.NanosecondsPerMillisecond:0} ms") : "-";
}

internal sealed record TakeoverJson(
    long View, string Without, long LastWord, long Found, long Decided, long? Leased, long Served, long? FirstWrite, long? FirstOpen);

using System.Globalization;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>What <c>status</c> shows of the links between the host that answered and the others.</summary>
/// <param name="nameOf">The name of a host's node.</param>
public sealed class LinksView(IReadOnlyList<SessionProtocol.LinkRow> rows, Func<HostId, string> nameOf)
{
    /// <summary>Of the links between the host that answered and the others of its view.</summary>
    public IReadOnlyList<SessionProtocol.LinkDelay> Delays { get; init; } = [];

    public void WriteText(TextWriter to, Style style)
    {
        if (rows.Count == 0)
            return;
        to.WriteLine();
        var links = new TextTable("LINK TO", "CONTROL", "BULK", ">SENT", ">RECEIVED", ">ROUND TRIP", ">HEARTBEAT GAPS", ">P50", ">P99", ">P99.9", ">MAX", ">DELAY");
        foreach (var row in rows)
        {
            links.Add(
                nameOf(row.Host),
                Text(row.Control),
                Text(row.Bulk),
                SizeText.Of(row.BytesSent),
                SizeText.Of(row.BytesReceived),
                row.RoundTrip is { } roundTrip ? Milliseconds(roundTrip) : "?",
                row.Gaps.Count.ToString(CultureInfo.InvariantCulture),
                Milliseconds(row.Gaps.P50),
                Milliseconds(row.Gaps.P99),
                Milliseconds(row.Gaps.P999),
                Milliseconds(row.Gaps.Max),
                DelayOf(row) is { } delay ? Milliseconds(delay) : "?");
        }

        links.Write(to, style);
    }

    internal IEnumerable<LinkJson> ToJson() => rows.Select(row => new LinkJson(
        nameOf(row.Host),
        row.Host.ToString(),
        Text(row.Control),
        Text(row.Bulk),
        row.BytesSent,
        row.BytesReceived,
        row.RoundTrip,
        DelayOf(row),
        row.Gaps));

    private long? DelayOf(SessionProtocol.LinkRow row) => Delays.FirstOrDefault(link => link.Has(row.Host))?.Delay;

    private static string Text(SessionProtocol.LinkEnds ends) => ends switch
    {
        SessionProtocol.LinkEnds.None => "none",
        SessionProtocol.LinkEnds.Out => "out",
        SessionProtocol.LinkEnds.In => "in",
        _ => "both",
    };

    private static string Milliseconds(long nanoseconds) => string.Create(CultureInfo.InvariantCulture, $"{nanoseconds / 1e6:0.0} ms");
}

internal sealed record LinkJson(
    string Node, string Host, string Control, string Bulk, long BytesSent, long BytesReceived, long? RoundTrip, long? Delay,
    SessionProtocol.HeartbeatGaps HeartbeatGaps);

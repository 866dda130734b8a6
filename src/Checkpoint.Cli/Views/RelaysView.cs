using System.Globalization;
using Checkpoint.Cli.Output;
using Checkpoint.Protocol;

namespace Checkpoint.Cli.Views;

/// <summary>The relays in <c>status</c>.</summary>
public static class RelaysView
{
    /// <summary>Follows the name of the answering host.</summary>
    public static string Through(SessionProtocol.NodeRelays relays) => relays.Through is { } name ? $" through relay {name}" : "";

    public static void WriteText(TextWriter to, SessionProtocol.NodeRelays relays, Style style)
    {
        if (relays.Rows.Count == 0)
            return;
        to.WriteLine();
        var table = new TextTable("RELAY", "ADDRESS", ">CLIENTS HERE");
        foreach (var relay in relays.Rows)
            table.Add(relay.Name, relay.Address, relay.Clients.ToString(CultureInfo.InvariantCulture));
        table.Write(to, style);
    }
}

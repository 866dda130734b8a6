using System.Globalization;
using Checkpoint.Cli.Output;
using Checkpoint.Protocol;

namespace Checkpoint.Cli.Views;

/// <summary>The relays in <c>status</c>.</summary>
/// <param name="relays">Null: the host is older than the question.</param>
public sealed class RelaysView(SessionProtocol.NodeRelays? relays)
{
    /// <summary>Follows the name of the answering host.</summary>
    public string Through => relays?.Through is { } name ? $" through relay {name}" : "";

    public void WriteText(TextWriter to, Style style)
    {
        if (relays is not { Rows.Count: > 0 })
            return;
        to.WriteLine();
        var table = new TextTable("RELAY", "ADDRESS", ">CLIENTS HERE");
        foreach (var relay in relays.Rows)
            table.Add(relay.Name, relay.Address, relay.Clients.ToString(CultureInfo.InvariantCulture));
        table.Write(to, style);
    }

    internal SessionProtocol.NodeRelays? Relays => relays;
}

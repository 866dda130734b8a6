using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Checkpoint.Actors.Configuration;

namespace Checkpoint.Host.Http;

/// <summary>The <c>http</c> block; checkpoint.reference.conf says why its default.</summary>
/// <param name="Endpoint">Null: there is none.</param>
public sealed record HttpOptions(IPEndPoint? Endpoint, IReadOnlyList<IPNetwork> Readers)
{
    private const string Key = "http.endpoint";
    private const string ReadersKey = "http.readers";
    private const int ReadersMax = 256;

    /// <summary>Reads everything; what is wrong is noted in the reader's faults.</summary>
    public static HttpOptions Read(OptionsReader reader) => new(EndpointOf(reader, Key, 4713), ReadersOf(reader));

    /// <param name="example">A usual port, for the error.</param>
    internal static IPEndPoint? EndpointOf(OptionsReader reader, string key, int example)
    {
        var text = reader.Text(key);
        if (text == "off")
            return null;
        if (Parse(text) is { } endpoint)
            return endpoint;
        reader.Fault(key, $"= {text}, must be off, a port within 0 and {ushort.MaxValue}, or an IP address and a port, as 0.0.0.0:{example} or [::]:{example}");
        return null;
    }

    private static List<IPNetwork> ReadersOf(OptionsReader reader)
    {
        List<IPNetwork> networks = [];
        foreach (var text in reader.Texts(ReadersKey, ReadersMax))
        {
            if (ParseNetwork(text) is { } network)
                networks.Add(network);
            else
                reader.Fault(ReadersKey, $"has {text}, must have IP addresses or networks, as 192.0.2.7, 192.0.2.0/24 or 2001:db8::/32");
        }

        return networks;
    }

    private static IPNetwork? ParseNetwork(string text)
    {
        var start = text.Split('/')[0];
        if (!IPAddress.TryParse(start, out var address))
            return null;

        // .NET takes "10.1" for 10.0.0.1 and "010" for 8, so the wrong machines would be admitted.
        var isIpv4 = address.AddressFamily == AddressFamily.InterNetwork;
        if (isIpv4 && address.ToString() != start)
            return null;
        if (start != text)
            return IPNetwork.TryParse(text, out var network) ? network : null;
        var isAny = address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);
        return isAny ? null : new IPNetwork(address, isIpv4 ? 32 : 128);
    }

    /// <summary>A port alone is one of the loopback address.</summary>
    private static IPEndPoint? Parse(string text)
    {
        var colon = text.LastIndexOf(':');
        if (!ushort.TryParse(text[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var port))
            return null;
        if (colon < 0)
            return new IPEndPoint(IPAddress.Loopback, port);
        var address = text[..colon];
        var isBare = !address.Contains(':') || (address[0] == '[' && address[^1] == ']');
        return isBare && IPAddress.TryParse(address.Trim('[', ']'), out var known) ? new IPEndPoint(known, port) : null;
    }
}

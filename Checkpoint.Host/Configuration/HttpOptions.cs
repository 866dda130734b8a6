using System.Globalization;
using System.Net;
using Checkpoint.Actors.Configuration;

namespace Checkpoint.Host.Http;

/// <summary>The <c>http</c> block; checkpoint.reference.conf says why its default.</summary>
/// <param name="Endpoint">Null: there is none.</param>
public sealed record HttpOptions(IPEndPoint? Endpoint)
{
    private const string Key = "http.endpoint";

    /// <summary>Reads everything; what is wrong is noted in the reader's faults.</summary>
    public static HttpOptions Read(OptionsReader reader) => new(EndpointOf(reader, Key, 4713));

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

using System.Globalization;
using Checkpoint.Actors.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Gateway;

/// <summary>The local socket and the TCP endpoint; checkpoint.reference.conf says why each default.</summary>
public sealed record GatewayOptions
{
    internal const string ClientsMaxKey = "checkpoint.gateway.clients-max";

    private const string EndpointKey = "gateway.endpoint";

    /// <value>An absolute path.</value>
    public required string SocketPath { get; init; }

    /// <value>Clients at a time, 1 to 10,000: each has a thread. Beyond it a client gets a Farewell with NO_RESOURCES.</value>
    public required int ClientsMax { get; init; }

    /// <summary>A connection that has not said Hello by then is cut off.</summary>
    /// <value>0.1 s to 1 m.</value>
    public required TimeSpan HandshakeTimeout { get; init; }

    /// <value>Sections at a time that local clients read without asking, 0 to 65,536.</value>
    public int ShownMax { get; init; }

    /// <summary>The profile of the programs behind the C library that do not ask for strict, whatever they were built for.</summary>
    /// <value>Null: each has its own.</value>
    public Profile? Profile { get; init; }

    /// <summary>Where the TCP endpoint listens.</summary>
    /// <value>auto, off, or a port.</value>
    public string? Endpoint { get; init; }

    /// <summary>Connections that have not said Hello yet; one more costs the oldest its place, so idle ones keep nobody out.</summary>
    public const int StrangersMax = 128;

    /// <summary>Reads everything; what is wrong is noted in the reader's faults.</summary>
    public static GatewayOptions Read(OptionsReader reader, string socketPath) => new()
    {
        SocketPath = socketPath,
        ClientsMax = reader.Number("gateway.clients-max", 1, 10_000),
        HandshakeTimeout = reader.Duration("gateway.handshake-timeout", TimeSpan.FromSeconds(0.1), TimeSpan.FromMinutes(1)),
        ShownMax = reader.Number("gateway.shown-max", 0, 65_536),
        Profile = reader.OneOf("gateway.profile", "", "strict", "opensaf", "openais") switch
        {
            "strict" => Checkpoint.Protocol.Profile.Strict,
            "opensaf" => Checkpoint.Protocol.Profile.OpenSaf,
            "openais" => Checkpoint.Protocol.Profile.OpenAis,
            _ => null,
        },
        Endpoint = ReadEndpoint(reader),
    };

    /// <summary>0: a free one; null: there is no endpoint.</summary>
    /// <param name="isLoopback">Only programs of this machine could come.</param>
    public int? EndpointPort(bool isLoopback) => Endpoint switch
    {
        null or "off" => null,
        "auto" => isLoopback ? null : 0,
        var port => int.Parse(port, CultureInfo.InvariantCulture),
    };

    /// <summary>
    /// The profile that a client gets. Who asks for strict keeps it: that is asked for on purpose (the CLI always, a program by its
    /// environment), while opensaf and openais are what a library asks for by itself.
    /// </summary>
    public Profile ProfileFor(Profile asked) => asked == Checkpoint.Protocol.Profile.Strict ? asked : Profile ?? asked;

    private static string ReadEndpoint(OptionsReader reader)
    {
        var text = reader.Text(EndpointKey);
        if (text is not ("auto" or "off") && !ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            reader.Fault(EndpointKey, $"= {text}, must be auto, off or a port within 0 and {ushort.MaxValue}");
        return text;
    }
}

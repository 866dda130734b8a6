namespace Checkpoint.Protocol;

/// <summary>
/// The door's answer to the Hello of a cluster client; a refused one gets a plain <see cref="SessionProtocol.Farewell"/>. Both go back through
/// ClusterClient's tunnel, which loses the sender: hence the path. From then on the client talks to the Session itself, with its own
/// reference as the sender, and the Session pushes to whoever sent it its first message.
/// </summary>
/// <param name="SessionPath">The Session's serialized actor path (<c>Serialization.SerializedActorPath</c>).</param>
/// <param name="SocketPath">The host's local socket, for a client that is on its machine; empty: it has none.</param>
/// <param name="Endpoint">The host's TCP endpoint as <c>host:port</c>, for any other client; empty: it has none.</param>
public sealed record Admitted(string SessionPath, string SocketPath, string Endpoint, SessionProtocol.Welcome Welcome)
{
    /// <summary>
    /// Stands before the endpoint, in the text of the socket's path: a client that knows no endpoints finds no file of that name, and stays with Akka.
    /// </summary>
    private const char EndpointMark = '\0';

    /// <summary>The Akka manifest, beside those of <see cref="SessionCodec.ManifestOf"/>.</summary>
    public const string Manifest = "d";

    public byte[] Encode()
    {
        var to = new WireWriter();
        to.Text(SessionPath);
        to.Text(Endpoint.Length == 0 ? SocketPath : $"{SocketPath}{EndpointMark}{Endpoint}");
        SessionCodec.Write(to, Welcome);
        return to.ToArray();
    }

    /// <exception cref="WireFormatException">Not exactly one such answer.</exception>
    public static Admitted Read(ReadOnlyMemory<byte> message)
    {
        var from = new WireReader(message);
        var (path, ways) = (from.Text(), from.Text().Split(EndpointMark, 2));
        return SessionCodec.Read(from.Raw(from.Remaining)) is SessionProtocol.Welcome welcome
            ? new Admitted(path, ways[0], ways.Length > 1 ? ways[1] : "", welcome)
            : throw new WireFormatException("the host's answer holds no welcome");
    }
}

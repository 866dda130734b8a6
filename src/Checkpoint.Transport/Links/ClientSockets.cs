using System.Net.Sockets;
using Checkpoint.Transport.Connections;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Transport.Links;

/// <summary>Connections of a client to hosts' ports, by the rules of remoting and without an actor system.</summary>
internal sealed class ClientSockets
{
    private readonly Security _security;

    /// <param name="tls">Null: plain.</param>
    /// <param name="secretFile">Empty: the hosts ask for none.</param>
    /// <exception cref="TlsException">The certificates cannot be used.</exception>
    /// <exception cref="IOException">The file of the secret cannot be used.</exception>
    /// <exception cref="FormatException">It holds no secret.</exception>
    /// <exception cref="UnauthorizedAccessException">The user may not read it.</exception>
    public ClientSockets(TlsOptions? tls, string secretFile)
    {
        if (tls is { Authority.Length: 0 })
            throw new TlsException("Tls.Authority is empty, must be the file of the hosts' certificate authority");
        _security = new Security(tls is null ? null : new TlsSource(tls, why => throw new IOException(why)), secretFile.Length == 0 ? null : SecretFile.Read(secretFile), Role.Client);
    }

    /// <inheritdoc cref="SocketTransport.Connect"/>
    public ThreadSocket Connect(string host, int port, TimeSpan limit, TimeProvider clock) => ThreadSocket.Connect(_security, host, port, limit, clock);
}

using System.Net.Security;
using System.Net.Sockets;
using Checkpoint.Transport.Tcp;

namespace Checkpoint.Host.Journal;

/// <summary>
/// HTTP connections that read their certificates when they are made, so renewed files need no restart. They never use a proxy.
/// </summary>
internal static class TlsHandler
{
    /// <param name="tlsFor">By the server's name; null for plain connections.</param>
    public static SocketsHttpHandler Create(Func<string, SslClientAuthenticationOptions>? tlsFor) => new()
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        ConnectTimeout = TimeSpan.FromSeconds(2),
        KeepAlivePingDelay = TimeSpan.FromSeconds(6), // etcd closes a connection that pings more often than every 5 s.
        KeepAlivePingTimeout = TimeSpan.FromSeconds(2),
        KeepAlivePingPolicy = HttpKeepAlivePingPolicy.Always,
        ConnectCallback = (context, cancel) => ConnectAsync(context, tlsFor, cancel),
    };

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, Func<string, SslClientAuthenticationOptions>? tlsFor, CancellationToken cancel)
    {
        var socket = await TcpConnector.ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, cancel).ConfigureAwait(false);
        try
        {
            TcpKeepAlive.Enable(socket, TcpKeepAlive.ShortTimeout);
            var plain = new NetworkStream(socket, ownsSocket: true);
            if (tlsFor is null)
                return plain;
            var options = tlsFor(context.DnsEndPoint.Host);
            options.ApplicationProtocols = [context.InitialRequestMessage.Version.Major == 2 ? SslApplicationProtocol.Http2 : SslApplicationProtocol.Http11];
            var tls = new SslStream(plain);
            await tls.AuthenticateAsClientAsync(options, cancel).ConfigureAwait(false);
            return tls;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}

using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Transport.Connections;

/// <summary>
/// What both sides do before the first frame: TLS, then the proof of a secret, each where it is asked for. With one of the two they also tell
/// each other what they are; with neither, frames come at once, as plain Akka nodes send them. Whatever goes wrong costs this connection.
/// </summary>
/// <param name="Tls">Null: no TLS.</param>
/// <param name="Secret">Null: none is asked for.</param>
/// <param name="Own">What this side says that it is.</param>
internal sealed record Security(TlsSource? Tls, SharedSecret? Secret, Role Own)
{
    /// <param name="host">The name or address by which the other side was reached.</param>
    /// <param name="over">The socket as a stream; null: one is made.</param>
    public Task<(Stream Stream, Role? Peer)> AsClientAsync(Socket socket, string host, CancellationToken stop, Stream? over = null) => SecureAsync(
        over ?? new NetworkStream(socket, ownsSocket: false),
        Tls?.Current is { } tls ? stream => stream.AuthenticateAsClientAsync(tls.ForClient(host), stop) : null,
        (stream, secret) => SecretHandshake.AsClientAsync(stream, secret, Own, ((IPEndPoint)socket.RemoteEndPoint!).Port, stop));

    /// <param name="over">The socket as a stream; null: one is made.</param>
    public Task<(Stream Stream, Role? Peer)> AsServerAsync(Socket socket, CancellationToken stop, Stream? over = null) => SecureAsync(
        over ?? new NetworkStream(socket, ownsSocket: false),
        Tls?.Current is { } tls ? stream => stream.AuthenticateAsServerAsync(tls.ForServer(), stop) : null,
        (stream, secret) => SecretHandshake.AsServerAsync(stream, secret, Own, ((IPEndPoint)socket.LocalEndPoint!).Port, stop));

    /// <summary>The runtime wraps the reason of <see cref="TlsCredentials"/> in an exception whose own message names no cause.</summary>
    private static async Task EncryptAsync(SslStream stream, Func<SslStream, Task> encrypt)
    {
        try
        {
            await encrypt(stream).ConfigureAwait(false);
        }
        catch (AuthenticationException failed) when (failed.InnerException is AuthenticationException reason)
        {
            throw new AuthenticationException(reason.Message, failed);
        }
    }

    private async Task<(Stream Stream, Role? Peer)> SecureAsync(
        Stream stream, Func<SslStream, Task>? encrypt, Func<Stream, SharedSecret, Task<(Stream, Role)>> prove)
    {
        try
        {
            if (encrypt is not null)
            {
                var secured = new SslStream(stream, leaveInnerStreamOpen: false);
                stream = secured;
                await EncryptAsync(secured, encrypt).ConfigureAwait(false);
            }

            if (Secret is null && Tls is null)
                return (stream, null);
            return await prove(stream, Secret ?? SharedSecret.Known).ConfigureAwait(false);
        }
        catch
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}

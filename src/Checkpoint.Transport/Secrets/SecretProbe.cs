using System.Net.Sockets;
using Checkpoint.Transport.Tcp;

namespace Checkpoint.Transport.Secrets;

/// <summary>Finds out whether a port without TLS asks for a secret. The caller needs no secret, and is not admitted.</summary>
internal static class SecretProbe
{
    /// <summary>Connects, starts the handshake, and closes.</summary>
    /// <returns>False also if the port cannot be reached, or does not answer within <paramref name="limit"/>.</returns>
    public static async Task<bool> AsksForSecretAsync(string host, int port, TimeSpan limit)
    {
        using var late = new CancellationTokenSource(limit);
        try
        {
            using var socket = await TcpConnector.ConnectAsync(host, port, late.Token).ConfigureAwait(false);
            using var stream = new NetworkStream(socket);
            return await SecretHandshake.IsAnsweredAsync(stream, late.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return false;
        }
    }
}

using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Checkpoint.Client.Connection;

namespace Checkpoint.Cli.Migration;

/// <summary>
/// One connection to a Redis. It never reconnects, because a cursor of SCAN means nothing to a restarted server. Its calls block, and
/// throw <see cref="RedisSourceException"/> when the connection fails.
/// </summary>
internal sealed class RedisConnection : IDisposable
{
    private const int BufferBytes = 64 * 1024;

    private readonly Stream _output;
    private readonly BufferedStream _input;
    private readonly CancellationToken _cancel;
    private readonly CancellationTokenRegistration _onCancel;

    private RedisConnection(Socket socket, Stream stream, CancellationToken cancel)
    {
        _output = stream;
        _input = new(stream, BufferBytes);
        _cancel = cancel;
        _onCancel = cancel.Register(socket.Dispose);
    }

    /// <param name="timeout">For the connection, and for each wait on it.</param>
    public static RedisConnection Open(
        RedisAddress address, SslClientAuthenticationOptions? security, TimeSpan timeout, TimeProvider clock, CancellationToken cancel)
    {
        Socket? socket = null;
        try
        {
            socket = PlainSockets.Connect(address.Host, address.Port, timeout, clock, cancel);
            socket.ReceiveTimeout = (int)timeout.TotalMilliseconds;
            socket.SendTimeout = socket.ReceiveTimeout;
            var plain = new NetworkStream(socket, ownsSocket: true);
            if (security is null)
                return new(socket, plain, cancel);
            var tls = new SslStream(plain);
            using (cancel.Register(socket.Dispose))
                tls.AuthenticateAsClient(security);
            return new(socket, tls, cancel);
        }
        catch (Exception failed) when (IsOfConnection(failed))
        {
            socket?.Dispose();
            cancel.ThrowIfCancellationRequested();
            throw FailureOf(failed);
        }
    }

    /// <param name="command">Each word is bytes, a text or a number.</param>
    public RedisReply Call(params object[] command) => Pipeline([command])[0];

    /// <summary>Sends all commands, and then reads all replies. Redis holds the replies in its memory meanwhile.</summary>
    public List<RedisReply> Pipeline(IReadOnlyList<object[]> commands)
    {
        try
        {
            _output.Write(Encode(commands));
            return [.. commands.Select(_ => RedisReply.Read(_input))];
        }
        catch (Exception failed) when (IsOfConnection(failed))
        {
            _cancel.ThrowIfCancellationRequested();
            throw FailureOf(failed);
        }
    }

    public void Dispose()
    {
        _onCancel.Dispose();
        _output.Dispose();
    }

    private static byte[] Encode(IReadOnlyList<object[]> commands)
    {
        using var request = new MemoryStream();
        foreach (var command in commands)
        {
            request.Write(BytesOf($"*{command.Length}\r\n"));
            foreach (var word in command.Select(BytesOf))
            {
                request.Write(BytesOf($"${word.Length}\r\n"));
                request.Write(word);
                request.Write("\r\n"u8);
            }
        }

        return request.ToArray();
    }

    private static byte[] BytesOf(object word) => word as byte[] ?? Encoding.UTF8.GetBytes(Convert.ToString(word, CultureInfo.InvariantCulture)!);

    private static bool IsOfConnection(Exception failed) =>
        failed is IOException or SocketException or TimeoutException or AuthenticationException or ObjectDisposedException;

    private static RedisSourceException FailureOf(Exception failed) => failed.GetBaseException() switch
    {
        // With TLS 1.3, the refusal of a client's certificate comes only with the first reply.
        var cause when failed is AuthenticationException || cause is System.Security.Cryptography.CryptographicException => new(
            $"the TLS handshake has failed: {cause.Message}",
            "check the port, that this machine or --redis-authority trusts the certificate of that name, and whether Redis needs --redis-certificate"),
        EndOfStreamException or SocketException { SocketErrorCode: SocketError.ConnectionReset or SocketError.Shutdown } =>
            new(
                "it has closed the connection",
                "check that Redis runs at this address, and not a proxy, and whether it needs rediss:// and --redis-certificate"),
        SocketException { SocketErrorCode: SocketError.TimedOut } => new("it does not answer within --timeout", "check the port, and whether it has TLS"),
        var cause => new(cause.Message),
    };
}

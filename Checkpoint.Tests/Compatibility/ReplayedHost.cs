using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// Answers as a real host of the first release did: it closes a connection that announces a frame above its limit, as today's handshake does, and
/// answers the first frames of any other connection with recorded ones.
/// </summary>
internal sealed class ReplayedHost : IAsyncDisposable
{
    private const int FrameBytesMax = 262144;

    private readonly CancellationTokenSource _stop = new();
    private readonly TcpListener _listener;
    private readonly byte[][] _answers;
    private readonly X509Certificate2? _certificate;
    private readonly Task _serving;

    /// <param name="certificate">A PKCS#12 file; null for plain text.</param>
    public ReplayedHost(IPEndPoint at, string? certificate, params byte[][] answers)
    {
        _answers = answers;
        _certificate = certificate is null ? null : X509CertificateLoader.LoadPkcs12FromFile(certificate, null);
        _listener = new TcpListener(at);
        _listener.Start();
        _serving = AcceptAsync();
    }

    /// <summary>A recorded frame, with its length.</summary>
    public static byte[] Frame(string name) =>
        Convert.FromHexString(Release.Lines(Release.First, "frames.txt").Select(line => line.Split(' ')).Single(words => words[0] == name)[1]);

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _serving;
        _listener.Dispose();
        _certificate?.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        List<Task> connections = [];
        try
        {
            while (true)
                connections.Add(AnswerAsync(await _listener.AcceptSocketAsync(_stop.Token)));
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(connections);
        }
    }

    private async Task AnswerAsync(Socket socket)
    {
        var plain = new NetworkStream(socket, ownsSocket: true);
        await using Stream stream = _certificate is null ? plain : new SslStream(plain);
        try
        {
            if (stream is SslStream secured)
                await secured.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificate = _certificate }, _stop.Token);
            var header = new byte[sizeof(int)];
            for (var count = 0; ; count++)
            {
                await stream.ReadExactlyAsync(header, _stop.Token);
                var length = BinaryPrimitives.ReadUInt32LittleEndian(header);
                if (length > FrameBytesMax)
                    return;
                await stream.ReadExactlyAsync(new byte[length], _stop.Token);
                if (count < _answers.Length)
                    await stream.WriteAsync(_answers[count], _stop.Token);
            }
        }
        catch (Exception e) when (e is IOException or AuthenticationException or OperationCanceledException)
        {
            // The other side has closed the connection, or the test has ended.
        }
    }
}

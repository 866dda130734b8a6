using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Checkpoint.Transport.Secrets;

/// <summary>
/// TLS between two peers that are connected through an intermediary, such as a forwarded port. The proofs of the secret cover the hash of
/// the server's certificate (channel binding, RFC 5929). So the intermediary can only relay bytes: with a certificate of its own the proofs
/// fail. A connection that already has TLS is its own tunnel.
/// </summary>
internal static class Tunnel
{
    private static readonly Lazy<SslStreamCertificateContext> Own = new(() =>
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var now = TimeProvider.System.GetUtcNow();
        var certificate = new CertificateRequest("CN=tunnel", key, HashAlgorithmName.SHA256).CreateSelfSigned(now, now.AddYears(1));
        return SslStreamCertificateContext.Create(certificate, null, offline: true);
    });

    [SuppressMessage("Security", "CA5359", Justification = "The proof of the secret vouches for the certificate.")]
    public static async Task<(SslStream Tunnel, byte[] Certificate)> AsClientAsync(Stream stream, CancellationToken stop)
    {
        var options = new SslClientAuthenticationOptions
        {
            AllowTlsResume = false,
            CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
            },
            RemoteCertificateValidationCallback = (_, certificate, _, _) => certificate is not null,
        };
        var tunnel = await OpenAsync(stream, tls => tls.AuthenticateAsClientAsync(options, stop)).ConfigureAwait(false);
        return (tunnel, tunnel.RemoteCertificate!.GetCertHash(HashAlgorithmName.SHA256));
    }

    public static async Task<(SslStream Tunnel, byte[] Certificate)> AsServerAsync(Stream stream, CancellationToken stop)
    {
        var tunnel = await OpenAsync(stream, tls => tls.AuthenticateAsServerAsync(new() { ServerCertificateContext = Own.Value }, stop)).ConfigureAwait(false);
        return (tunnel, tunnel.LocalCertificate!.GetCertHash(HashAlgorithmName.SHA256));
    }

    private static async Task<SslStream> OpenAsync(Stream stream, Func<SslStream, Task> authenticate)
    {
        if (stream is SslStream secured)
            return secured;
        var tunnel = new SslStream(stream, leaveInnerStreamOpen: false);
        try
        {
            await authenticate(tunnel).ConfigureAwait(false);
            return tunnel;
        }
        catch
        {
            await tunnel.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}

using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Checkpoint.Cli.Migration;

/// <summary>The PEM files for a Redis with TLS.</summary>
/// <param name="Key">Null if it is in the file of the certificate.</param>
/// <param name="Authority">Null trusts the authorities of this machine.</param>
internal sealed record RedisTls(string? Certificate, string? Key, string? Authority)
{
    /// <returns>Null for an address without TLS.</returns>
    /// <exception cref="CliFailure">A file cannot be used.</exception>
    public SslClientAuthenticationOptions? For(RedisAddress address)
    {
        if (!address.UsesTls && (Certificate ?? Key ?? Authority) is not null)
            throw new CliFailure(ExitCode.Usage, "files for TLS are given, and URL has no TLS", "write rediss://");
        if (Key is not null && Certificate is null)
            throw new CliFailure(ExitCode.Usage, "--redis-key is given without its certificate", "add --redis-certificate");
        if (Certificate is "" || Key is "" || Authority is "")
            throw new CliFailure(ExitCode.Usage, "the name of a file for TLS with Redis is empty");
        if (!address.UsesTls)
            return null;

        try
        {
            return new() { TargetHost = address.Host, ClientCertificateContext = LoadCertificate(), CertificateChainPolicy = LoadAuthority() };
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new CliFailure(ExitCode.LocalFile, $"the files for TLS with Redis cannot be used: {failed.Message}");
        }
    }

    private static X509Certificate2Collection CertificatesIn(string file)
    {
        X509Certificate2Collection all = [];
        all.ImportFromPemFile(file);
        return all.Count > 0 ? all : throw new CryptographicException($"{file} has no certificate");
    }

    private SslStreamCertificateContext? LoadCertificate() => Certificate is null
        ? null
        : SslStreamCertificateContext.Create(X509Certificate2.CreateFromPemFile(Certificate, Key), CertificatesIn(Certificate), offline: true);

    private X509ChainPolicy? LoadAuthority()
    {
        if (Authority is null)
            return null;
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.AddRange(CertificatesIn(Authority));
        return policy;
    }
}

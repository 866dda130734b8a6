using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Checkpoint.Transport.Tls;

/// <summary>The files of <see cref="TlsOptions"/> as they were at one moment. All members throw <see cref="TlsException"/>.</summary>
internal sealed class TlsFiles(TlsOptions options)
{
    private readonly CredentialFile _certificate = CredentialFile.Read(options.Certificate, "certificate");
    private readonly CredentialFile? _key = options.Key.Length == 0 ? null : CredentialFile.Read(options.Key, "key");
    private readonly CredentialFile? _authority = options.Authority.Length == 0 ? null : CredentialFile.Read(options.Authority, "authority");

    public TlsOptions Options => options;

    public bool IsSameAs(TlsFiles other) => Same(_certificate, other._certificate) && Same(_key, other._key) && Same(_authority, other._authority);

    /// <returns>None for a server whose clients show no certificate. Those of the system are never trusted.</returns>
    public X509Certificate2Collection Authorities() => _authority?.Certificates(password: "") ?? [];

    /// <summary>
    /// This side's certificate is the one that matches the key, wherever it is in its file. Of several, the one that expires last is used.
    /// </summary>
    public (X509Certificate2 Own, X509Certificate2Collection Chain) Own()
    {
        var all = _certificate.Certificates(options.Password);
        var own = all.Where(certificate => certificate.HasPrivateKey).MaxBy(certificate => certificate.NotAfter) ?? WithKey(all);
        if (OperatingSystem.IsWindows() && !all.Any(certificate => certificate.HasPrivateKey)) // Its TLS cannot use a key that is only in this process.
            own = X509CertificateLoader.LoadPkcs12(own.Export(X509ContentType.Pkcs12), null);
        return (own, [.. all.Where(certificate => certificate.Thumbprint != own.Thumbprint)]);
    }

    private static bool Same(CredentialFile? one, CredentialFile? other) => one?.Content.AsSpan().SequenceEqual(other?.Content) ?? true;

    private X509Certificate2 WithKey(X509Certificate2Collection all)
    {
        var file = _key ?? _certificate;
        using var key = file.Key(options.Password);
        var fitting = all.OrderByDescending(certificate => certificate.NotAfter).Select(certificate => Joined(certificate, key)).OfType<X509Certificate2>();
        return fitting.FirstOrDefault() ?? throw new TlsException($"the key in {file.Path} is not that of any certificate in {_certificate.Path}") { Setting = file.Setting };
    }

    /// <returns>Null: it is another certificate's key.</returns>
    private static X509Certificate2? Joined(X509Certificate2 certificate, AsymmetricAlgorithm key)
    {
        try
        {
            return key is RSA rsa ? certificate.CopyWithPrivateKey(rsa) : certificate.CopyWithPrivateKey((ECDsa)key);
        }
        catch (Exception e) when (e is ArgumentException or CryptographicException)
        {
            return null;
        }
    }
}

using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Checkpoint.Tests.Inputs;

/// <summary>A certificate with its key: a root, an intermediate, or one for a name.</summary>
internal sealed record Issued(X509Certificate2 Certificate, ECDsa Key)
{
    public string Pem => Certificate.ExportCertificatePem() + "\n";

    public string KeyPem => Key.ExportPkcs8PrivateKeyPem() + "\n";

    public static Issued Root(string name = "root") => Make(name, null, isAuthority: true, TimeSpan.FromDays(3));

    public Issued Intermediate(string name) => Make(name, this, isAuthority: true, TimeSpan.FromDays(2));

    public Issued For(string name = "127.0.0.1", TimeSpan? life = null) => Make(name, this, isAuthority: false, life ?? TimeSpan.FromDays(1));

    private static Issued Make(string name, Issued? issuer, bool isAuthority, TimeSpan life)
    {
        var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(isAuthority ? X509KeyUsageFlags.KeyCertSign : X509KeyUsageFlags.DigitalSignature, critical: true));
        if (!isAuthority)
            request.CertificateExtensions.Add(Names(name));
        var now = TimeProvider.System.GetUtcNow();
        var signer = X509SignatureGenerator.CreateForECDsa(issuer?.Key ?? key);
        return new(request.Create(issuer?.Certificate.SubjectName ?? request.SubjectName, signer, now.AddHours(-1), now + life, [1, .. RandomNumberGenerator.GetBytes(8)]), key);
    }

    private static X509Extension Names(string name)
    {
        var names = new SubjectAlternativeNameBuilder();
        if (IPAddress.TryParse(name, out var address))
            names.AddIpAddress(address);
        else
            names.AddDnsName(name);
        return names.Build();
    }
}

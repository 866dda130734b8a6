using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Trials;

/// <summary>What lib/certificates.bash has made: <c>NAME.pem</c> with its key, for the hosts and <c>peer</c>, and <c>authority.pem</c>.</summary>
public sealed record TrialCertificates(string Directory)
{
    /// <summary>Of the trial's own clients.</summary>
    public TlsOptions Peer => new() { Certificate = FileOf("peer"), Key = FileOf("peer"), Authority = FileOf("authority") };

    /// <summary>A site whose hosts speak mutual TLS; each place has a <see cref="SettingOf"/> its host.</summary>
    public TrialSite On(TrialSite site, string clientAddress) => site with
    {
        ClientTls = Peer,
        ClientAddress = clientAddress,
        Settings = [.. site.Settings, "checkpoint.tls.enabled=on", $"checkpoint.tls.authority={FileOf("authority")}"],
    };

    public SslClientAuthenticationOptions ForClientOf(string address)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(FileOf("authority"));
        return new() { TargetHost = address, CertificateChainPolicy = trust };
    }

    public string SettingOf(string host) => $"checkpoint.tls.certificate={FileOf(host)}";

    public string FileOf(string name) => Path.Combine(Directory, $"{name}.pem");
}

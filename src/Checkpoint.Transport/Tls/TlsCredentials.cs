using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Checkpoint.Transport.Tls;

/// <summary>What was read from the files of <see cref="TlsOptions"/> at one time, and whom it trusts.</summary>
internal sealed class TlsCredentials
{
    private const string ServerUsage = "1.3.6.1.5.5.7.3.1";
    private const string ClientUsage = "1.3.6.1.5.5.7.3.2";

    private readonly SslStreamCertificateContext _context;
    private readonly X509Certificate2Collection _chain;
    private readonly X509Certificate2Collection _authorities;
    private readonly TlsOptions _options;

    internal TlsCredentials(TlsFiles files)
    {
        (var certificate, _chain) = files.Own();
        (_authorities, _options) = (files.Authorities(), files.Options);
        // Offline: certificates between ours and the authority come from the file, never from the network.
        _context = SslStreamCertificateContext.Create(certificate, _chain, offline: true);
        using var judge = Judge(out _);
        var chain = judge.ChainElements.Select(element => element.Certificate).Append(certificate).ToList();
        Expires = new DateTimeOffset(chain.Min(one => one.NotAfter));
        RenewAt = chain.Min(one => new DateTimeOffset(one.NotAfter).AddDays(-Math.Min(30, (one.NotAfter - one.NotBefore).TotalDays / 3)));
    }

    /// <summary>When the own certificate, or one that vouches for it, is no longer valid.</summary>
    public DateTimeOffset Expires { get; }

    /// <summary>30 days before one of these certificates expires, or a third of its life if that is less.</summary>
    internal DateTimeOffset RenewAt { get; }

    /// <exception cref="TlsException">A file cannot be read, or holds something else; the message names it.</exception>
    public static TlsCredentials Load(TlsOptions options) => new(new TlsFiles(options));

    /// <summary>Why a peer with the same authorities would refuse the own certificate, as a server's or as a client's; null: it would not.</summary>
    public string? Untrusted()
    {
        using var judge = Judge(out var isValid);
        return isValid || EndsAtAuthority(judge) ? null : Statuses(judge);
    }

    /// <summary>Whether the own certificate has the name or address by which others reach this side.</summary>
    public bool IsFor(string host) => Matches(_context.TargetCertificate, host);

    /// <summary>For a server whose clients show no certificate.</summary>
    public SslServerAuthenticationOptions ForAnyClient() => new() { ServerCertificateContext = _context };

    /// <param name="host">The name or address by which the server is reached.</param>
    internal SslClientAuthenticationOptions ForClient(string host) => new()
    {
        TargetHost = host.Trim('[', ']'),
        ClientCertificateContext = _context,
        CertificateChainPolicy = Policy(ServerUsage),
        RemoteCertificateValidationCallback = (_, certificate, chain, errors) => Accepts(chain, errors) && IsMeant((X509Certificate2)certificate!, host, errors),
    };

    internal SslServerAuthenticationOptions ForServer() => new()
    {
        ServerCertificateContext = _context,
        ClientCertificateRequired = true,
        CertificateChainPolicy = Policy(ClientUsage),
        RemoteCertificateValidationCallback = (_, _, chain, errors) => Accepts(chain, errors),
    };

    private static bool Matches(X509Certificate2 certificate, string host) =>
        Uri.CheckHostName(host) != UriHostNameType.Unknown && certificate.MatchesHostname(host.Trim('[', ']'));

    private static string Statuses(X509Chain chain) => string.Join(", ", chain.ChainStatus.Select(status => $"{status.Status} ({status.StatusInformation.TrimEnd()})"));

    private X509Chain Judge(out bool isValid)
    {
        var judge = new X509Chain { ChainPolicy = Policy(ServerUsage) };
        judge.ChainPolicy.ApplicationPolicy.Add(new Oid(ClientUsage));
        judge.ChainPolicy.ExtraStore.AddRange(_chain);
        isValid = judge.Build(_context.TargetCertificate);
        return judge;
    }

    /// <exception cref="AuthenticationException">Instead of false, of which the runtime would say only that a callback has refused.</exception>
    private bool Accepts(X509Chain? chain, SslPolicyErrors errors)
    {
        if (chain is null || errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable))
            throw new AuthenticationException("the other side sent no certificate (RemoteCertificateNotAvailable)");
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors) && !EndsAtAuthority(chain))
        {
            throw new CertificateException($"the other side's certificate is not valid here: {Statuses(chain)}")
            {
                IsOutOfDate = chain.ChainStatus.Any(status => status.Status.HasFlag(X509ChainStatusFlags.NotTimeValid)),
            };
        }

        return true;
    }

    /// <summary>The runtime trusts only roots. A chain through an intermediate that is an authority is good if all that it lacks is a trusted root.</summary>
    private bool EndsAtAuthority(X509Chain chain) =>
        chain.ChainStatus.All(status => status.Status is X509ChainStatusFlags.PartialChain or X509ChainStatusFlags.UntrustedRoot)
        && chain.ChainElements.Skip(1).Any(element => _authorities.Any(authority => authority.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span)));

    /// <summary>No name server decides what <c>localhost</c> is, so a certificate for a loopback address is one for that name.</summary>
    /// <inheritdoc cref="Accepts" path="/exception"/>
    private bool IsMeant(X509Certificate2 certificate, string host, SslPolicyErrors errors)
    {
        string[] loopback = host.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? [$"{IPAddress.Loopback}", $"{IPAddress.IPv6Loopback}"] : [];
        var others = _options.ServerName.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Concat(loopback);
        if (!_options.ChecksHostName || !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch) || others.Any(name => Matches(certificate, name)))
            return true;
        throw new CertificateException(
            $"the other side's certificate is not for {host} (RemoteCertificateNameMismatch). "
            + "Behind a forwarded port or an alias, give a client the host's own name as Tls.ServerName or --server-name")
        {
            IsForOtherName = true,
        };
    }

    private X509ChainPolicy Policy(string usage)
    {
        // Online would ask the authority's server at each handshake.
        var policy = new X509ChainPolicy { RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };
        policy.ApplicationPolicy.Add(new Oid(usage));
        policy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        policy.CustomTrustStore.AddRange(_authorities);
        return policy;
    }
}

using Checkpoint.Actors.Configuration;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Configuration;

/// <summary>Typed view of <c>checkpoint.journal.etcd</c>.</summary>
/// <param name="Prefix">Of all keys.</param>
/// <param name="Tls">Null if no endpoint is https.</param>
public sealed record EtcdOptions(IReadOnlyList<Uri> Endpoints, string Prefix, TlsOptions? Tls)
{
    private const string EndpointsKey = "journal.etcd.endpoints";
    private const string CertificateKey = "journal.etcd.certificate";
    private const int EndpointsMax = 9;

    /// <returns>Null unless <paramref name="isUsed"/>.</returns>
    public static EtcdOptions? Read(OptionsReader reader, bool isUsed)
    {
        var (texts, prefix) = (reader.Texts(EndpointsKey, EndpointsMax), reader.Text("journal.etcd.prefix"));
        var own = (Certificate: reader.Text(CertificateKey), Key: reader.Text("journal.etcd.key"), Authority: reader.Text("journal.etcd.authority"));
        if (!isUsed && texts.Count > 0)
            reader.Fault(EndpointsKey, "is for journal.kind = etcd");
        if (!isUsed)
            return null;
        if (texts.Count == 0)
            reader.Fault(EndpointsKey, "must be set for journal.kind = etcd");
        if (prefix.Length is 0 or > 255)
            reader.Fault("journal.etcd.prefix", "must have 1 to 255 characters");
        List<Uri> endpoints = [.. texts.Select(text => EndpointOf(reader, text)).OfType<Uri>().Distinct()];
        return new(endpoints, prefix, endpoints.Exists(endpoint => endpoint.Scheme == Uri.UriSchemeHttps) ? TlsOf(reader, own) : null);
    }

    /// <summary>The text is not repeated where it may hold a password.</summary>
    private static Uri? EndpointOf(OptionsReader reader, string text)
    {
        if (text.Contains('@', StringComparison.Ordinal))
            reader.Fault(EndpointsKey, "must not name a user: etcd knows the host by its certificate");
        else if (!Uri.TryCreate(text, UriKind.Absolute, out var endpoint) || endpoint is not { Scheme: "https" or "http", PathAndQuery: "/" })
            reader.Fault(EndpointsKey, $"has {text}, which is not a URL like https://host:2379");
        else if (endpoint.Scheme == Uri.UriSchemeHttp && !endpoint.IsLoopback && !reader.Switch("insecure-network"))
            reader.Fault(EndpointsKey, $"has {text}, where anybody on the network could write views: use https, or set checkpoint.insecure-network = on");
        else
            return endpoint;
        return null;
    }

    private static TlsOptions TlsOf(OptionsReader reader, (string Certificate, string Key, string Authority) own)
    {
        var block = own.Certificate.Length > 0 ? "journal.etcd" : "tls";
        var tls = new TlsOptions
        {
            Certificate = PathOf($"{block}.certificate"),
            Key = PathOf($"{block}.key"),
            Password = block == "tls" ? reader.Text("tls.password") : "",
            Authority = PathOf(own.Authority.Length > 0 ? "journal.etcd.authority" : "tls.authority"),
        };
        if (own is { Certificate: "", Key: "", Authority: "" } && reader.Switch("tls.enabled"))
            return tls; // TlsRules validates these files.
        if (own is { Certificate: "", Key: not "" } || tls.Certificate.Length == 0)
            reader.Fault(CertificateKey, own.Key.Length > 0 ? "must be set with journal.etcd.key" : "or checkpoint.tls.certificate must be set for an https endpoint");
        else if (FaultOf(tls) is { } fault)
            reader.Fault(CertificateKey, $"= {tls.Certificate}, cannot be used: {fault}");
        else if (tls.Authority.Length == 0)
            reader.Fault("journal.etcd.authority", "or checkpoint.tls.authority must be set for an https endpoint");
        return tls;

        string PathOf(string key) => reader.Text(key) is { Length: > 0 } path && !reader.IsFaulty(key) ? PathRules.File(reader, key, path, Directory.GetCurrentDirectory()) : "";
    }

    private static string? FaultOf(TlsOptions tls)
    {
        try
        {
            TlsCredentials.Load(tls);
            return null;
        }
        catch (TlsException e)
        {
            return e.Message;
        }
    }
}

using System.Globalization;
using Checkpoint.Actors.Configuration;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Host.Configuration;

/// <summary>Typed view of <c>checkpoint.journal.kubernetes</c>, with what the pod's environment adds.</summary>
/// <param name="Account">The directory of the service account's files.</param>
public sealed record KubernetesOptions(Uri Server, string Namespace, string ConfigMap, string Account)
{
    private const string MapKey = "journal.kubernetes.config-map";
    private const string ServerKey = "journal.kubernetes.server";
    private const string AccountKey = "journal.kubernetes.account-directory";

    public string TokenFile => Path.Combine(Account, "token");

    public string AuthorityFile => Path.Combine(Account, "ca.crt");

    /// <returns>Null unless <paramref name="isUsed"/>.</returns>
    public static KubernetesOptions? Read(OptionsReader reader, bool isUsed)
    {
        var (map, server, account) = (reader.Text(MapKey), reader.Text(ServerKey), reader.Text(AccountKey));
        if (!isUsed)
            return null;
        if (!IsName(map))
            reader.Fault(MapKey, $"= {map}, must have 1 to 253 lower-case letters, digits, dashes and dots");
        return new(ServerOf(reader, server), NamespaceOf(reader, account), map, account);
    }

    private static bool IsName(string text) =>
        text.Length is > 0 and <= 253 && text[0] != '.' && text.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter is '-' or '.');

    private static Uri ServerOf(OptionsReader reader, string text)
    {
        if (text.Length == 0 && Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is { Length: > 0 } host)
            text = string.Create(
                CultureInfo.InvariantCulture, $"https://{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_PORT") ?? "443"}");
        if (Uri.TryCreate(text, UriKind.Absolute, out var server) && server is { Scheme: "https", PathAndQuery: "/", UserInfo: "" })
            return server;
        reader.Fault(ServerKey, text.Length == 0 ? "must be set outside a pod: there is no KUBERNETES_SERVICE_HOST" : "must be a URL like https://host:6443");
        return new("https://localhost");
    }

    private static string NamespaceOf(OptionsReader reader, string account)
    {
        try
        {
            File.OpenHandle(Path.Combine(account, "token")).Dispose();
            CredentialFile.Read(Path.Combine(account, "ca.crt"), "authority").Certificates(password: "");
            if (AsciiText.Of(File.ReadAllBytes(Path.Combine(account, "namespace"))).Trim() is var name && IsName(name))
                return name;
            reader.Fault(AccountKey, $"= {account}, has no name in its file namespace");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or TlsException)
        {
            reader.Fault(AccountKey, $"= {account}, needs the files token, ca.crt and namespace, which a pod gets with automountServiceAccountToken: {e.Message}");
        }

        return "";
    }
}

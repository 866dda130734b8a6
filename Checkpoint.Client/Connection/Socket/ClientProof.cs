using Checkpoint.Transport.Links;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Client.Connection;

/// <summary>By what a program shows hosts on other machines that it may talk to them.</summary>
/// <param name="SecretFile">The file of the hosts' <c>checkpoint.secret-file</c>; empty: they ask for none.</param>
/// <param name="Certificate">
/// A PEM file, for hosts with mutual TLS; empty: plain. What <c>checkpoint certs init</c> has made with it is found beside it: its key, and <c>authority.pem</c>.
/// Without a key file, the key stands in the file itself.
/// </param>
/// <param name="ServerName">See <see cref="TlsOptions.ServerName"/>.</param>
internal sealed record ClientProof(string SecretFile, string Certificate, string ServerName = "")
{
    private const string KeyEnding = ".key";
    private const string Authority = "authority.pem";

    /// <summary>From a connection string; <see cref="Certificate"/> wins over it.</summary>
    private TlsOptions? GivenTls { get; init; }

    /// <summary>Null: plain.</summary>
    public TlsOptions? Tls => Certificate.Length == 0 ? GivenTls : new TlsOptions
    {
        Certificate = Certificate,
        ServerName = ServerName,
        Key = IfThere(Path.ChangeExtension(Certificate, KeyEnding)),
        Authority = Path.Combine(Path.GetDirectoryName(Certificate) ?? "", Authority),
    };

    public bool UsesTls => Tls is not null;

    /// <summary>Those with which it proves who it is, for messages.</summary>
    public string Files => string.Join(" and ", new[] { Tls?.Certificate, SecretFile }.Where(file => !string.IsNullOrEmpty(file)));

    /// <summary>The key that opens the content on the live page, in hexadecimal.</summary>
    public static string PageKeyOf(string secretFile) => Convert.ToHexStringLower(Transport.Secrets.SecretFile.Read(secretFile).PageKey());

    /// <summary>What the options of a connection string have.</summary>
    public static ClientProof Of(CheckpointClientOptions options) => new(options.SecretFile, "") { GivenTls = options.Tls };

    /// <summary>For a client that joins the hosts' cluster.</summary>
    public CheckpointClientOptions AddTo(CheckpointClientOptions options) => options with { SecretFile = SecretFile, Tls = Tls };

    /// <summary>As keys of the <c>checkpoint</c> block. An empty value is the default.</summary>
    public (string Key, string Value)[] SettingsOf(string role) => Tls is not { } tls ? [("secret-file", SecretFile), ($"{role}.server-name", ServerName)] :
    [
        ("secret-file", SecretFile), ($"{role}.server-name", tls.ServerName), ("tls.enabled", "on"), ("tls.certificate", tls.Certificate), ("tls.key", tls.Key),
        ("tls.password", tls.Password), ("tls.authority", tls.Authority), ("tls.check-host-name", tls.ChecksHostName ? "" : "off"),
    ];

    /// <exception cref="ArgumentException">A file cannot be used; the message says which and why.</exception>
    public ClientSockets Sockets()
    {
        try
        {
            return new ClientSockets(Tls, SecretFile);
        }
        catch (Exception e) when (e is TlsException or IOException or FormatException or UnauthorizedAccessException)
        {
            throw new ArgumentException(e.Message, e);
        }
    }

    private static string IfThere(string path) => File.Exists(path) ? path : "";
}

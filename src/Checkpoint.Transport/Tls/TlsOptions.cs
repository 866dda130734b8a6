namespace Checkpoint.Transport.Tls;

/// <summary>Mutual TLS: each side shows a certificate and judges the other's.</summary>
public sealed record TlsOptions
{
    /// <summary>A file with the own certificate and those between it and the authority, in any order: PEM, DER, PKCS#7 or PKCS#12.</summary>
    public required string Certificate { get; init => field = value ?? ""; }

    /// <summary>File of the private key, PEM or DER; empty: it stands in <see cref="Certificate"/>.</summary>
    public string Key { get; init => field = value ?? ""; } = "";

    /// <summary>Of the PKCS#12 file or the key; empty: none.</summary>
    public string Password { get; init => field = value ?? ""; } = "";

    /// <summary>File of the authorities that are trusted, roots or intermediates, and no others. It is required.</summary>
    public string Authority { get; init => field = value ?? ""; } = "";

    /// <summary>The certificate of who is connected to must be issued for the name or address that it was reached by.</summary>
    public bool ChecksHostName { get; init; } = true;

    /// <summary>
    /// For a host that is reached through a forwarded port or by an alias: the name in its certificate, which is accepted beside the one that was connected to.
    /// Several names have commas between them.
    /// </summary>
    public string ServerName { get; init => field = value ?? ""; } = "";

    /// <summary>Without the password.</summary>
    public override string ToString() =>
        $"TlsOptions {{ Certificate = {Certificate}, Key = {Key}, Authority = {Authority}, ChecksHostName = {ChecksHostName}, ServerName = {ServerName} }}";
}

using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Checkpoint.Transport.Tls;

/// <summary>
/// The content of a file with certificates or a key: PEM, DER, PKCS#7 or PKCS#12, whatever its name. All members throw
/// <see cref="TlsException"/>.
/// </summary>
/// <param name="Setting">See <see cref="TlsException.Setting"/>.</param>
internal sealed partial record CredentialFile(string Path, string Setting, byte[] Content)
{
    private const int BytesMax = 4 << 20;
    private const string Begin = "-----BEGIN ";
    private const string Encrypted = "ENCRYPTED PRIVATE KEY";

    private static readonly string[] PlainKeys = ["PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY"];

    private string Text => AsciiText.Of(Content);

    private bool IsPem => Text.Contains(Begin, StringComparison.Ordinal);

    public static CredentialFile Read(string path, string setting)
    {
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var content = new byte[file.CanSeek ? Math.Min(file.Length, BytesMax + 1) : BytesMax + 1];
            var count = file.ReadAtLeast(content, content.Length, throwOnEndOfStream: false);
            return count <= BytesMax ? new(path, setting, content[..count]) : throw new IOException($"it has more than {BytesMax >> 20} MiB");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // PEM text in the place of a path may be a private key.
            throw path.Contains(Begin, StringComparison.Ordinal)
                ? new TlsException($"the {setting} is given as PEM text, and must be the path of a file") { Setting = setting }
                : new TlsException($"{path} cannot be read: {e.Message.ReplaceLineEndings(" ")}", e) { Setting = setting };
        }
    }

    /// <summary>At least one, in the file's order. Those of a PKCS#12 file come with their keys.</summary>
    public X509Certificate2Collection Certificates(string password)
    {
        try
        {
            X509Certificate2Collection found = IsPem ? [.. Blocks().SelectMany(CertificatesOf)] : OfDer(password);
            return found.Count > 0 ? found : throw Fault($"has no certificate{Instead()}");
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException)
        {
            throw Fault($"has a damaged certificate: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>Reads an RSA or ECDSA key. An unneeded password is ignored.</summary>
    public AsymmetricAlgorithm Key(string password)
    {
        var (labels, der) = IsPem ? KeyBlock() : (Shape() == Asn1Tag.Sequence && !IsCertificate() ? [Encrypted] : PlainKeys, Content);
        if (labels is [Encrypted] && password.Length == 0)
            throw new TlsException($"{Path} has an encrypted key, and no password is set") { Setting = "password" };
        var key = labels.SelectMany(label => new AsymmetricAlgorithm[] { RSA.Create(), ECDsa.Create() }.Where(kind => Imports(kind, label, der, password))).FirstOrDefault();
        return key ?? throw (labels is [Encrypted]
            ? new TlsException($"the password does not open the key in {Path}, or that key is neither RSA nor ECDSA") { Setting = "password" }
            : Fault("has no private key that can be used: it must be RSA or ECDSA, as PEM or DER"));
    }

    private static bool Imports(AsymmetricAlgorithm key, string label, byte[] der, string password)
    {
        try
        {
            if (label == Encrypted)
                key.ImportEncryptedPkcs8PrivateKey(password, der, out _);
            else
                key.ImportFromPem(PemEncoding.Write(label, der));
            return true;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            key.Dispose();
            return false;
        }
    }

    /// <summary>The certificates of a PKCS#7 bundle, which are its field [0].</summary>
    private static IEnumerable<X509Certificate2> Bundle(byte[] der)
    {
        var first = new Asn1Tag(TagClass.ContextSpecific, 0, isConstructed: true);
        var outer = new AsnReader(der, AsnEncodingRules.BER).ReadSequence();
        outer.ReadObjectIdentifier();
        var signed = outer.ReadSequence(first).ReadSequence();
        while (signed.PeekTag() != first)
            signed.ReadEncodedValue();
        for (var certificates = signed.ReadSetOf(skipSortOrderValidation: true, first); certificates.HasData;)
            yield return X509CertificateLoader.LoadCertificate(certificates.ReadEncodedValue().Span);
    }

    [GeneratedRegex("-----BEGIN ([A-Z0-9 ]+)-----((?:[^-]|-(?!----))*)-----END \\1-----")]
    private static partial Regex Block();

    private TlsException Fault(string what) => new($"{Path} {what}") { Setting = Setting };

    private string Instead() => Content.Length == 0 ? ": it is empty"
        : IsPem ? $", but {string.Join(" and ", Blocks().Select(block => block.Label).Distinct())}"
        : ": it is none of PEM, DER, PKCS#7 and PKCS#12";

    private List<(string Label, string Body)> Blocks()
    {
        var blocks = Block().Matches(Text).Select(block => (block.Groups[1].Value, block.Groups[2].Value)).ToList();
        return blocks.Count == Text.AsSpan().Count(Begin) ? blocks : throw Fault("is cut off or damaged: a BEGIN line has no END line");
    }

    private byte[] Decoded((string Label, string Body) block)
    {
        var der = new byte[block.Body.Length];
        return Convert.TryFromBase64String(block.Body, der, out var count) ? der[..count] : throw Fault($"has a {block.Label} that is not Base64");
    }

    private IEnumerable<X509Certificate2> CertificatesOf((string Label, string Body) block) => block.Label switch
    {
        "CERTIFICATE" or "X509 CERTIFICATE" => [X509CertificateLoader.LoadCertificate(Decoded(block))],
        "PKCS7" => Bundle(Decoded(block)),
        "TRUSTED CERTIFICATE" => throw Fault("has OpenSSL's trust settings, which are not read: remove them with 'openssl x509 -in FILE -out NEW'"),
        _ => [],
    };

    /// <summary>The tag of the first field of the outer sequence; null when the content is not ASN.1.</summary>
    private Asn1Tag? Shape(int field = 0)
    {
        if (!AsnDecoder.TryReadEncodedValue(Content, AsnEncodingRules.BER, out var outer, out var offset, out var length, out _) || outer != Asn1Tag.Sequence)
            return null;
        for (var rest = Content.AsSpan(offset, length); AsnDecoder.TryReadEncodedValue(rest, AsnEncodingRules.BER, out var tag, out _, out _, out var used); rest = rest[used..])
        {
            if (field-- == 0)
                return tag;
        }

        return null;
    }

    private bool IsCertificate() => Shape(2) == Asn1Tag.PrimitiveBitString;

    private X509Certificate2Collection OfDer(string password)
    {
        if (IsCertificate())
            return [.. Concatenated()];
        if (Shape() == Asn1Tag.ObjectIdentifier)
            return [.. Bundle(Content)];
        if (Shape() != Asn1Tag.Integer || Shape(1) != Asn1Tag.Sequence || Shape(2) == Asn1Tag.PrimitiveOctetString)
            return [];
        try
        {
            return X509CertificateLoader.LoadPkcs12Collection(Content, password);
        }
        catch (CryptographicException e)
        {
            var why = password.Length == 0 ? "and no password is set" : "and the password does not open it";
            throw new TlsException($"{Path} is a PKCS#12 file, {why}: {e.Message.ReplaceLineEndings(" ")}", e) { Setting = Setting == "authority" ? Setting : "password" };
        }
    }

    private IEnumerable<X509Certificate2> Concatenated()
    {
        for (var all = new AsnReader(Content.AsMemory(), AsnEncodingRules.BER); all.HasData;)
            yield return X509CertificateLoader.LoadCertificate(all.ReadEncodedValue().Span);
    }

    private (string[] Labels, byte[] Der) KeyBlock()
    {
        var keys = Blocks().FindAll(block => block.Label.EndsWith("PRIVATE KEY", StringComparison.Ordinal));
        return keys switch
        {
            [] => throw (Setting == "key" ? Fault($"has no private key{Instead()}") : Fault("has no private key, and no file is set as the key")),
            [var key] when key.Body.Contains("ENCRYPTED", StringComparison.Ordinal) && key.Body.Contains(':', StringComparison.Ordinal) =>
                throw Fault("has a key in OpenSSL's old encrypted form: convert it with 'openssl pkcs8 -topk8 -in FILE -out NEW'"),
            [var key] => ([key.Label], Decoded(key)),
            _ => throw Fault($"has {keys.Count} private keys, and must have one"),
        };
    }
}

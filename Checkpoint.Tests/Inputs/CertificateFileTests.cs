using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Checkpoint.Tests.Transport;
using Checkpoint.Transport;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Tests.Inputs;

public sealed class CertificateFileTests : IDisposable
{
    private static readonly PbeParameters Cipher = new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 10);

    private readonly Scratch _files = new();
    private readonly Issued _root = Issued.Root();
    private readonly Issued _middle;
    private readonly Issued _own;

    public CertificateFileTests() => _own = (_middle = _root.Intermediate("middle")).For();

    public void Dispose() => _files.Dispose();

    [Theory(DisplayName = "Line ends, encodings and spacing change nothing in a certificate, a key, an authority or a secret")]
    [MemberData(nameof(Editors.All), MemberType = typeof(Editors))]
    public void Editor(string way)
    {
        var secret = _files.Write("secret", Editors.Save(way, new string('a', 64) + "\n"));
        File.SetUnixFileMode(secret, UnixFileMode.UserRead);

        AssertGood(Load(Editors.Save(way, _own.Pem + _middle.Pem), Editors.Save(way, _own.KeyPem), Editors.Save(way, _root.Pem)));
        Assert.Equal(new SharedSecret([.. Enumerable.Repeat<byte>(0xAA, 32)]).Prove([]), SecretFile.Read(secret).Prove([]));
    }

    [Fact(DisplayName = "A chain is read in any order, also from files that were joined without a line end")]
    public void Order()
    {
        AssertGood(Load(Bytes(_root.Pem + _middle.Pem + _own.Pem), Bytes(_own.KeyPem)));
        AssertGood(Load(Bytes(_own.Pem.TrimEnd() + _middle.Pem), Bytes(_own.KeyPem)));
    }

    [Fact(DisplayName = "DER and PKCS#7 are read")]
    public void Der()
    {
        byte[] chain = [.. _own.Certificate.RawData, .. _middle.Certificate.RawData];

        AssertGood(Load(chain, _own.Key.ExportPkcs8PrivateKey(), _root.Certificate.RawData));
        AssertGood(Load(chain, _own.Key.ExportEncryptedPkcs8PrivateKey("pw", Cipher), password: "pw"));
        AssertGood(Load(new X509Certificate2Collection { _middle.Certificate, _own.Certificate }.Export(X509ContentType.Pkcs7)!, _own.Key.ExportECPrivateKey()));
    }

    [Fact(DisplayName = "A password that the key does not need is no fault")]
    public void Spare_password() => AssertGood(Load(Bytes(_own.Pem + _middle.Pem), Bytes(_own.KeyPem), password: "pw"));

    [Fact(DisplayName = "A fault names the file that has it, and its cause")]
    public void Faults()
    {
        var (own, locked) = (Bytes(_own.Pem), Bytes(_own.Key.ExportEncryptedPkcs8PrivateKeyPem("pw", Cipher)));
        var bundle = _own.Certificate.CopyWithPrivateKey(_own.Key).Export(X509ContentType.Pkcs12, "pw");

        AssertFault("/key has an encrypted key, and no password is set", () => Load(own, locked));
        AssertFault("the password does not open the key in", () => Load(own, locked, password: "other"));
        AssertFault("/own is a PKCS#12 file, and no password is set", () => Load(bundle, locked));
        AssertFault("/key is not that of any certificate in", () => Load(own, Bytes(_middle.KeyPem)));
        AssertFault("/own has no certificate, but PRIVATE KEY", () => Load(Bytes(_own.KeyPem), own));
        AssertFault("/key has no private key, but CERTIFICATE", () => Load(own, own));
        AssertFault("/own is cut off", () => Load(Bytes(_own.Pem + _middle.Pem[..200]), Bytes(_own.KeyPem)));
        AssertFault("/authority has no certificate: it is empty", () => Load(own, Bytes(_own.KeyPem), []));
    }

    [Fact(DisplayName = "An intermediate alone is an authority. It admits neither a sibling's certificates nor those of one that only has its name")]
    public async Task Intermediate()
    {
        var (sibling, namesake) = (_root.Intermediate("sibling"), Issued.Root("middle"));
        var authority = _files.Write("authority", _middle.Pem);
        var everybody = _files.Write("everybody", _root.Pem + _middle.Pem);
        await using var host = SystemOf(_own, "", authority);
        (Issued Own, string Chain, string Authority, ProbeOutcome Outcome)[] peers =
        [
            (_middle.For(), "", authority, ProbeOutcome.Admitted),
            (_middle.For(), _middle.Pem + _root.Pem, everybody, ProbeOutcome.Admitted),
            (sibling.For(), sibling.Pem + _root.Pem + _middle.Pem, everybody, ProbeOutcome.Refused),
            (_root.For(), _middle.Pem, everybody, ProbeOutcome.Refused),
            (namesake.For(), "", everybody, ProbeOutcome.Refused),
            (namesake.For(), namesake.Pem, everybody, ProbeOutcome.Refused),
            (_middle.For().For(), "", everybody, ProbeOutcome.Refused),
            (_middle.For(life: TimeSpan.FromMinutes(-1)), "", everybody, ProbeOutcome.Refused),
        ];

        foreach (var (own, chain, trusted, outcome) in peers)
        {
            await using var peer = SystemOf(own, chain, trusted);
            Assert.Equal(outcome, (await ProbeAsync(peer, host)).Outcome);
            Assert.Equal(outcome, (await ProbeAsync(host, peer)).Outcome);
        }
    }

    [Fact(DisplayName = "Renewed files are used without a signal, also when a link is swapped; half of a renewal changes nothing")]
    public async Task Renewal()
    {
        var (authority, link) = (_files.Write("authority", _root.Pem), _files.PathOf("current"));
        var (expired, fresh) = (_root.For(life: TimeSpan.FromMinutes(-1)), _root.For());
        File.CreateSymbolicLink(link, _files.Write("old", expired.Pem + expired.KeyPem));
        await using var host = SystemOf(_root.For(), "", authority);
        await using var peer = RemoteSystem.OfOwn(RemoteSystem.Tls(link, authority));
        Assert.Equal(ProbeOutcome.Refused, (await ProbeAsync(peer, host)).Outcome);

        File.Delete(link);
        File.CreateSymbolicLink(link, _files.Write("new", fresh.Pem + fresh.KeyPem));
        Assert.Equal(ProbeOutcome.Admitted, (await ProbeAsync(peer, host)).Outcome);

        _files.Write("new", _root.For().Pem + fresh.KeyPem);
        Assert.Equal(ProbeOutcome.Admitted, (await ProbeAsync(host, peer)).Outcome);
        await peer.WarningAsync("still use the certificates from before");
    }

    private static byte[] Bytes(string text) => System.Text.Encoding.ASCII.GetBytes(text);

    private static Task<ConnectionProbe> ProbeAsync(RemoteSystem from, RemoteSystem to) =>
        from.Transport.ProbeAsync(to.Address.Host!, to.Address.Port!.Value, RemoteSystem.Patience, CancellationToken.None);

    private static void AssertFault(string cause, Func<TlsCredentials> load) => Assert.Contains(cause, Assert.Throws<TlsException>(load).Message, StringComparison.Ordinal);

    private void AssertGood(TlsCredentials credentials) =>
        Assert.Equal((null, true, new DateTimeOffset(_own.Certificate.NotAfter)), (credentials.Untrusted(), credentials.IsFor("127.0.0.1"), credentials.Expires));

    private RemoteSystem SystemOf(Issued own, string chain, string authority) =>
        RemoteSystem.OfOwn(RemoteSystem.Tls(_files.Write(own.Certificate.Thumbprint, own.Pem + chain + own.KeyPem), authority));

    private TlsCredentials Load(byte[] own, byte[] key, byte[]? authority = null, string password = "") => TlsCredentials.Load(new TlsOptions
    {
        Certificate = _files.Write("own", own),
        Key = _files.Write("key", key),
        Authority = _files.Write("authority", authority ?? Bytes(_root.Pem)),
        Password = password,
    });
}

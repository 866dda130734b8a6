using System.Net;
using System.Security.Cryptography;
using System.Text;
using Checkpoint.Host.Http;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Host.Http;

public sealed class ContentGuardTests : IDisposable
{
    private const string Own = "127.0.0.1:4713";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public static string ProofOf(string secretFile, string text) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Convert.FromHexString(File.ReadAllText(secretFile).Trim()), Encoding.ASCII.GetBytes(text)));

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory(DisplayName = "Names and bytes need the loopback address, the host's own name, no foreign origin, and a proof for this port and this run")]
    [InlineData(null, Own, $"Host: {Own}", $"P {Own} 7")]
    [InlineData(null, Own, $"host: {Own}\r\norigin: http://{Own}", $"P {Own} 7")]
    [InlineData(403, Own, "Host: localhost:4713", "P localhost:4713 7")]
    [InlineData(401, Own, $"Host: {Own}", $"P {Own} 6")]
    [InlineData(401, Own, $"Host: {Own}", "P 127.0.0.1:4714 7")]
    [InlineData(403, Own, "Host: 127.0.0.1:4714", "P 127.0.0.1:4714 7")]
    [InlineData(403, Own, "Host: other.example:4713", "P other.example:4713 7")]
    [InlineData(403, Own, $"Host: {Own}\r\nHost: other.example", $"P {Own} 7")]
    [InlineData(403, Own, "Accept: */*", "P  7")]
    [InlineData(403, Own, $"Host: {Own}\r\nOrigin: http://other.example", $"P {Own} 7")]
    [InlineData(403, Own, $"Host: {Own}\r\nOrigin: null", $"P {Own} 7")]
    [InlineData(403, "10.0.0.1:4713", "Host: 10.0.0.1:4713", "P 10.0.0.1:4713 7")]
    public void Refusals(int? code, string at, string headers, string proved)
    {
        var file = Path.Combine(_folder.FullName, "secret");
        Assert.Equal(401, Ask(Own, $"Host: {Own}", "no-digits")); // That makes the file.

        Assert.Equal(code, Ask(at, headers, ProofOf(file, proved)));

        int? Ask(string address, string lines, string proof) => new ContentGuard(file).Refusal(
            HttpRequest.Parse(Encoding.ASCII.GetBytes($"GET /content/checkpoints?proof={proof} HTTP/1.1\r\n{lines}"))! with { At = IPEndPoint.Parse(address) }, isOfCluster: false, uid: 7)?.Code;
    }

    [Theory(DisplayName = "A host's page is where other machines find it, or nowhere")]
    [InlineData("ckpt-a.example:4711", "0.0.0.0:4713", "http://ckpt-a.example:4713")]
    [InlineData("ckpt-a.example:4711", "[::]:80", "http://ckpt-a.example")]
    [InlineData("ckpt-a.example:4711", "10.0.0.1:4713", "http://10.0.0.1:4713")]
    [InlineData("ckpt-a.example:4711", Own, null)]
    [InlineData("127.0.0.1:4711", Own, $"http://{Own}")]
    [InlineData("127.0.0.1:4711", null, null)]
    public void Origins(string remoting, string? endpoint, string? origin) => Assert.Equal(
        origin, PageOrigins.Of(new HostHello(true, new HostId(remoting, 1), "a", Guid.Empty, [])
        {
            HttpEndpoint = endpoint is null ? null : IPEndPoint.Parse(endpoint),
        }));
}

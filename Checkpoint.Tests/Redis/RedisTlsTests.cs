using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Inputs;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

public sealed class RedisTlsTests
{
    private const byte AlertRecord = 21;

    [Theory(DisplayName = "A TLS connection that the server ends has close_notify as its last record")]
    [InlineData("QUIT\r\n", 1)]
    [InlineData("*1\r\n:1\r\n", 1)]
    [InlineData("", 0)]
    public async Task Close_notify(string request, int replies)
    {
        using var files = new Scratch();
        await CliRun.OfAsync("certs", "init", files.PathOf("tls"), "--host", "localhost");
        using var cluster = new FakeRedisCluster(
            1,
            $"checkpoint.redis.certificate=\"{files.PathOf("tls/localhost.pem")}\"",
            $"checkpoint.redis.key=\"{files.PathOf("tls/localhost.key")}\"");
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(files.PathOf("tls/authority.pem"));
        using var port = new ForwardedPort($"127.0.0.1:{cluster.Ports[0]}");
        var stream = new SslStream(await RespClient.OpenAsync(int.Parse(port.Address.Split(':')[1])));

        // In TLS 1.2 the type of a record is not encrypted.
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            CertificateChainPolicy = trust,
            EnabledSslProtocols = SslProtocols.Tls12,
        });
        using var client = new RespClient(stream);
        await client.SayAsync($"AUTH {RedisCluster.Password}");
        var before = port.Seen.Length;

        if (request.Length > 0)
        {
            await client.SendAsync(request);
        }
        else
        {
            cluster.Hosts[0].HasLease = false;
            await cluster.AdvanceAsync(TimeSpan.FromSeconds(3.2));
        }

        await client.ReadAsync(replies);
        await client.ExpectEndAsync();
        Assert.Equal(AlertRecord, RecordTypesOf(port.Seen[before..]).LastOrDefault());
    }

    private static IEnumerable<byte> RecordTypesOf(byte[] records)
    {
        for (var at = 0; at < records.Length; at += 5 + (records[at + 3] << 8) + records[at + 4])
            yield return records[at];
    }
}

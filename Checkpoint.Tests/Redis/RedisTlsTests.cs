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
        using var cluster = await StartAsync(files);
        using var port = new ForwardedPort($"127.0.0.1:{cluster.Ports[0]}");
        var stream = await SecureAsync(files, int.Parse(port.Address.Split(':')[1]));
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

    [Fact(DisplayName = "A blocked client that ends TLS and leaves TCP open stops waiting, and what one sends while it waits is kept")]
    public async Task Blocked()
    {
        using var files = new Scratch();
        using var cluster = await StartAsync(files);
        var stream = await SecureAsync(files, cluster.Ports[0]);
        using var worker = new RespClient(stream);
        using var producer = new RespClient(await SecureAsync(files, cluster.Ports[0]));
        await worker.SendAsync($"AUTH {RedisCluster.Password}\r\nBLPOP jobs 0\r\n");
        await worker.ReadAsync();
        await worker.SendAsync("INCR n\r\nBLPOP jobs 0\r\n");
        await producer.SayAsync($"AUTH {RedisCluster.Password}; RPUSH jobs first");
        Assert.Equal("*[$jobs, $first]; :1", await worker.ReadAsync(2));

        await stream.ShutdownAsync();

        await worker.ExpectEndAsync();
    }

    private static async Task<FakeRedisCluster> StartAsync(Scratch files)
    {
        await CliRun.OfAsync("certs", "init", files.PathOf("tls"), "--host", "localhost");
        return new(1, $"checkpoint.redis.certificate=\"{files.PathOf("tls/localhost.pem")}\"", $"checkpoint.redis.key=\"{files.PathOf("tls/localhost.key")}\"");
    }

    private static async Task<SslStream> SecureAsync(Scratch files, int port)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile(files.PathOf("tls/authority.pem"));
        var stream = new SslStream(await RespClient.OpenAsync(port));

        // In TLS 1.2 the type of a record is not encrypted.
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            CertificateChainPolicy = trust,
            EnabledSslProtocols = SslProtocols.Tls12,
        });
        return stream;
    }

    private static IEnumerable<byte> RecordTypesOf(byte[] records)
    {
        for (var at = 0; at < records.Length; at += 5 + (records[at + 3] << 8) + records[at + 4])
            yield return records[at];
    }
}

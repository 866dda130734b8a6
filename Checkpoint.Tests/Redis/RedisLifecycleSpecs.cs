using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

[Trait("Category", "Long")]
public sealed class RedisLifecycleSpecs
{
    [Fact(DisplayName = "Types, expiration and fencing numbers survive a restore after kill -9, and both kinds of export with an import")]
    public async Task Restore_and_import()
    {
        const string Facts = "TYPE h; HGETALL h; TYPE lock; EXPIRE lock 9 NX; CHECKPOINT.FENCE h; CHECKPOINT.FENCE lock; "
            + "HGETALL paged; SMEMBERS set; ZRANGE sorted 0 -1 WITHSCORES; LRANGE list 0 -1; XRANGE stream - +";
        await using var cluster = new RedisCluster(1);
        cluster.Hosts.Settings.Add("checkpoint.store.level=fsync");
        var (live, stored) = (Path.Combine(cluster.Hosts.Directory, "live"), Path.Combine(cluster.Hosts.Directory, "stored"));
        var host = await cluster.StartAsync(0);
        await SayAsync($"HSET h f {new string('v', 40_000)}; SET lock a EX 3600");
        foreach (var numbers in Enumerable.Range(0, 4000).Chunk(100).Select(chunk => string.Join(' ', chunk)))
            await SayAsync($"HSET paged {numbers}; SADD set {numbers}; ZADD sorted {numbers}; LPUSH list {numbers}; XADD stream * {numbers}; PUBLISH news 1");
        var (facts, highest) = (await SayAsync(Facts), await NewNumberAsync());
        await cluster.RunAsync("export", live);

        host.Kill();
        await host.ExitCodeAsync();
        var program = HostUnderTest.Program(Path.Combine(cluster.Hosts.Directory, "checkpointd"));
        await cluster.RunAsync(
            "export", stored, "--store", Path.Combine(cluster.Hosts.DataDirectory(0), "store"), "--host-program", program);
        Assert.All([live, stored], file => Assert.Equal("CKPTEXPT\u0004\0"u8.ToArray(), File.ReadAllBytes(file)[..10]));
        await cluster.StartAsync(0);

        foreach (var file in new[] { null, live, stored })
        {
            if (file is not null)
            {
                await cluster.RunAsync("unlink", "zero");
                await cluster.RunAsync("import", file);
            }

            Assert.Equal(facts, await SayAsync(Facts));
            Assert.True(highest < (highest = await NewNumberAsync()));
        }

        async Task<string> SayAsync(string commands)
        {
            using var client = await cluster.ConnectAsync();
            return await client.SayAsync(commands);
        }

        async Task<long> NewNumberAsync() => long.Parse((await SayAsync("SET n 1; CHECKPOINT.FENCE n; DEL n")).Split(':', ';')[2]);
    }

    [Fact(DisplayName = "With a certificate clients use TLS; one that does not log in is dropped, and the metrics count it")]
    public async Task Tls()
    {
        await using var cluster = new RedisCluster(1);
        var (tls, http) = (Path.Combine(cluster.Hosts.Directory, "tls"), HostCluster.FreePorts(1)[0]);
        await CliRun.OfAsync("certs", "init", tls, "--host", "localhost");
        await cluster.StartAsync(
            0,
            $"checkpoint.redis.certificate={tls}/localhost.pem",
            $"checkpoint.redis.key={tls}/localhost.key",
            "checkpoint.redis.timeout=10s",
            $"checkpoint.http.endpoint={http}");
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile($"{tls}/authority.pem");
        var stream = new SslStream(await RespClient.OpenAsync(cluster.Ports[0]));
        await stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "localhost", CertificateChainPolicy = trust });
        using RespClient client = new(stream), silent = await RespClient.ConnectAsync(cluster.Ports[0]);

        Assert.Equal("+OK; :1", await client.SayAsync($"AUTH {RedisCluster.Password}; INCR n"));
        await silent.ExpectEndAsync();
        Assert.Equal(":2", await client.SayAsync("INCR n"));

        using var web = new HttpClient();
        Assert.Matches(
            "\ncheckpoint_redis_commands_total 3\n(?s:.*)\ncheckpoint_redis_dropped_connections_total [1-9]",
            await web.GetStringAsync($"http://127.0.0.1:{http}/metrics"));
    }
}

using System.Diagnostics;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Redis;

/// <summary>What an operator does with real hosts that serve Redis clients.</summary>
[Trait("Category", "Long")]
public sealed class RedisOperatorSpecs
{
    private const string Exporter = "prometheus-redis-exporter";

    [Fact(DisplayName = "import --replace is refused while a Redis client is connected to any host, and works once it has gone")]
    public async Task Restore()
    {
        await using var cluster = new RedisCluster(2);
        await cluster.StartAsync(0);
        await cluster.StartAsync(1);
        var backup = Path.Combine(cluster.Hosts.Directory, "backup");
        using (var gone = await cluster.ConnectAsync(0))
            await gone.SayAsync("HSET h f saved");
        await cluster.RunAsync("export", backup);
        using (var connected = await cluster.ConnectAsync(1))
        {
            await connected.SayAsync("HSET h f later");
            var refused = await CliRun.OfAsync("import", backup, "--replace", "--socket", cluster.Hosts.SocketPath(0), "--timeout", "60s");
            Assert.Contains("programs have these open", refused.Error);
        }

        await cluster.RunAsync("import", backup, "--replace");

        using var client = await cluster.ConnectAsync(1);
        Assert.Equal("$saved", await client.SayAsync("HGET h f"));
    }

    [NeedsFact("redis-cli", Exporter, DisplayName = "status, the metrics, redis-cli --stat and Debian's exporter show a user's keys and clients")]
    public async Task Monitoring()
    {
        await using var cluster = new RedisCluster(1);
        var ports = HostCluster.FreePorts(2);
        await cluster.StartAsync(0, $"checkpoint.http.endpoint={ports[0]}");
        using var client = await cluster.ConnectAsync();
        await client.SayAsync("SET a 1; SET b 2 EX 999; SET c 3");
        await cluster.RunAsync("users", "limit", cluster.Users, "zero", "64MiB", "--cache");
        await Eventually.TrueAsync("the limit", async () => (await client.SayAsync("INFO memory")).Contains("allkeys-lrm"));
        using var web = new HttpClient();

        Assert.Matches(
            @"\ndefault +1 +0 B +\d+ +\d+[mu]?s +\d+[mu]?s\n\n.*\nzero +3 +\d+ B +64 MiB +evicts +default \(0\)\n", await cluster.RunAsync("status"));
        var metrics = await web.GetStringAsync($"http://127.0.0.1:{ports[0]}/metrics");
        Assert.Contains("checkpoint_redis_user_connections{user=\"default\"} 1\n", metrics);
        Assert.Contains("checkpoint_redis_database_keys{user=\"default\",db=\"0\"} 3\n", metrics);
        Assert.Matches("checkpoint_redis_command_seconds_count{user=\"default\"} [1-9]", metrics);

        await client.SayAsync("GEOADD k");
        Assert.Matches(@"\n  geoadd of default: 1, the last at \S+Z\n    ERR unknown command\n", await cluster.RunAsync("status"));
        Assert.Matches(@"""refusals"": ?\[\s*{\s*""command"": ?""geoadd"",\s*""count"": ?1,", await cluster.RunAsync("status", "--json"));
        Assert.Contains(
            "checkpoint_redis_refusals_total{user=\"default\",command=\"geoadd\"} 1\n", await web.GetStringAsync($"http://127.0.0.1:{ports[0]}/metrics"));

        // redis-cli prints for ever, so it is ended after its first line of figures.
        var script = $"exec 3< <(exec stdbuf -oL redis-cli -p {cluster.Ports[0]} -a {RedisCluster.Password} --stat); head -n 3 <&3; kill $!";
        var stat = await NativeRun.OfAsync("bash", ["-c", script], socket: "", HostUnderTest.Patience);
        Assert.Matches(@"\n3 +\d+B +2 +0 +\d+ \(\+0\) +2 *\n", stat.Out);

        var exporter = Process.Start(new ProcessStartInfo(
            Exporter,
            ["-redis.addr", $"redis://127.0.0.1:{cluster.Ports[0]}", "-redis.password", RedisCluster.Password, "-web.listen-address", $"127.0.0.1:{ports[1]}"])
        {
            RedirectStandardError = true,
            KillOnParentExit = true,
        })!;
        try
        {
            await Eventually.TrueAsync("the exporter", async () =>
            {
                var probe = await NativeRun.OfAsync("curl", ["-sf", $"http://127.0.0.1:{ports[1]}/metrics"], socket: "", HostUnderTest.Patience);
                metrics = probe.Out;
                return probe.ExitCode == 0;
            });
        }
        finally
        {
            exporter.Kill();
        }

        Assert.All(
            ["redis_up 1", "redis_db_keys{db=\"db0\"} 3", "redis_db_keys_expiring{db=\"db0\"} 1", "redis_slowlog_length", "redis_memory_used_bytes"],
            line => Assert.Contains($"\n{line}", metrics));
    }
}

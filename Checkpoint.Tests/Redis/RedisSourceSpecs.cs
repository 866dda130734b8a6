using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary><c>checkpoint migrate</c> against the rights and the memory limit of a real Redis.</summary>
[Trait("Category", "Long")]
public sealed class RedisSourceSpecs(SharedRedisHost shared) : IClassFixture<SharedRedisHost>, IAsyncLifetime
{
    private RedisServers _redis = null!;
    private RespClient _theirs = null!;

    private HostCluster Hosts => shared.Cluster.Hosts;

    public async Task InitializeAsync()
    {
        _redis = await RedisServers.StartAsync("redis-server", Path.Combine(Hosts.Directory, "r"), default);
        _theirs = await RespClient.ConnectAsync(_redis.Port);
        await _theirs.SayAsync("SELECT 2; SET two 2; SELECT 0; ACL SETUSER reader on >secret +@read ~*");
    }

    public async Task DisposeAsync()
    {
        _theirs.Dispose();
        await _redis.DisposeAsync();
    }

    [NeedsFact("redis-server", DisplayName = "migrate copies no other database for a user who may not SELECT")]
    public async Task Select()
    {
        await _theirs.SayAsync("ACL SETUSER reader +@all -select");

        var run = await MigrateAsync("reader:secret@", "/2", "selected");

        Assert.Equal((3, ""), (run.ExitCode, run.Out));
        Assert.Contains("database 2 cannot be selected: NOPERM", run.Error);
    }

    [NeedsFact("redis-server", DisplayName = "migrate names a database that Redis does not have")]
    public async Task Absent_database()
    {
        var run = await MigrateAsync("", "/20", "absent");

        Assert.Equal((3, ""), (run.ExitCode, run.Out));
        Assert.Contains("database 20 cannot be selected: ERR DB index is out of range", run.Error);
    }

    [NeedsFact("redis-server", DisplayName = "migrate serves a user who may only read, and says what it could not check without INFO")]
    public async Task Reader()
    {
        var run = await MigrateAsync("reader:secret@", "", "read");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.StartsWith("read: 1 keys copied", run.Out);
        Assert.Contains("note: Redis refuses INFO", run.Error);
    }

    [NeedsFact("redis-server", DisplayName = "migrate only notes the commands that tools have run")]
    public async Task Tools()
    {
        await _theirs.SayAsync("SELECT 2; DUMP two; OBJECT IDLETIME two");

        var run = await MigrateAsync("", "/2", "inspected");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Contains(
            "note: Redis has run commands that Checkpoint lacks, and that usually come from tools: DUMP, OBJECT IDLETIME", run.Error);
    }

    [NeedsFact("redis-server", DisplayName = "migrate reads many large values and large collections without making a full Redis evict")]
    public async Task Full()
    {
        var value = new string('v', 200_000);
        await _redis.FillAsync(40, number => $"key{number}", _ => new byte[value.Length], default);
        for (var number = 0; number < 20; number++)
        {
            var element = $"{number}{value}";
            await _theirs.PipelineAsync(
                ["APPEND", "text", element], ["HSET", "hash", $"{number}", element], ["SADD", "set", element],
                ["ZADD", "sorted", number == 0 ? "-inf" : $"{number}.1", element], ["RPUSH", "list", element]);
        }

        await _theirs.SayAsync("WAIT 2 0");
        var keys = (await _theirs.CallAsync("DBSIZE")).Number;
        var used = (await _theirs.CallAsync("INFO", "memory")).Text.Split("\r\n")[1]["used_memory:".Length..];
        await _theirs.SayAsync($"CONFIG SET maxmemory-policy allkeys-random; CONFIG SET maxmemory {new RespValue(':', used).Number + 2_000_000}");

        var run = await MigrateAsync("", "", "zero");

        Assert.Equal(keys, (await _theirs.CallAsync("DBSIZE")).Number);
        Assert.True(run.ExitCode == 0, run.Error);
        await _theirs.SayAsync("CONFIG SET maxmemory 0");
        using var ours = await shared.Cluster.ConnectAsync();
        foreach (var read in (string[])["GET text", "HLEN hash", "HGET hash 7", "SCARD set", "ZRANGE sorted 0 0 WITHSCORES", "LRANGE list 0 -1"])
            Assert.True(await _theirs.SayAsync(read) == await ours.SayAsync(read), read);
    }

    [NeedsFact("redis-server", DisplayName = "migrate reads through TLS, and only from a Redis whose certificate this machine trusts")]
    public async Task Tls()
    {
        using var authority = new TestAuthority(Hosts.Directory, "authority");
        using var issued = X509CertificateLoader.LoadPkcs12FromFile(authority.Issue("redis"), null, X509KeyStorageFlags.Exportable);
        using var key = issued.GetECDsaPrivateKey()!;
        var file = Path.Combine(Hosts.Directory, "redis.pem");
        await File.WriteAllLinesAsync(file, [issued.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        var port = HostCluster.FreePorts(1)[0];
        Assert.Equal("+OK", await _theirs.SayAsync($"CONFIG SET tls-cert-file {file} tls-key-file {file} tls-auth-clients no tls-port {port}"));
        string[] arguments = ["migrate", $"rediss://127.0.0.1:{port}/2", "secure", "--socket", Hosts.SocketPath(0), "--timeout", "60s"];

        var untrusted = await CliRun.OfAsync(arguments);
        await using var trusting = CliProcess.StartIn($"SSL_CERT_FILE={authority.PemFile} exec \"$@\"", arguments);

        Assert.Contains("the TLS handshake has failed", untrusted.Error);
        var (exitCode, output, error) = await trusting.EndAsync();
        Assert.True(exitCode == 0, error);
        Assert.StartsWith("secure: 1 keys copied", output);
    }

    [NeedsFact("redis-server", DisplayName = "The advice of migrate serves the dump that was named, and not a dump.rdb beside it")]
    public async Task Dump()
    {
        var directory = Directory.CreateDirectory(Path.Combine(Hosts.Directory, "Bob's dumps")).FullName;
        var saved = Path.Combine((await _theirs.CallAsync("CONFIG", "GET", "dir")).Items![1].Text, "dump.rdb");
        await _theirs.SayAsync("MSET a 1 b 2; SAVE");
        File.Copy(saved, Path.Combine(directory, "monday.rdb"));
        await _theirs.SayAsync("DEL b; SAVE");
        File.Copy(saved, Path.Combine(directory, "dump.rdb"));
        var port = HostCluster.FreePorts(1)[0];

        var advice = (await CliRun.OfAsync("migrate", Path.Combine(directory, "monday.rdb"), "--check")).Error;

        var command = advice[advice.IndexOf("redis-server", StringComparison.Ordinal)..].Replace("--port 6390", $"--port {port}");
        var start = new ProcessStartInfo("sh", ["-c", $"exec {command}"]) { RedirectStandardOutput = true, KillOnParentExit = true };
        using var server = Process.Start(start)!;
        try
        {
            CliRun check = null!;
            await Eventually.TrueAsync("the dump is loaded", async () =>
            {
                check = await CliRun.OfAsync("migrate", $"redis://127.0.0.1:{port}", "--check");
                return check.ExitCode == 0 || server.HasExited;
            });
            Assert.StartsWith($"{(await _theirs.CallAsync("DBSIZE")).Number + 1} keys can be copied", check.Out);
        }
        finally
        {
            server.Kill();
        }
    }

    private Task<CliRun> MigrateAsync(string login, string path, string name) =>
        CliRun.OfAsync("migrate", $"redis://{login}127.0.0.1:{_redis.Port}{path}", name, "--socket", Hosts.SocketPath(0), "--timeout", "60s");
}

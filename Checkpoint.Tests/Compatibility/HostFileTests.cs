using System.Text.Json;
using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Journal;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;
using Checkpoint.Transport;

namespace Checkpoint.Tests.Compatibility;

/// <summary>The host files that the last release shipped take effect.</summary>
public sealed class HostFileTests : IDisposable
{
    private const string Last = Release.Last;
    private const string Tcp = SocketTransport.Section;

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "The node files of the last release give their addresses and secret, with their own includes and with today's")]
    [InlineData(true)]
    [InlineData(false)]
    public void Node_files(bool hasOwnIncludes)
    {
        foreach (var node in new[] { 1, 2, 3 })
        {
            var host = Load(Copy($"node{node}.conf", hasOwnIncludes));

            Assert.Equal(("127.0.0.1", 4710 + node), (host.Akka.GetString($"{Tcp}.hostname"), host.Akka.GetInt($"{Tcp}.port")));
            Assert.Equal(Path.GetFullPath(".run/secret"), host.Akka.GetString($"{Tcp}.secret-file"));
            Assert.Empty(host.Warnings);
        }
    }

    [Theory(DisplayName = "The last release's files for production, packages and containers give their journal, store and socket")]
    [InlineData("hocon/node-production.conf", "etcd", true)]
    [InlineData("packaged/node.conf", "sqlite", false)]
    [InlineData("packaged/laptop.conf", "sqlite", false)]
    [InlineData("packaged/compose.conf", "postgresql", true)]
    [InlineData("packaged/kubernetes.conf", "kubernetes", true)]
    [Trait("Category", "Long")]
    public void Packaged_files(string file, string journal, bool hasTls)
    {
        using var authority = new TestAuthority(_directory, "authority");
        using var kubernetes = new FakeApiServer();
        var copy = Path.Combine(_directory, "own.conf");
        File.WriteAllText(copy, File.ReadAllText(Release.PathOf(Last, file))
            .Replace("/etc/checkpoint/node.conf", Release.PathOf(Last, "packaged/node.conf"))
            .Replace("/etc/checkpoint/redis-users", Release.PathOf(Last, "redis-users"))
            .Replace("${checkpoint.tls.certificate}", $"\"{authority.Issue("redis")}\"")
            .Replace("${checkpoint.tls.key}", "\"\""));
        string[] identity =
        [
            "checkpoint.node-name=a", $"{Tcp}.hostname=127.0.0.1", $"checkpoint.tls.certificate={authority.Issue("a")}",
            "checkpoint.tls.key=", $"checkpoint.tls.authority={authority.PemFile}",
            "akka.cluster.seed-nodes=[\"akka.ssl.tcp://checkpoint@127.0.0.1:4711\"]",
            .. kubernetes.Settings.Where(setting => journal == "kubernetes" && setting.Contains(".kubernetes.", StringComparison.Ordinal)),
        ];

        var host = Load(copy, hasTls ? identity : []);

        Assert.Empty(host.Warnings);
        Assert.Equal((journal, hasTls), (host.Akka.GetString("checkpoint.journal.kind"), host.Options.Tls is not null));
        Assert.Equal("/var/lib/checkpoint/store", host.Options.StoreDirectory);
        Assert.Equal("/run/checkpoint/checkpoint.sock", host.Options.SocketPath);
    }

    [Fact(DisplayName = "The last release's carrier profile is accepted without a warning")]
    public void Carrier_profile()
    {
        var file = Copy("node1.conf", hasOwnIncludes: true);
        File.AppendAllText(file, $"\ninclude \"{Release.PathOf(Last, "hocon/carrier.conf")}\"\n");

        Assert.Empty(Load(file).Warnings);
    }

    [Fact(DisplayName = "The last release's file for a mirror is accepted without a warning")]
    [Trait("Category", "Long")]
    public async Task Mirror_file()
    {
        using var authority = new TestAuthority(_directory, "authority");
        var text = await File.ReadAllTextAsync(Release.PathOf(Last, "packaged/mirror.conf"));
        var file = Path.Combine(_directory, "own.conf");
        await File.WriteAllTextAsync(file, text
            .Replace("/etc/checkpoint-mirror/mirror.pem", authority.Issue("mirror"))
            .Replace("/etc/checkpoint-mirror/mirror.key", "")
            .Replace("/var/lib/checkpoint-mirror", _directory)
            .Replace("/run/checkpoint-mirror", _directory)
            .Replace("/etc/checkpoint-mirror/authority.pem", authority.PemFile));
        var program = HostUnderTest.Program(Path.Combine(_directory, "checkpointd"));

        var run = await CliRun.OfAsync("config", "check", file, "--json", "--host-program", program);

        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        Assert.Empty(JsonSerializer.Deserialize<JsonElement>(run.Out).GetProperty("warnings").EnumerateArray());
    }

    private static HostConfiguration Load(string file, params string[] settings) => HostConfiguration.Load(file, settings, process: null);

    private string Copy(string file, bool hasOwnIncludes)
    {
        foreach (var include in new[] { "host.conf", "cluster.conf", "persistence.conf", "gateway.conf" })
        {
            var source = hasOwnIncludes ? Release.PathOf(Last, $"hocon/{include}") : Repository.PathOf($"hocon/{include}");
            File.Copy(source, Path.Combine(_directory, include), overwrite: true);
        }

        File.Copy(Release.PathOf(Last, $"hocon/{file}"), Path.Combine(_directory, file));
        return Path.Combine(_directory, file);
    }
}

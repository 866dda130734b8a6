using System.Formats.Tar;
using System.Security.Cryptography.X509Certificates;
using Checkpoint.Cli;
using Checkpoint.Cli.Clusters;
using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Cli.Clusters;

/// <summary>The commands of <c>checkpoint cluster</c> that write bundles.</summary>
public sealed class BundleTests : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly ClusterFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(DisplayName = "Only its owner can read a bundle, which has neither the authority's key, nor another machine's, nor the password")]
    public async Task Secrets()
    {
        var said = await _folder.InitAsync();

        var path = _folder.PathOf("a.example.bundle");
        var text = await File.ReadAllTextAsync(path);
        Assert.Equal(OwnerOnly, File.GetUnixFileMode(path));
        Assert.Equal(OwnerOnly | UnixFileMode.UserExecute, File.GetUnixFileMode(_folder.PathOf()));
        Assert.Equal(1, text.AsSpan().Count("BEGIN PRIVATE KEY"));
        Assert.DoesNotContain(await File.ReadAllTextAsync(_folder.PathOf("tls/authority.key")), text);
        Assert.DoesNotContain((await File.ReadAllLinesAsync(_folder.PathOf("redis-password")))[0], text + said);
    }

    [Fact(DisplayName = "For the guide's machines, a bundle has the settings of the example files, and a host accepts it")]
    public async Task Like_the_examples()
    {
        await _folder.RunAsync("init ckpt-a.example ckpt-b.example ckpt-c.example --redis-user shop --haproxy");
        await TarFile.ExtractToDirectoryAsync(_folder.PathOf("ckpt-a.example.bundle"), _folder.Parent, overwriteFiles: false);
        var files = _folder.BundleOf("ckpt-a").Files;

        Assert.Equal(SettingsOf(Example("hocon/node-production.conf")), SettingsOf(files["cluster.conf"]));
        Assert.Equal(Example("packaging/haproxy.cfg"), await File.ReadAllTextAsync(_folder.PathOf("haproxy.cfg")));
        var etcd = Example("packaging/etcd.env").Replace("NAME.", "ckpt-a.").Replace("=NAME", "=ckpt-a");
        Assert.Empty(ClusterFiles.WithoutComments(etcd).Except(ClusterFiles.WithoutComments(files["etcd.env"])));
    }

    [Theory(DisplayName = "A wrong 'cluster init' writes nothing")]
    [InlineData("a b", "at least 3")]
    [InlineData("a b c d e f g h i j", "at most 9")]
    [InlineData("a b A", "a twice")]
    [InlineData("a b ../c", "cannot name a machine")]
    [InlineData("a b ::1", "cannot name a machine")]
    [InlineData("a b authority", "cannot name a machine")]
    [InlineData("a b c --haproxy", "need --redis-user")]
    [InlineData("a b c --redis-user shop --redis-port 4713", "needs port 4713")]
    [InlineData("a b c --redis-user sh\nop", "checkpoint:")]
    public async Task Wrong_init(string arguments, string message)
    {
        var run = await _folder.TryAsync($"init {arguments}");

        Assert.Equal(ExitCode.Usage, run.ExitCode);
        Assert.Contains(message, run.Error);
        Assert.False(Directory.Exists(_folder.PathOf()));
    }

    [Theory(DisplayName = "A wrong change leaves the bundles as they are")]
    [InlineData("init x y z", "is not empty")]
    [InlineData("replace d", "no machine d")]
    [InlineData("replace a b.example", "b.example twice")]
    [InlineData("remove a", "fewer than 3 members")]
    [InlineData("renew --authority-step 3", "is 1, not 3")]
    [InlineData("renew --authority-step 0", "is 1, not 0")]
    [Trait("Category", "Long")]
    public async Task Wrong_change(string line, string message)
    {
        await _folder.InitAsync();

        Assert.Contains(message, (await _folder.TryAsync(line)).Error);
        Assert.Equal(1, _folder.BundleOf("a").Cluster.Revision);
    }

    [Fact(DisplayName = "A further host changes the others' settings only if it has a member of etcd")]
    public async Task Add_and_remove()
    {
        await _folder.InitAsync();
        var before = _folder.BundleOf("a").Files["cluster.conf"];

        Assert.DoesNotContain("a.example.bundle", await _folder.RunAsync("add d.example"));
        Assert.Contains("a.example.bundle", await _folder.RunAsync("add e.example --etcd"));
        Assert.Contains("https://e.example:2379", _folder.BundleOf("d").Files["cluster.conf"]);
        Assert.Contains("etcdctl member remove", await _folder.RunAsync("remove e"));

        Assert.Equal(before, _folder.BundleOf("a").Files["cluster.conf"]);
        Assert.False(File.Exists(_folder.PathOf("e.example.bundle")));
    }

    [Fact(DisplayName = "Hosts get short names where those are distinct, and five of six machines get etcd")]
    public void Names()
    {
        var plan = ClusterPlan.Of(Guid.Empty, ["db.east.example", "db.west.example", "192.0.2.1", "D", "e", "f"], 6379, hasProxy: false);

        Assert.Equal(["db", "db.west.example", "192.0.2.1", "d", "e"], plan.EtcdMachines().Select(machine => machine.Node));
    }

    [Fact(DisplayName = "Each step of a new authority works with the one before it, and the last one locks the old certificates out")]
    public async Task Authority_steps()
    {
        await _folder.InitAsync();
        var first = _folder.BundleOf("a");
        foreach (var step in "1121233123")
        {
            var before = _folder.BundleOf("a");
            await _folder.RunAsync($"renew --authority-step {step}");
            var after = _folder.BundleOf("b");
            Assert.True(Trusts(before, after) && Trusts(after, before));
            Assert.False(step == '3' && Trusts(after, first));
        }
    }

    [Fact(DisplayName = "A bundle that is cut short, changed, no archive or open to others is refused")]
    public async Task Damaged_bundles()
    {
        await _folder.InitAsync();
        var path = _folder.PathOf("a.example.bundle");
        var text = await File.ReadAllTextAsync(path);
        var cuts = Enumerable.Range(0, text.TrimEnd('\0', '\n').Length).Where(length => length % 97 == 0).Select(length => text[..length]);

        foreach (var damaged in cuts.Append(text.Replace("4710", "4709")).Append(text.Replace("\"node\"", "\"none\"")).Append(Example("LICENSE")))
        {
            await File.WriteAllTextAsync(path, damaged);
            Assert.Throws<CliFailure>(() => Bundle.Read(path));
        }

        await File.WriteAllTextAsync(path, text);
        File.SetUnixFileMode(path, OwnerOnly | UnixFileMode.GroupRead);
        Assert.StartsWith("other users have access", Assert.Throws<CliFailure>(() => Bundle.Read(path)).Message);
    }

    [Fact(DisplayName = "Format 1 of a manifest and its plan is pinned, and a later format is refused")]
    public void Format()
    {
        const string Stored = """
            {"format":1,"cluster":{"id":"00000000-0000-0000-0000-000000000001","revision":2,
            "machines":[{"name":"a.example","node":"a","hasEtcd":true,"isFounder":false}],
            "retired":["b.example"],"redisPort":6379,"hasProxy":true,"authoritySteps":3},
            "machine":{"name":"a.example","node":"a","hasEtcd":true,"isFounder":false},"checksums":{"node.conf":"00"},"isInstalled":true}
            """;
        var type = ClusterJson.Default.BundleManifest;

        Assert.Equal(string.Concat(Stored.Split()), string.Concat(ClusterJson.Write(ClusterJson.Read(Stored, type, "file"), type).Split()));
        Assert.Contains("has format 3", Assert.Throws<CliFailure>(() => ClusterJson.Read("{\"format\":3}", type, "file")).Message);
    }

    private static string Example(string path) => File.ReadAllText(Repository.PathOf(path));

    private static bool Trusts(Bundle judge, Bundle other)
    {
        using var chain = new X509Chain();
        using var certificate = X509Certificate2.CreateFromPem(other.Credentials.Certificate);
        chain.ChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(judge.Credentials.Authority);
        return chain.Build(certificate);
    }

    private List<string> SettingsOf(string text)
    {
        File.WriteAllText(Path.Combine(_folder.Parent, "cluster.conf"), text.Replace("/etc/checkpoint", _folder.Parent));
        var loaded = HostConfiguration.Load(Path.Combine(_folder.Parent, "node.conf"), [], process: null);
        var lines = loaded.Akka.GetConfig("checkpoint").Root.ToString().Split('\n');
        return [.. lines.Select(line => line.Trim()).Order(), .. loaded.Seeds.Select(seed => $"{seed}")];
    }
}

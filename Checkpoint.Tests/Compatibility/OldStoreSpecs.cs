using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Checkpoint.Client;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Journal;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Journal;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// Today's hosts restore what hosts of the third release left in their stores and in each kind of journal. Those with SQLite and etcd were
/// killed, and the others were stopped. <c>*-shown.jsonl</c> and <c>*-dumped.jsonl</c> are what <c>show</c> and <c>dump</c> said before.
/// </summary>
[Collection(nameof(DeadHosts))]
public sealed class OldStoreSpecs(PostgreSqlServer postgreSql, TestEtcd etcd)
    : IClassFixture<PostgreSqlServer>, IClassFixture<TestEtcd>, IDisposable
{
    private static readonly string[] Attributes =
        [.. OldExportTests.Attributes, "incarnation", "CreationTimestamp", "NumSections", "level"];

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "Two stores and their SQLite journal give every saved checkpoint, attribute, section and byte")]
    public async Task With_SQLite()
    {
        using var journal = await OldJournal.LoadAsync(Release.Third, _directory);

        await AssertRestoresAsync("sqlite");
    }

    [Fact(DisplayName = "A store and its PostgreSQL journal give every saved checkpoint, attribute, section and byte")]
    public async Task With_PostgreSQL()
    {
        using var journal = await OldJournal.LoadAsync(Release.Third, _directory, postgreSql.ConnectionString);

        await AssertRestoresAsync(
            "postgresql", "checkpoint.journal.kind=postgresql", "checkpoint.journal.file=",
            $"checkpoint.journal.connection-string={postgreSql.ConnectionString}");
    }

    [Fact(DisplayName = "A store and its values in etcd give every saved checkpoint, attribute, section and byte")]
    public async Task With_etcd()
    {
        using var dead = new DeadHosts();
        var options = HostConfiguration.Load(Release.PathOf(Release.Third, "hocon/node1.conf"), [.. etcd.Settings], process: null).Options;
        using var registers = new EtcdRegisters(options.Journal.Etcd! with { Prefix = "" }, TimeProvider.System);
        foreach (var (key, value) in Values("etcd", DeadHosts.Move))
            Assert.NotNull(await (await registers.ReadAsync(key)).TryReplaceAsync(value, mayExpire: false));

        await AssertRestoresAsync("etcd", [.. etcd.Settings]);
    }

    [Fact(DisplayName = "A store and its ConfigMap give every saved checkpoint, attribute, section and byte")]
    public async Task With_Kubernetes()
    {
        using var dead = new DeadHosts();
        using var server = new FakeApiServer();
        foreach (var (key, value) in Values("kubernetes", DeadHosts.Move))
            server.Put(key, value);

        await AssertRestoresAsync("kubernetes", [.. server.Settings]);
    }

    [Theory(DisplayName = "Every value in etcd and in a ConfigMap decodes to its last byte, to what its own release read")]
    [InlineData("etcd")]
    [InlineData("kubernetes")]
    public void Rows(string kind) => OldJournal.AssertRead(Release.Third, kind, Values(kind, hex => hex).SelectMany(
        pair => RegisterRows.Decode(pair.Key, pair.Value).Rows,
        (pair, row) => new OldJournal.Row(pair.Key, row.Sequence, IsDeleted: false, row.Serializer, row.Manifest, row.Message.ToArray())));

    private static IEnumerable<(string Key, byte[] Value)> Values(string kind, Func<string, string> change) =>
        Release.Lines(Release.Third, $"{kind}-values.txt").Select(line => line.Split(' '))
            .Select(words => (words[0], Convert.FromHexString(change(words[1]))));

    private static async Task AssertWholeAsync(string kind, FileHost host)
    {
        var dumps = Release.Documents(Release.Third, $"{kind}-dumped.jsonl")
            .ToDictionary(dump => dump.GetProperty("safCkpt").GetString()!);
        var saved = Release.Documents(Release.Third, $"{kind}-shown.jsonl")
            .Where(shown => shown.GetProperty("level").GetString() != "memory");

        // A restored collocated checkpoint has no active replica, and cannot be read without one.
        await using var client = await CheckpointClient.ConnectAsync(
            new() { Transport = ClientTransport.Socket, SocketPath = host.Options.SocketPath });
        await using var collocated = await client.OpenAsync("safCkpt=collocated");
        await collocated.SetActiveReplicaAsync();

        foreach (var shown in saved)
        {
            var name = shown.GetProperty("safCkpt").GetString()!;
            Assert.Equal(OldExportTests.Sections(dumps[name]), OldExportTests.Sections(await JsonAsync("dump", name)));
            Assert.Equal(OldExportTests.Values(shown, Attributes), OldExportTests.Values(await JsonAsync("show", name), Attributes));
        }

        foreach (var gone in new[] { "cache", "safCkpt=unlinked", "safCkpt=ends" })
        {
            var run = await CliRun.OfAsync("dump", gone, "--socket", host.Options.SocketPath);
            Assert.Contains("SA_AIS_ERR_NOT_EXIST", run.Error, StringComparison.Ordinal);
        }

        await host.RunAsync("put", "safCkpt=sync", "text", "--text", "new");

        async Task<JsonElement> JsonAsync(string command, string name) =>
            JsonSerializer.Deserialize<JsonElement>((await host.RunAsync(command, name, "--json")).Out);
    }

    private async Task AssertRestoresAsync(string kind, params string[] settings)
    {
        var packed = Release.Bytes(Release.Third, $"{kind}-stores.tar.gz.base64");
        await using (var stores = new GZipStream(new MemoryStream(packed), CompressionMode.Decompress))
            await TarFile.ExtractToDirectoryAsync(stores, _directory, overwriteFiles: false);
        var ports = HostCluster.FreePorts(Directory.GetDirectories(_directory, "node*").Length);
        List<FileHost> hosts = [.. Enumerable.Range(1, ports.Length)
            .Select(node => new FileHost(Release.Third, node, _directory, ports, ["checkpoint.store.level=background", .. settings]))];
        try
        {
            await Task.WhenAll(hosts.Select(host => host.ReadyAsync()));
            await AssertWholeAsync(kind, hosts[0]);
            Assert.All(hosts, host => Assert.DoesNotContain(" ERROR ", host.Log, StringComparison.Ordinal));
        }
        finally
        {
            foreach (var host in hosts)
                await host.DisposeAsync();
        }
    }
}

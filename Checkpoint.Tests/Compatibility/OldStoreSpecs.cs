using Checkpoint.Host.Configuration;
using Checkpoint.Host.Journal;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Journal;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// Today's hosts restore what hosts of earlier releases left in their stores and in each kind of journal, and go on at protocol 11.
/// The third release was stopped with PostgreSQL and the ConfigMap, and all other hosts were killed.
/// The fourth release ran at protocol 5 with Redis keys. With SQLite, node2 was killed before it had freed a deleted checkpoint's rows.
/// The fifth ran at protocol 6, with flat collections, and paged ones that it had changed in place. The sixth ran at protocol 7,
/// and also had streams, with deleted and trimmed entries. The seventh ran at protocol 8, with change rows and a tree of version 2.
/// The eighth ran at protocol 9, with raised limits, trees of version 3, consumer groups, HyperLogLogs and the report of a mirror.
/// The ninth ran at protocol 10 with the same, and its mirror reported a kept export. On the data of the sixth, it has left stores with
/// both slices and change rows. The tenth ran at protocol 11 with the same content, and with an unset level.
/// </summary>
[Collection(nameof(DeadHosts))]
[Trait("Category", "Long")]
public sealed class OldStoreSpecs(PostgreSqlServer postgreSql, TestEtcd etcd)
    : IClassFixture<PostgreSqlServer>, IClassFixture<TestEtcd>, IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "Two stores and their SQLite journal give every checkpoint, section, Redis key, limit and password")]
    [InlineData(Release.Third)]
    [InlineData(Release.Fourth)]
    [InlineData(Release.Fifth)]
    [InlineData(Release.Sixth)]
    [InlineData(Release.Seventh)]
    [InlineData(Release.Eighth)]
    [InlineData(Release.Ninth)]
    [InlineData(Release.Tenth)]
    [InlineData(Release.SixthRaisedByNinth)]
    public async Task With_SQLite(string release)
    {
        using var journal = await OldJournal.LoadAsync(release, _directory);

        await AssertRestoresAsync(release, "sqlite");
    }

    [Theory(DisplayName = "An export file gives every Redis key with its type, expiration and fencing number")]
    [InlineData(Release.Fourth)]
    [InlineData(Release.Fifth)]
    [InlineData(Release.Sixth)]
    [InlineData(Release.Seventh)]
    [InlineData(Release.Eighth)]
    [InlineData(Release.Ninth)]
    public async Task Redis_export(string release)
    {
        var export = Path.Combine(_directory, "content.export");
        await File.WriteAllBytesAsync(export, Release.Bytes(release, "export.base64"));
        var ports = HostCluster.FreePorts(2);
        await using var host = new FileHost(FileHost.TodaysFiles, 1, _directory, ports[..1], OldRedisKeys.SettingsFor(release, ports[1]));
        await host.ReadyAsync();

        await host.RunAsync("import", export);

        await OldRedisKeys.AssertKeptAsync(release, "sqlite", ports[1]);
        if (release is Release.Eighth or Release.Ninth)
            await OldRaisedLimits.AssertKeptAsync(host.Options.SocketPath);
    }

    [Theory(DisplayName = "A store and its PostgreSQL journal give every saved checkpoint, attribute, section and byte")]
    [InlineData(Release.Third)]
    [InlineData(Release.Ninth)]
    [InlineData(Release.Tenth)]
    public async Task With_PostgreSQL(string release)
    {
        using var journal = await OldJournal.LoadAsync(release, _directory, postgreSql.ConnectionString);

        await AssertRestoresAsync(
            release, "postgresql", "checkpoint.journal.kind=postgresql", "checkpoint.journal.file=",
            $"checkpoint.journal.connection-string={postgreSql.ConnectionString}");
    }

    [Theory(DisplayName = "A store and its values in etcd give every saved checkpoint, attribute, section and byte")]
    [InlineData(Release.Third, "/checkpoint/")]
    [InlineData(Release.Fourth, "/fourth/")]
    [InlineData(Release.Ninth, "/ninth/")]
    [InlineData(Release.Tenth, "/tenth/")]
    public async Task With_etcd(string release, string prefix)
    {
        using var dead = new DeadHosts();
        var options = HostConfiguration.Load(Path.Combine(FileHost.TodaysFiles, "node1.conf"), [.. etcd.Settings], process: null).Options;
        using var registers = new EtcdRegisters(options.Journal.Etcd! with { Prefix = "" }, TimeProvider.System);
        foreach (var (key, value) in Values(release, "etcd", DeadHosts.Move))
            await Eventually.TrueAsync($"etcd has taken {key}", () => TryPutAsync(registers, key, value), FileHost.Patience);

        await AssertRestoresAsync(release, "etcd", [.. etcd.Settings, $"checkpoint.journal.etcd.prefix={prefix}"]);
    }

    [Theory(DisplayName = "A store and its ConfigMap give every saved checkpoint, attribute, section and byte")]
    [InlineData(Release.Third)]
    [InlineData(Release.Ninth)]
    [InlineData(Release.Tenth)]
    public async Task With_Kubernetes(string release)
    {
        using var dead = new DeadHosts();
        using var server = new FakeApiServer();
        foreach (var (key, value) in Values(release, "kubernetes", DeadHosts.Move))
            server.Put(key, value);

        await AssertRestoresAsync(release, "kubernetes", [.. server.Settings]);
    }

    [Theory(DisplayName = "Every value in etcd and in a ConfigMap decodes to its last byte, to what its own release read")]
    [InlineData(Release.Third, "etcd")]
    [InlineData(Release.Third, "kubernetes")]
    [InlineData(Release.Fourth, "etcd")]
    [InlineData(Release.Ninth, "etcd")]
    [InlineData(Release.Ninth, "kubernetes")]
    [InlineData(Release.Tenth, "etcd")]
    [InlineData(Release.Tenth, "kubernetes")]
    public void Rows(string release, string kind) => OldJournal.AssertRead(release, kind, Values(release, kind, hex => hex).SelectMany(
        pair => RegisterRows.Decode(pair.Key, pair.Value).Rows,
        (pair, row) => new OldJournal.Row(pair.Key, row.Sequence, IsDeleted: false, row.Serializer, row.Manifest, row.Message.ToArray())));

    private static IEnumerable<(string Key, byte[] Value)> Values(string release, string kind, Func<string, string> change) =>
        Release.Lines(release, $"{kind}-values.txt").Select(line => line.Split(' '))
            .Select(words => (words[0], Convert.FromHexString(change(words[1]))));

    /// <summary>The first request compiles gRPC and TLS, which can outlast its timeout on a busy machine. A host retries too.</summary>
    private static async Task<bool> TryPutAsync(EtcdRegisters registers, string key, byte[] value)
    {
        try
        {
            var register = await registers.ReadAsync(key);
            Assert.NotNull(await register.TryReplaceAsync(value, mayExpire: false));
            return true;
        }
        catch (RegisterException silent) when (silent.Message.Contains("no answer", StringComparison.Ordinal))
        {
            return false;
        }
    }

    /// <summary>Fencing numbers are derived from positions.</summary>
    private static async Task AssertPositionRisesAsync(OldContent content)
    {
        var recorded = Release.Documents(content.From, $"{content.Kind}-shown.jsonl");
        var before = recorded.Single(shown => shown.GetProperty("safCkpt").ValueEquals("safCkpt=sync")).GetProperty("position").GetInt64();

        await content.JsonAsync("put", "safCkpt=sync", "text", "--text", "new");

        var after = await content.JsonAsync("show", "safCkpt=sync");
        Assert.InRange(after.GetProperty("position").GetInt64(), before + 1, long.MaxValue);
    }

    private static async Task AssertMirrorIsReportedAsync(OldContent content)
    {
        await Eventually.TrueAsync("status has the mirror's report", async () =>
        {
            var reports = (await content.JsonAsync("status")).GetProperty("mirrors").EnumerateArray();
            return reports.Select(report => OldExportTests.Values(report, ["name", "state", "sender", "hasCopy"]))
                .SequenceEqual(["mirror disconnected node2 True"]);
        }, FileHost.Patience);

        var alarms = (await content.JsonAsync("status")).GetProperty("alarms").EnumerateArray();
        Assert.Equal(content.From != Release.Eighth, alarms.Any(alarm => alarm.GetProperty("kind").ValueEquals("mirror-kept")));
    }

    private async Task AssertRestoresAsync(string release, string kind, params string[] settings)
    {
        await Release.UnpackAsync(release, $"{kind}-stores.tar.gz.base64", _directory);
        var count = Directory.GetDirectories(_directory, "node*").Length;
        var free = HostCluster.FreePorts(count + 1);
        var (ports, redisPort) = (free[..count], free[count]);
        var hasRedis = Release.Has(release, $"{kind}-redis.jsonl");
        var redis = hasRedis ? OldRedisKeys.SettingsFor(release, redisPort) : [];
        List<FileHost> hosts = [.. Enumerable.Range(1, count).Select(node => new FileHost(
            FileHost.TodaysFiles, node, _directory, ports, [OldContent.StoreSetting, .. settings, .. node == count ? redis : []]))];
        try
        {
            await Task.WhenAll(hosts.Select(host => host.ReadyAsync()));
            var content = new OldContent(release, kind, hosts[0].Options.SocketPath);
            await content.AssertWholeAsync();
            Assert.Equal(11, await content.ProtocolAsync());
            await AssertPositionRisesAsync(content);
            if (hasRedis)
            {
                await OldRedisKeys.AssertKeptAsync(release, kind, redisPort);
                Assert.All(hosts, host => Assert.Matches("Read [1-9][0-9]* checkpoints with [0-9]+ sections from the store", host.Log));
            }

            if (hasRedis && release is Release.Eighth or Release.Ninth or Release.Tenth)
            {
                await OldRaisedLimits.AssertKeptAsync(content.Socket);
                await AssertMirrorIsReportedAsync(content);
            }

            Assert.All(hosts, host => Assert.DoesNotContain(" ERROR ", host.Log, StringComparison.Ordinal));
        }
        finally
        {
            foreach (var host in hosts)
                await host.DisposeAsync();
        }
    }
}

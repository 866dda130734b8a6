using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Redis;
using Checkpoint.Tests.Stores;
using Microsoft.Data.Sqlite;
using HostExit = Checkpoint.Host.Lifecycle.ExitCode;

namespace Checkpoint.Tests.Upgrades;

/// <summary>A real host of this release on a journal and a store of protocol 4.</summary>
[Trait("Category", "Long")]
public sealed class UpgradeSpecs
{
    private const int Newest = HostProtocol.Version;

    [Fact(DisplayName = "The start raises the protocol, so an upgrade has nothing to do, and a newer protocol locks the host out")]
    public async Task Raise()
    {
        await using var redis = new RedisCluster(1);
        var cluster = redis.Hosts;
        var port = HostCluster.FreePorts(1)[0];
        cluster.Settings.Add("checkpoint.store.level=background");
        StoreFixture.Unpack("content.db", StoreSpecs.StoreOf(cluster, 0));
        StoreFixture.Unpack("journal.db", cluster.Directory);

        var first = await redis.StartAsync(0, $"checkpoint.http.endpoint={port}");

        await StoreFixture.AssertWholeAsync(cluster);
        using var client = await redis.ConnectAsync();
        Assert.Equal("+OK", await client.SayAsync("SET a 1"));
        Assert.StartsWith($"the cluster already uses protocol {Newest}", await redis.RunAsync("upgrade"), StringComparison.Ordinal);
        await AssertReportedAsync(cluster, port);

        first.Term();
        await first.ExitCodeAsync();
        SetProtocolOfViews(cluster, Newest + 1);
        var tooOld = cluster.Start(0);
        Assert.Equal(HostExit.BadConfiguration, await tooOld.ExitCodeAsync());
        Assert.Contains($"the cluster uses host protocol {Newest + 1}", tooOld.Tail(), StringComparison.Ordinal);
    }

    private static async Task AssertReportedAsync(HostCluster cluster, int port)
    {
        using var http = new HttpClient { BaseAddress = new($"http://127.0.0.1:{port}") };
        var report = await http.GetStringAsync("/cluster");
        Assert.Contains($"\"protocol\":{Newest},\"possibleProtocol\":{Newest}", report, StringComparison.Ordinal);
        HashSet<string> expected =
        [
            $"checkpoint_cluster_protocol {Newest}",
            $"checkpoint_cluster_protocol_possible {Newest}",
            $"checkpoint_host_release{{host=\"{cluster.AddressOf(0)}\",version=\"{ReleaseRole.Own.Version}\"}} 1",
        ];
        Assert.Superset(expected, (await http.GetStringAsync("/metrics")).Split('\n').ToHashSet());
    }

    /// <summary>A row has its number and the view's length before the view.</summary>
    private static void SetProtocolOfViews(HostCluster cluster, int protocol)
    {
        using var journal = new SqliteConnection($"Data Source={cluster.Directory}/journal.db;Pooling=false");
        journal.Open();
        using var update = new SqliteCommand(
            "UPDATE journal SET message = unhex(hex(substr(message, 1, 12)) || $protocol || hex(substr(message, 14))) WHERE manifest = 'V'",
            journal);
        update.Parameters.AddWithValue("$protocol", $"{protocol:X2}");
        Assert.NotEqual(0, update.ExecuteNonQuery());
    }
}

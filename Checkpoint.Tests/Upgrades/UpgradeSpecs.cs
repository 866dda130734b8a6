using Checkpoint.Actors.Views;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Redis;
using Checkpoint.Tests.Stores;
using CliExit = Checkpoint.Cli.ExitCode;
using HostExit = Checkpoint.Host.Lifecycle.ExitCode;
using Microsoft.Data.Sqlite;

namespace Checkpoint.Tests.Upgrades;

/// <summary>Real hosts of this release on a journal and a store of protocol 4.</summary>
[Trait("Category", "Long")]
public sealed class UpgradeSpecs
{
    private const int Oldest = HostProtocol.Oldest;
    private const int Newest = HostProtocol.Version;

    [Fact(DisplayName = "An upgrade needs all hosts unless it is forced, keeps the content, and locks out a release that is too old")]
    public async Task Raise()
    {
        await using var redis = new RedisCluster(2);
        var cluster = redis.Hosts;
        var port = HostCluster.FreePorts(1)[0];
        cluster.Settings.Add("checkpoint.store.level=background");
        StoreFixture.Unpack("content.db", StoreSpecs.StoreOf(cluster, 0));
        StoreFixture.Unpack("journal.db", cluster.Directory);
        var first = await redis.StartAsync(0, $"checkpoint.http.endpoint={port}");
        using var client = await redis.ConnectAsync();
        Assert.Equal("+OK", await client.SayAsync("SET a 1"));
        var second = cluster.Start(1);
        await second.ReadyAsync();
        await Eventually.TrueAsync("the signal", async () => (await cluster.CommandAsync(0, "status", "--expect", "2")).ExitCode == 0);
        await AssertCanRiseAsync(cluster, port);
        second.Term();
        await first.LineAsync("the departure", line => line.EndsWith(" has left.", StringComparison.Ordinal));

        var refused = await cluster.CommandAsync(0, "upgrade");
        var forced = await redis.RunAsync("upgrade", "--force");
        var repeated = await redis.RunAsync("upgrade");

        Assert.Equal(CliExit.Refused, refused.ExitCode);
        Assert.Contains("a missing host could not return with an older release: node2", refused.Error, StringComparison.Ordinal);
        Assert.StartsWith($"raised the cluster's protocol from {Oldest} to {Newest}", forced, StringComparison.Ordinal);
        Assert.StartsWith($"the cluster already uses protocol {Newest}", repeated, StringComparison.Ordinal);
        await StoreFixture.AssertWholeAsync(cluster);
        Assert.Equal(":2", await client.SayAsync("INCR a"));

        first.Term();
        await first.ExitCodeAsync();
        SetProtocolOfViews(cluster, Newest + 1);
        var tooOld = cluster.Start(0);
        Assert.Equal(HostExit.BadConfiguration, await tooOld.ExitCodeAsync());
        Assert.Contains($"the cluster uses host protocol {Newest + 1}", tooOld.Tail(), StringComparison.Ordinal);
    }

    private static async Task AssertCanRiseAsync(HostCluster cluster, int port)
    {
        using var http = new HttpClient { BaseAddress = new($"http://127.0.0.1:{port}") };
        var status = await cluster.CommandAsync(0, "status");
        Assert.Contains($"protocol {Oldest}; 'checkpoint upgrade' can raise it to {Newest}", status.Out.Split('\n'));
        var report = await http.GetStringAsync("/cluster");
        Assert.Contains($"\"protocol\":{Oldest},\"possibleProtocol\":{Newest}", report, StringComparison.Ordinal);
        HashSet<string> expected =
        [
            $"checkpoint_cluster_protocol {Oldest}",
            $"checkpoint_cluster_protocol_possible {Newest}",
            $"checkpoint_host_release{{host=\"{cluster.AddressOf(1)}\",version=\"{ReleaseRole.Own.Version}\"}} 1",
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

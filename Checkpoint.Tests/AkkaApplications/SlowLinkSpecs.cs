using System.Diagnostics;
using System.Globalization;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Xunit.Abstractions;

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>Runs in a network namespace of its own. <c>CHECKPOINT_SNAPSHOTS</c> sets the number of snapshots before the failover.</summary>
[Trait("Runs", "Alone")]
[Trait("Category", "Release")]
public sealed class SlowLinkSpecs(ITestOutputHelper output)
{
    /// <summary>All traffic to the hosts' endpoints shares 100 Mbit/s, and a queue of 100 ms.</summary>
    private const string Shape = """
        ip link set lo mtu 1500
        tc qdisc add dev lo root handle 1: htb
        tc class add dev lo parent 1: classid 1:1 htb rate 100mbit quantum 60000 burst 64k cburst 64k
        tc qdisc add dev lo parent 1:1 bfifo limit 1250000
        tc filter add dev lo parent 1: protocol ip u32 match ip dport 5000 0xfffc flowid 1:1
        """;

    [NeedsFact(NeedsFactAttribute.Root, "tc", DisplayName = "Snapshots that fill the link cost no lease, and a failover fails no save or recovery")]
    public async Task Snapshots()
    {
        await using var cluster = HostCluster.WithShortTimes(3, lease: TimeSpan.FromMilliseconds(500), detection: TimeSpan.FromSeconds(5));
        cluster.Launcher = ["unshare", "--net", "sh", "-ec", $"ip link set lo up\n{Shape}\nexec \"$@\"", "-"];
        var first = await cluster.RunAsync(0, "checkpoint.gateway.endpoint=5000");
        cluster.Launcher = ["nsenter", "--net", $"--target={first.Pid}"];
        await Task.WhenAll(cluster.RunAsync(1, "checkpoint.gateway.endpoint=5001"), cluster.RunAsync(2, "checkpoint.gateway.endpoint=5002"));
        var contacts = string.Join(',', cluster.Started.Select(host => host.Address));
        using var application = new ChildApplication(
            cluster.Launcher, [$"ConnectionStrings:checkpoint={contacts};Transport=Tcp;SecretFile={TestSecret.File}"]);
        await application.RunAsync("snapshots");
        var since = Stopwatch.StartNew();

        await SaveAsync(int.Parse(Environment.GetEnvironmentVariable("CHECKPOINT_SNAPSHOTS") ?? "6", CultureInfo.InvariantCulture), "wrong");
        output.WriteLine($"the lease was kept for {since.Elapsed.TotalSeconds:0} s and {Count("saved")} snapshots");

        var used = await application.RunAsync("host");
        cluster.Started.Single(host => host.Name == used).Kill();
        since.Restart();
        Assert.Equal("recovered", await application.RunAsync("recover"));
        output.WriteLine($"a new actor had recovered {since.Elapsed.TotalSeconds:0.00} s after the kill");
        await SaveAsync(5, "wrong: a save");

        // The five actors save by turns. The save that the kill has interrupted keeps its turn, or it would wait twice as long.
        var last = application.Lines.Where(IsSave).TakeLast(7).ToList();
        Assert.Equal(last[..2], last[5..]);

        static bool IsSave(string line) => line.StartsWith("saved", StringComparison.Ordinal);

        int Count(string start) => application.Lines.Count(line => line.StartsWith(start, StringComparison.Ordinal));

        async Task SaveAsync(int snapshots, string fault)
        {
            foreach (var count in Enumerable.Range(Count("saved") + 1, snapshots))
                await Eventually.TrueAsync("a snapshot", () => Task.FromResult(Count("saved") >= count || Count(fault) > 0));
            Assert.True(Count(fault) == 0, string.Join('\n', application.Lines.Where(line => !IsSave(line))));
        }
    }
}

using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Cluster;

/// <summary>Which hosts a cluster misses: each host knows it, one that has just started too.</summary>
[Trait("Category", "Long")]
public sealed class MissingSpec
{
    [Fact(DisplayName = "A host that has just started misses whom the others miss, and nobody misses one that was drained, before it went or after")]
    public async Task Known_everywhere()
    {
        await using var cluster = await TestCluster.StartAsync(4);
        var (a, b, c, d) = (cluster.Hosts[0], cluster.Hosts[1], cluster.Hosts[2], cluster.Hosts[3]);
        await b.StopAsync();
        await MissedAsync([b], a, c, d);
        await d.KillAsync();
        await MissedAsync([b, d], a, c);

        var e = await cluster.AddAsync(); // It has the place of the one that is missing longest.
        await MissedAsync([d], a, c, e);

        await using var administrator = await Application.AtAsync(e);
        await administrator.Client.DrainAsync(d.Name);
        await MissedAsync([], a, c, e);
        await administrator.Client.DrainAsync(c.Name);
        await cluster.ServingAsync(a, e);
        var f = await cluster.AddAsync();
        await cluster.ServingAsync(a, e, f);
        await MissedAsync([], a, e, f);
    }

    private static Task MissedAsync(TestHost[] missing, params TestHost[] by) => Eventually.TrueAsync(
        $"{string.Join(", ", by.Select(host => host.Name))} miss [{string.Join(", ", missing.Select(host => host.Name))}]",
        () => Task.FromResult(by.All(host => host.Node.Services.Counters.Missing.Select(row => row.NodeName).Order().SequenceEqual(missing.Select(lost => lost.Name)))));
}

using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using static Checkpoint.Tests.Replicated.Counts;

namespace Checkpoint.Tests.Replicated;

[Trait("Category", "Long")]
public sealed class OutageSpecs
{
    [Fact(DisplayName = "Through an outage of the hosts a copy reports its lag, and the next term has each saved write")]
    public async Task Outage()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Level = [];
        var host = await cluster.RunAsync(0);
        await using var client = await CheckpointClient.ConnectAsync(new CheckpointClientOptions { SocketPath = cluster.SocketPath(0) });
        await using var active = new Instance(client);
        var (first, ended) = await active.NextTermAsync();
        await Task.WhenAll(Enumerable.Range(0, 20_000).Select(number => first.SetAsync($"s{number}", new(1))));
        await first.SetAsync("large", new(1, new string('x', 900_000)));
        await using var copy = await client.OpenCopyAsync("counts", Codec);

        host.Kill();
        await ended.WaitAsync(Patience);
        await Eventually.TrueAsync("the copy lags", () => Task.FromResult(copy.Lag > TimeSpan.FromSeconds(1)));
        var caughtUp = copy.CatchUpAsync();
        await cluster.RunAsync(0);
        await caughtUp.WaitAsync(Patience);

        var (second, _) = await active.NextTermAsync();
        await second.CommitAsync(("s0", null), ("s1", new(5)));
        await copy.CatchUpAsync().WaitAsync(Patience);
        Assert.Equal((20_004, 20_004), (second.Sum(section => section.Value.Value), copy.Sum(section => section.Value.Value)));
    }

    [Fact(DisplayName = "A leader and a copy stop without waiting for their dead host")]
    public async Task Stop()
    {
        await using var cluster = HostCluster.Of(1);
        var host = await cluster.RunAsync(0);
        var options = new CheckpointClientOptions { SocketPath = cluster.SocketPath(0), CallTimeout = TimeSpan.FromMinutes(10) };
        await using var client = await CheckpointClient.ConnectAsync(options);
        var active = new Instance(client);
        var (_, ended) = await active.NextTermAsync();
        var copy = await client.OpenCopyAsync("counts", Codec);

        host.Kill();
        await ended.WaitAsync(Patience);

        await copy.DisposeAsync().AsTask().WaitAsync(Patience);
        await active.DisposeAsync();
        Assert.True(active.HasStopped);
    }
}

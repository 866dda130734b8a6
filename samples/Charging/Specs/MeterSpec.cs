using System.Text.Json.Serialization;
using System.Threading.Channels;
using Checkpoint.Client;
using Checkpoint.Testing;

namespace Charging.Specs;

/// <summary>A pair without Akka.NET. It needs only xUnit and the package Checkpoint.TestKit.</summary>
[Trait("Category", "Long")]
public sealed class MeterSpec
{
    [Fact(DisplayName = "After the leader's host is killed, the standby continues the count", Timeout = 120_000)]
    public async Task Takeover()
    {
        await using var cluster = await TestCluster.StartAsync(hosts: 3);
        await using var first = await CheckpointClient.ConnectAsync(cluster.Hosts[0].ConnectionString);
        await using var second = await CheckpointClient.ConnectAsync(cluster.Hosts[1].ConnectionString);
        using var stop = new CancellationTokenSource();
        var counts = Channel.CreateUnbounded<long>();

        var leader = RunInstanceAsync(first);
        Assert.Equal(1, await counts.Reader.ReadAsync());
        var standby = RunInstanceAsync(second);
        await cluster.Hosts[0].KillAsync();
        Assert.Equal(2, await counts.Reader.ReadAsync());

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Task.WhenAll(leader, standby));

        Task RunInstanceAsync(CheckpointClient client) =>
            client.RunReplicatedAsync<Meter>("meters", MeterJson.Default.Meter, CountOnceAsync, cancel: stop.Token);

        async Task CountOnceAsync(LeaderState<Meter> meters, CancellationToken ended)
        {
            var meter = new Meter((meters.Get("meter-7")?.Units ?? 0) + 1);
            await meters.SetAsync("meter-7", meter);
            await counts.Writer.WriteAsync(meter.Units, ended);
            await new TaskCompletionSource().Task.WaitAsync(ended); // It leads until its term ends.
        }
    }
}

internal sealed record Meter(long Units);

[JsonSerializable(typeof(Meter))]
internal sealed partial class MeterJson : JsonSerializerContext;

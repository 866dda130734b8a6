using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Checkpoint.Tests.Testing;

/// <summary>What an application's spec does with Checkpoint.TestKit. The multi-node specs cover kills, stops and cuts.</summary>
public sealed class TestClusterSpecs
{
    [Fact(DisplayName = "An application with the connection string keeps its data when its host is cut off, and then all are replaced")]
    [Trait("Category", "Long")]
    [Trait("Runs", "Alone")]
    public async Task Restarts()
    {
        await using var cluster = await TestCluster.StartAsync(3, "checkpoint.replication { lease = 3s, detection = 4s }");
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:checkpoint", cluster.ConnectionString)]);
        builder.AddCheckpointClient();
        using var application = builder.Build();
        var client = application.Services.GetRequiredService<ICheckpointClient>();
        var calls = await Application.PatientlyAsync(() => client.OpenOrCreateAsync("calls"));
        await calls.SetAsync("alice", new byte[] { 7 });
        var first = cluster.Hosts.Single(host => host.Name == client.HostName);
        var others = cluster.Hosts.Where(host => host != first).ToArray();

        await cluster.CutOffAsync(first);
        await cluster.ServingAsync(others);
        await Eventually.TrueAsync("the client moves", () => Task.FromResult(others.Any(host => host.Name == client.HostName)));
        Assert.Equal([7], await ReadAsync(calls));
        var refused = await Assert.ThrowsAsync<InvalidOperationException>(first.RestartAsync);
        Assert.Contains("HealAsync", refused.Message, StringComparison.Ordinal);
        await cluster.HealAsync();
        await first.RestartAsync();
        await others[0].RestartAsync();
        await others[1].RestartAsync();

        await cluster.ServingAsync([.. cluster.Hosts]);
        Assert.Equal([7], await ReadAsync(calls));
        await using var local = await CheckpointClient.ConnectAsync(first.ClientOptions);
        Assert.StartsWith($"{local.HostName} (127.0.0.1:", first.ToString(), StringComparison.Ordinal);
        Assert.Equal([7], await ReadAsync(await local.OpenAsync("calls")));
    }

    [Fact(DisplayName = "After all hosts were killed they start again together, empty, and their client returns")]
    [Trait("Category", "Long")]
    public async Task Outage()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        await using var client = await CheckpointClient.ConnectAsync(cluster.ClientOptions);
        await Application.PatientlyAsync(() => client.OpenOrCreateAsync("calls"));

        await Task.WhenAll(cluster.Hosts.Select(host => host.KillAsync()));
        await Task.WhenAll(cluster.Hosts.Select(host => host.RestartAsync()));

        await cluster.ServingAsync([.. cluster.Hosts]);
        Assert.Null(await Application.PatientlyAsync(() => client.TryOpenAsync("calls")));
    }

    [Theory(DisplayName = "A setting that is unknown, out of range or fixed is refused by its name")]
    [InlineData("checkpoint.replication.leese", "3s")]
    [InlineData("checkpoint.replication.lease", "1h")]
    [InlineData("checkpoint.store.level", "fsync")]
    public async Task Wrong_setting(string key, string value)
    {
        var refused = await Assert.ThrowsAsync<ArgumentException>(() => TestCluster.StartAsync(hocon: $"{key} = {value}"));

        Assert.Contains(key, refused.Message, StringComparison.Ordinal);
    }

    private static async Task<byte[]> ReadAsync(ICheckpoint calls) =>
        (await Application.PatientlyAsync(() => calls.ReadAsync("alice"))).ToArray();
}

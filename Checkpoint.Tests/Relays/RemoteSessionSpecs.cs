using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Relays;

/// <summary>.NET clients that reach the hosts directly over TCP.</summary>
[Trait("Category", "Long")]
public sealed class RemoteSessionSpecs : IAsyncLifetime
{
    private readonly HostCluster _cluster = HostCluster.Of(2);

    public Task InitializeAsync()
    {
        _cluster.Settings.AddRange(["checkpoint.gateway.endpoint=0", "checkpoint.sessions.silence-max=60s"]);
        return _cluster.RunAsync(0);
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact(DisplayName = "R3: a write that timed out at one host does not land after the client's next write through another")]
    public async Task Late_write()
    {
        using var port = new ForwardedPort(_cluster.AddressOf(0));
        await using var client = await ConnectAsync(port.Address);
        var checkpoint = await client.OpenOrCreateAsync("ordered");
        await _cluster.RunAsync(1);
        var stall = new TaskCompletionSource();
        port.Stall(stall.Task);

        Assert.Equal(AisStatus.Timeout, await Application.StatusOfAsync(() => checkpoint.SetAsync("s", "first"u8.ToArray())));
        await checkpoint.SetAsync("s", "second"u8.ToArray());
        stall.SetResult();
        await _cluster.SaveAsync(0, "later");

        Assert.Equal("second", (await _cluster.CommandAsync(0, "get", "ordered", "s")).Out);
    }

    [Fact(DisplayName = "R6: a remote program's collocated checkpoint and its active replica outlive the host that served it")]
    public async Task Collocated()
    {
        await using var client = await ConnectAsync(_cluster.AddressOf(0));
        var checkpoint = await client.OpenOrCreateAsync("mine", new() { Flags = CreationFlags.WriteActiveReplica | CreationFlags.Collocated });
        await checkpoint.SetActiveReplicaAsync();
        await _cluster.RunAsync(1);
        await checkpoint.SetAsync("s", "kept"u8.ToArray());

        _cluster.Started[0].Kill();
        await _cluster.Started[0].ExitCodeAsync();

        Assert.Equal("kept"u8.ToArray(), (await checkpoint.ReadAsync("s")).ToArray());
    }

    private ValueTask<CheckpointClient> ConnectAsync(string first) => CheckpointClient.ConnectAsync(new CheckpointClientOptions
    {
        ContactPoints = [first, _cluster.AddressOf(1)],
        SecretFile = TestSecret.File,
        Transport = ClientTransport.Tcp,
        ConnectTimeout = HostUnderTest.Patience,
        CallTimeout = HostUnderTest.Patience,
        SilenceMax = TimeSpan.FromSeconds(8),
    });
}

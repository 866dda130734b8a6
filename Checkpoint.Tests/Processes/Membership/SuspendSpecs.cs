using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Processes;

/// <summary>A machine with a host and an application is suspended for longer than their leases.</summary>
[Trait("Category", "Long")]
[Trait("Runs", "Alone")]
public sealed class SuspendSpecs
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(1.5);

    [Fact(DisplayName = "A suspend counts against leases: the leader is told, and neither the host nor its shared memory answers a read until the lease is renewed")]
    public async Task Leases_end()
    {
        using var suspend = await SimulatedSuspend.CreateAsync();
        await using var cluster = HostCluster.WithShortTimes(2, Lease, detection: TimeSpan.FromSeconds(10));
        var other = cluster.Start(1);
        foreach (var (name, value) in suspend.Variables)
            cluster.Variables[name] = value;
        await Task.WhenAll(cluster.Start(0).ReadyAsync(), other.ReadyAsync());
        using var application = new ChildApplication(
            ["Checkpoint:Transport=Socket", $"Checkpoint:SocketPath={cluster.SocketPath(0)}", "Checkpoint:SilenceMax=00:01:00"], suspend.Variables);
        await using var client = await CheckpointClient.ConnectAsync(
            new() { Transport = ClientTransport.Socket, SocketPath = cluster.SocketPath(0), SilenceMax = TimeSpan.FromMinutes(1) });
        await using var checkpoint = await client.OpenOrCreateAsync(ChildProgram.Name);
        await checkpoint.SetAsync(ChildProgram.Section, Bytes("before"));
        await application.RunAsync("lead");
        await ReadsSharedMemoryAsync();

        suspend.Begin();
        other.Pause(); // It renews no lease. In a larger cluster the others would go on without the suspended host.
        await Task.Delay(Lease * 1.2, TimeProvider.System);
        var shared = await application.RunAsync("read");
        var read = checkpoint.ReadSectionAsync(ChildProgram.Section).AsTask();
        await Task.WhenAny(read.WaitAsync(Lease / 3, TimeProvider.System));
        Assert.Equal(("asks the host", false, true), (shared, read.IsCompletedSuccessfully, application.Lines.Contains("leadership lost")));

        suspend.End();
        other.Resume();
        await ReadsSharedMemoryAsync(); // The two clocks differ from now on.
        await checkpoint.SetAsync(ChildProgram.Section, Bytes("after"));
        Assert.Equal("after", Text(await checkpoint.ReadAsync(ChildProgram.Section)));

        Task ReadsSharedMemoryAsync() => Eventually.TrueAsync("a read from shared memory", async () => await application.RunAsync("read") == "from shared memory");
    }
}

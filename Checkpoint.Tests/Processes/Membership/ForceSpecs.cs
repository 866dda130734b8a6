using Checkpoint.Client;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using CliExit = Checkpoint.Cli.ExitCode;
using HostExit = Checkpoint.Host.Lifecycle.ExitCode;

namespace Checkpoint.Tests.Processes;

/// <summary>What only an operator can know.</summary>
public sealed class ForceSpecs
{
    private const string Risk = "If node2 or node3 still runs and is only unreachable, both sides will accept writes";

    [Fact(DisplayName = "When two of three hosts are silent the third waits; by force it goes on with all content, and the two end when they come to")]
    [Trait("Category", "Long")]
    public async Task Two_of_three()
    {
        await using var cluster = HostCluster.Of(3);
        var hosts = await cluster.StartAllAsync();
        await using (var client = await ConnectAsync())
        await using (var checkpoint = await client.OpenOrCreateAsync("safCkpt=force"))
            await checkpoint.SetAsync("section", new byte[] { 7 });

        hosts[1].Pause(); // Their ports still take connections, so this machine's kernel knows nothing of a death.
        hosts[2].Pause();
        await UntilAsync(["status"], CliExit.NotServing);
        await Eventually.TrueAsync("the file ready is withdrawn", () => Task.FromResult(!File.Exists(Path.Combine(cluster.DataDirectory(0), "ready"))));
        Assert.Contains($"nothing was done. {Risk}", (await RunAsync("force", "node2", "node3")).Error, StringComparison.Ordinal);
        var forced = await UntilAsync(["force", "node2", "node3", "--yes"], CliExit.Ok); // Refused as long as they count as heard.
        Assert.Contains(Risk, forced.Error, StringComparison.Ordinal);
        await cluster.ReadyFileAsync(0);

        await using (var client = await ConnectAsync())
        await using (var checkpoint = await client.OpenAsync("safCkpt=force"))
        {
            Assert.Equal(new byte[] { 7 }, (await checkpoint.ReadAsync("section")).ToArray());
            await checkpoint.SetAsync("section", new byte[] { 8 });
        }

        hosts[1].Resume();
        hosts[2].Resume();
        Assert.Equal((HostExit.LeftOut, HostExit.LeftOut), (await hosts[1].ExitCodeAsync(), await hosts[2].ExitCodeAsync()));

        ValueTask<CheckpointClient> ConnectAsync() =>
            CheckpointClient.ConnectAsync(new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = cluster.SocketPath(0) });

        Task<CliRun> RunAsync(params string[] arguments) => CliRun.OfAsync([.. arguments, "--socket", cluster.SocketPath(0)]);

        async Task<CliRun> UntilAsync(string[] arguments, int exitCode)
        {
            var late = TimeProvider.System.GetTimestamp();
            CliRun run;
            while ((run = await RunAsync(arguments)).ExitCode != exitCode)
                Assert.True(TimeProvider.System.GetElapsedTime(late) < HostUnderTest.Patience, $"{run.Out}{run.Error}");
            return run;
        }
    }
}

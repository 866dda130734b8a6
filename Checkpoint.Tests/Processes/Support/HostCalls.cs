using Checkpoint.Client;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;

namespace Checkpoint.Tests.Processes;

/// <summary>What a program or an operator does at the socket of one host of a <see cref="HostCluster"/>.</summary>
internal static class HostCalls
{
    public static ValueTask<CheckpointClient> ConnectAsync(this HostCluster cluster, int host) => CheckpointClient.ConnectAsync(
        new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = cluster.SocketPath(host) });

    public static Task<CliRun> CommandAsync(this HostCluster cluster, int host, params string[] arguments) =>
        CliRun.OfAsync([.. arguments, "--socket", cluster.SocketPath(host)]);

    /// <summary>Repeats <c>checkpoint status</c> until it ends with this exit code.</summary>
    /// <returns>What it printed then.</returns>
    public static async Task<string> StatusAsync(this HostCluster cluster, int host, int exitCode)
    {
        CliRun? run = null;
        await Eventually.TrueAsync(
            $"status of node{host + 1} ends with {exitCode}",
            async () => (run = await cluster.CommandAsync(host, "status")).ExitCode == exitCode);
        return run!.Out;
    }

    /// <summary>Creates the checkpoint, with its name as the content of one section.</summary>
    public static async Task SaveAsync(this HostCluster cluster, int host, params string[] names)
    {
        await using var client = await ConnectPatientlyAsync(cluster, host);
        foreach (var name in names)
        {
            await using var checkpoint = await client.OpenOrCreateAsync($"safCkpt={name}");
            await checkpoint.SetAsync("name", System.Text.Encoding.UTF8.GetBytes(name));
        }
    }

    /// <summary>Each has what <see cref="SaveAsync"/> wrote, and takes a write.</summary>
    public static async Task AssertSavedAsync(this HostCluster cluster, int host, params string[] names)
    {
        await using var client = await ConnectPatientlyAsync(cluster, host);
        foreach (var name in names)
        {
            await using var checkpoint = await client.OpenAsync($"safCkpt={name}");
            Assert.Equal(name, System.Text.Encoding.UTF8.GetString((await checkpoint.ReadAsync("name")).Span));
            await checkpoint.SetAsync("seen", new byte[] { 1 });
        }
    }

    /// <summary>Becomes the leader of a name for a moment.</summary>
    public static async Task<long> FencingAsync(this HostCluster cluster, int host)
    {
        await using var client = await cluster.ConnectAsync(host);
        return await client.RunAsActiveAsync("job", (fencing, _) => Task.FromResult(fencing)).WaitAsync(HostUnderTest.Patience);
    }

    /// <summary>Starts the host, and waits until it is ready.</summary>
    public static async Task<HostUnderTest> RunAsync(this HostCluster cluster, int host, params string[] settings)
    {
        var started = cluster.Start(host, settings);
        await started.ReadyAsync();
        return started;
    }

    /// <returns>Its exit code after SIGTERM.</returns>
    public static Task<int> StopAsync(this HostUnderTest host)
    {
        host.Term();
        return host.ExitCodeAsync();
    }

    public static Task<string> LogsAsync(this HostUnderTest host, string text) =>
        host.LineAsync($"line with '{text}'", line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Repeats <c>checkpoint status</c> until it prints the text.</summary>
    public static Task ShowsAsync(this HostCluster cluster, int host, string text) =>
        Eventually.TrueAsync(text, async () => (await cluster.CommandAsync(host, "status")).Out.Contains(text, StringComparison.Ordinal));

    /// <summary>For calls to a healthy host, which a busy machine can stall for seconds.</summary>
    private static ValueTask<CheckpointClient> ConnectPatientlyAsync(HostCluster cluster, int host) => CheckpointClient.ConnectAsync(
        new CheckpointClientOptions
        {
            Transport = ClientTransport.Socket,
            SocketPath = cluster.SocketPath(host),
            SilenceMax = TestTimes.Default,
        });
}

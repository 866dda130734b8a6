using System.Diagnostics;
using Checkpoint.Client;

namespace Checkpoint.Trials.Restarts;

/// <summary>All hosts serve in one view, which names all of them.</summary>
public static class OneView
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ConnectPatience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CallPatience = TimeSpan.FromSeconds(10);

    /// <returns>What is not so at the end of the time, or null as soon as it is.</returns>
    public static async Task<string?> FaultAsync(IReadOnlyList<TrialHost> hosts, TimeSpan patience, CancellationToken cancel)
    {
        for (var since = Stopwatch.StartNew(); ; await Task.Delay(Look, TimeProvider.System, cancel))
        {
            var views = await Task.WhenAll(hosts.Select(host => ViewOfAsync(host, cancel)));
            if (views.Distinct().Count() == 1 && views[0].EndsWith($" of {hosts.Count}", StringComparison.Ordinal))
                return null;
            if (since.Elapsed > patience)
                return $"no common view: {string.Join("; ", views)}";
        }
    }

    private static async Task<string> ViewOfAsync(TrialHost host, CancellationToken cancel)
    {
        var options = new CheckpointClientOptions
        {
            Transport = ClientTransport.Socket, SocketPath = host.Socket, ClientName = "trial-view", ConnectTimeout = ConnectPatience, CallTimeout = CallPatience,
        };
        try
        {
            await using var client = await CheckpointClient.ConnectAsync(options, cancel);
            var status = await client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
            return status.Serving ? $"view {status.ViewNumber} of {status.Nodes.Count(node => node.InView)}" : $"{host.Name} does not serve";
        }
        catch (CheckpointException fault)
        {
            return $"{host.Name}: {fault.Message}";
        }
    }
}

using Checkpoint.Client;

namespace Checkpoint.Trials.Faults;

/// <summary>Which hosts the others could be lost to without harm.</summary>
public static class HostViews
{
    /// <summary>Between two questions.</summary>
    public static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);

    /// <summary>A host that takes longer to say what it is does not count.</summary>
    private static readonly TimeSpan AnswerPatience = TimeSpan.FromSeconds(1);

    /// <returns>Those that serve together in the newest view and hold every checkpoint.</returns>
    public static async Task<IReadOnlyList<TrialHost>> WholeAsync(IReadOnlyList<TrialHost> hosts, CancellationToken cancel)
    {
        var views = await Task.WhenAll(hosts.Select(host => ServedViewAsync(host, cancel)));
        return [.. hosts.Where((_, i) => views[i] > 0 && views[i] == views.Max())];
    }

    /// <returns>0 when it does not serve, or is not filled yet.</returns>
    private static async Task<long> ServedViewAsync(TrialHost host, CancellationToken cancel)
    {
        if (!host.IsReady)
            return 0;
        try
        {
            await using var client = await CheckpointClient.ConnectAsync(
                new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Socket, ClientName = "trial-view", ConnectTimeout = AnswerPatience, CallTimeout = AnswerPatience },
                cancel);
            var status = await client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
            return status.Serving ? status.ViewNumber : 0;
        }
        catch (CheckpointException)
        {
            return 0; // It has ended, or just begins.
        }
    }
}

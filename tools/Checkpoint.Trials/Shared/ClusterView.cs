namespace Checkpoint.Trials;

/// <summary>Asks hosts in which view they serve.</summary>
public static class ClusterView
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>Waits until all hosts serve in one view, which names all of them.</summary>
    /// <returns>Null, or how they differ if the time is over.</returns>
    public static Task<string?> DisagreementAsync(IReadOnlyList<TrialHost> hosts, TimeSpan limit, CancellationToken cancel) =>
        Wait.UntilAsync(async () =>
        {
            var views = await Task.WhenAll(hosts.Select(host => ViewOfAsync(host, 10 * Second, cancel)));
            return views.All(view => view == views[0] && view.Hosts == hosts.Count) ? null : $"no common view: {string.Join("; ", views)}";
        }, limit, cancel);

    /// <returns>The hosts that serve together in the newest view, hold every checkpoint, and answer within a second.</returns>
    public static async Task<IReadOnlyList<TrialHost>> WholeAsync(IEnumerable<TrialHost> hosts, CancellationToken cancel)
    {
        var ready = hosts.Where(host => host.IsReady).ToList();
        var views = await Task.WhenAll(ready.Select(host => ViewOfAsync(host, Second, cancel)));
        return [.. ready.Where((_, index) => views[index].Number > 0 && views[index].Number == views.Max(view => view.Number))];
    }

    private static async Task<ServedView> ViewOfAsync(TrialHost host, TimeSpan timeout, CancellationToken cancel)
    {
        try
        {
            var options = host.LocalOptions with { ConnectTimeout = Second, CallTimeout = timeout };
            await using var client = await CheckpointClient.ConnectAsync(options, cancel);
            var status = await client.Calls.CallAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
            return status.Serving ? new(status.ViewNumber, status.Nodes.Count(node => node.InView), "") : new(0, 0, "it does not serve");
        }
        catch (CheckpointException failure)
        {
            return new(0, 0, failure.Message);
        }
    }

    private sealed record ServedView(long Number, int Hosts, string Trouble);
}

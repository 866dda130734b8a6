namespace Checkpoint.Trials.Relays;

/// <summary>The relays of a trial, which are killed when this is disposed of.</summary>
internal sealed class RelayGroup(TrialCluster cluster, int count) : IAsyncDisposable
{
    public IReadOnlyList<TrialHost> All { get; } = [.. Enumerable.Range(0, count).Select(cluster.Hosts[0].Relay)];

    /// <summary>One at a time, so that the hosts keep a core.</summary>
    public static async Task StartAsync(IEnumerable<TrialHost> processes, CancellationToken cancel)
    {
        foreach (var process in processes)
        {
            process.Start();
            await process.ReadyAsync(cancel);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var relay in All)
            await relay.DisposeAsync();
    }
}

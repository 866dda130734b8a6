using Checkpoint.Cli.Connection;
using Checkpoint.Client;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Finds the checkpoints that are in use. A host keeps a checkpoint open after its last Redis client has gone, so that the next one needs
/// no journal. Such a handle does not count, so the hosts are asked to close it.
/// </summary>
internal static class OpenCheckpoints
{
    /// <summary>The hosts do not answer, and a program's handle never closes, so only time tells the two apart.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public static async Task<IReadOnlyList<CheckpointName>> FindAsync(
        HostLink link, IEnumerable<CheckpointName> names, TimeProvider clock, CancellationToken cancel)
    {
        var open = await OpenOnesAsync(link, names, cancel);

        var mayClose = open.Count > 0 && open.TrueForAll(detail => detail.RetentionDuration >= SessionProtocol.CloseUnused.RetentionMin);
        var began = clock.GetTimestamp();
        while (mayClose && open.Count > 0 && clock.GetElapsedTime(began) < Patience)
        {
            foreach (var detail in open)
                await link.CallAsync(client => client.Calls.CallAsync(new SessionProtocol.CloseUnused(detail.Name), cancel), cancel);
            await Task.Delay(Pause, clock, cancel);
            open = await OpenOnesAsync(link, open.Select(detail => detail.Name), cancel);
        }

        return open.ConvertAll(detail => detail.Name);
    }

    private static async Task<List<SessionProtocol.CheckpointDetail>> OpenOnesAsync(
        HostLink link, IEnumerable<CheckpointName> names, CancellationToken cancel)
    {
        List<SessionProtocol.CheckpointDetail> details = [];
        foreach (var name in names)
            if (await link.CallAsync(client => client.TryShowAsync(name, cancel), cancel) is { NumOpeners: > 0 } detail)
                details.Add(detail);
        return details;
    }
}

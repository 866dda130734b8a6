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

    /// <param name="skipsFollowed">A checkpoint does not count if all its handles follow the name.</param>
    public static async Task<IReadOnlyList<CheckpointName>> FindAsync(
        HostLink link, IEnumerable<CheckpointName> names, bool skipsFollowed, TimeProvider clock, CancellationToken cancel)
    {
        var open = await OpenOnesAsync(link, names, skipsFollowed, cancel);

        var mayClose = open.Count > 0 && open.TrueForAll(detail => detail.RetentionDuration >= SessionProtocol.CloseUnused.RetentionMin);
        var began = clock.GetTimestamp();
        while (mayClose && open.Count > 0 && clock.GetElapsedTime(began) < Patience)
        {
            foreach (var detail in open)
                await link.CallAsync(client => client.Calls.CallAsync(new SessionProtocol.CloseUnused(detail.Name), cancel), cancel);
            await Task.Delay(Pause, clock, cancel);
            open = await OpenOnesAsync(link, open.Select(detail => detail.Name), skipsFollowed, cancel);
        }

        return open.ConvertAll(detail => detail.Name);
    }

    /// <summary>Whether all programs that have the checkpoint open would go on with its successor.</summary>
    public static async Task<bool> IsOnlyFollowedAsync(HostLink link, CheckpointName name, CancellationToken cancel)
    {
        const OpenFlags Question = OpenFlags.Read | OwnOpenFlags.KeepsImport | OwnOpenFlags.Imports;
        try
        {
            if (await link.CallAsync(client => client.TryOpenAsync(name, Question, cancel), cancel) is { } opened)
                await link.CloseAsync(opened, cancel);
            return true;
        }
        catch (CheckpointException refused) when (refused.Status == AisStatus.Busy)
        {
            return false;
        }
    }

    private static async Task<List<SessionProtocol.CheckpointDetail>> OpenOnesAsync(
        HostLink link, IEnumerable<CheckpointName> names, bool skipsFollowed, CancellationToken cancel)
    {
        List<SessionProtocol.CheckpointDetail> details = [];
        foreach (var name in names)
        {
            if (await link.CallAsync(client => client.TryShowAsync(name, cancel), cancel) is not { NumOpeners: > 0 } detail)
                continue;
            if (!skipsFollowed || !await IsOnlyFollowedAsync(link, name, cancel))
                details.Add(detail);
        }

        return details;
    }
}

using Checkpoint.Cli.Output;
using Checkpoint.Client;

namespace Checkpoint.Cli.Serving;

/// <summary>Retention runs on while <c>serve</c> is stopped, so restored content may be deleted as soon as the restore grace ends.</summary>
internal static class RestoredContent
{
    private const int NamedMax = 10;

    /// <summary>Each takes a call that starts its entity.</summary>
    private const int CheckedMax = 500;

    /// <returns>A warning for each checkpoint with content that is not kept forever.</returns>
    public static async Task<List<string>> WarningsAsync(CheckpointClientOptions hosts, long startedAt, CancellationToken cancel)
    {
        List<string> warnings = [];
        try
        {
            await using var client = await CheckpointClient.ConnectAsync(hosts, cancel);
            foreach (var (index, row) in (await client.ListRowsAsync(cancel)).Where(row => row is { Unlinked: false, Sections: > 0 }).Index())
            {
                if (index == CheckedMax)
                    return [.. warnings, $"the retention of only {CheckedMax} restored checkpoints was checked; 'checkpoint export FILE' saves them all"];
                if (await client.TryShowAsync(row.Name, cancel) is not { RetentionDuration: not AisTime.End } found
                    || found.CreationTimestamp >= startedAt)
                    continue;
                if (warnings.Count == NamedMax)
                    return [.. warnings, "more restored checkpoints may be deleted; 'checkpoint export FILE' saves them all"];
                warnings.Add($"{row.Name} was restored, but is kept only {DurationText.Of(found.RetentionDuration)} after its last close. "
                    + "If that has passed, it is deleted in 5 minutes. "
                    + $"To keep it: checkpoint retention {EscapedText.Quoted(row.Name.ToString())} forever");
            }
        }
        catch (Exception failure) when (failure is OperationCanceledException or CheckpointException && cancel.IsCancellationRequested)
        {
            // The hosts are stopping, so nothing will be deleted in this run.
        }
        catch (CheckpointException failure)
        {
            warnings.Add($"the retention of restored checkpoints could not be checked: {failure.Reason}");
        }

        return warnings;
    }
}

using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>Gives each term of a leader job a handle that is bound to it, and ends the term if the checkpoint is replaced.</summary>
internal sealed class JobRole(
    CheckpointClient client, string name, CheckpointAttributes? attributes, Func<LeaderTerm, ICheckpoint, CancellationToken, Task> work)
{
    private static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(1);

    /// <exception cref="CheckpointException">BAD_HANDLE if the checkpoint was replaced.</exception>
    public Task RunAsync(CancellationToken cancel) => client.RunAsActiveAsync(name, LeadAsync, cancel);

    private async Task LeadAsync(long fencing, CancellationToken lost)
    {
        var term = new LeaderTerm(client, name, fencing);
        var handle = (await client.OpenByNameAsync(name, attributes, mayCreate: true, lost).ConfigureAwait(false))!;
        await using var closing = handle.ConfigureAwait(false);
        await term.FenceAsync(handle, lost).ConfigureAwait(false);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(lost);
        var working = work(term, handle, ended.Token);
        if (!await WatchAsync(handle, working, lost).ConfigureAwait(false))
        {
            await working.ConfigureAwait(false);
            return;
        }

        await ended.CancelAsync().ConfigureAwait(false);
        await working.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        throw new CheckpointException(AisStatus.BadHandle, $"{name} was unlinked or replaced");
    }

    /// <summary>A job that only reads, or that catches the errors of its writes, would go on with an unlinked checkpoint.</summary>
    /// <returns>True if the checkpoint was replaced; false if the work or the leadership has ended otherwise.</returns>
    private async Task<bool> WatchAsync(SessionCheckpoint handle, Task working, CancellationToken lost)
    {
        for (var hasFailed = false; !hasFailed;)
        {
            await working.WaitAsync(ProbeInterval, client.Calls.Clock, lost).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (working.IsCompletedSuccessfully || lost.IsCancellationRequested)
                return false;
            hasFailed = working.IsCompleted;
            if (await IsReplacedAsync(handle).ConfigureAwait(false))
                return true;
        }

        return false;
    }

    private async Task<bool> IsReplacedAsync(SessionCheckpoint handle)
    {
        using var polling = CallSpan.Suppress();
        var probe = new SessionProtocol.Commit(handle.Id, new ContentOp.Transaction([], []), handle.Term);
        var answer = await client.Calls.RunAsync(client.Calls.Make(probe, ProbeInterval), CancellationToken.None).ConfigureAwait(false);
        return answer.Status is AisStatus.BadOperation or AisStatus.BadHandle;
    }
}

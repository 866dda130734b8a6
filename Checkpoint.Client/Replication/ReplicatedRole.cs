using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>
/// One instance of an application with replicated state. It competes only with a current copy, so that a warm standby wins over one that
/// has just started.
/// <code>
///   opening --> catching up --> standing by --elected--> fencing --> catching up --> working --returned--> done
///      ^------------- the leadership is lost, a write has failed, or the checkpoint was replaced --'
/// </code>
/// </summary>
/// <param name="work">Its token is cancelled when the term ends.</param>
internal sealed class ReplicatedRole(
    CheckpointClient client, string name, CheckpointAttributes? attributes, Func<LeaderTerm, TermWriter, CancellationToken, Task> work)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private SectionCopy? _copy;
    private IncarnationId _announced;

    public async Task RunAsync(CancellationToken cancel)
    {
        try
        {
            Task? done;
            while ((done = await TryRunAsync(cancel).ConfigureAwait(false)) is null)
                await Task.Delay(Pause, client.Calls.Clock, cancel).ConfigureAwait(false);
            await done.ConfigureAwait(false);
        }
        finally
        {
            if (_copy is not null)
                await _copy.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <returns>The work, once it has ended by itself; null if everything begins again.</returns>
    private async Task<Task?> TryRunAsync(CancellationToken cancel)
    {
        try
        {
            // An open can take a write to the journal, so it comes before the election.
            var handle = (await client.OpenByNameAsync(name, attributes, mayCreate: true, cancel).ConfigureAwait(false))!;
            await using var closing = handle.ConfigureAwait(false);
            if (!handle.Attributes.Flags.HasFlag(CreationFlags.WriteAllReplicas))
                throw new CheckpointException(AisStatus.InvalidParam, $"{name} is asynchronous, so a failover could lose its state");

            _copy ??= new(client, name);
            var followed = await _copy.CatchUpAsync(cancel).ConfigureAwait(false);
            if (followed?.Incarnation != handle.Incarnation)
                return null;
            Announce(handle.Incarnation, _copy.Count);
            using var present = CancellationTokenSource.CreateLinkedTokenSource(cancel, followed.Ended);
            return await client.RunAsActiveAsync(name, (fencing, lost) => LeadAsync(handle, followed, fencing, lost), present.Token)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return null;
        }
        catch (CheckpointException passing) when (Passes(passing))
        {
            return null;
        }
    }

    private void Announce(IncarnationId incarnation, int sections)
    {
        if (_announced == default)
            client.Raised?.Invoke($"The copy of '{name}' is current with {sections} sections, so this instance stands by.");
        else if (_announced != incarnation)
            CheckpointClient.Warn(client, $"The checkpoint '{name}' was unlinked or lost. Its successor has {sections} sections.");
        _announced = incarnation;
    }

    private bool Passes(CheckpointException refusal) => client.Status != ConnectionStatus.Closed
        && (refusal.Status.IsOutageOrLostHandle() || refusal.Status == AisStatus.BadOperation || refusal.Cause == RefusalCause.TermEnded);

    /// <returns>The work if it has ended by itself; null if the term has ended first.</returns>
    private async Task<Task?> LeadAsync(SessionCheckpoint handle, FollowedCheckpoint followed, long fencing, CancellationToken lost)
    {
        var term = new LeaderTerm(client, name, fencing);
        await term.FenceAsync(handle, lost).ConfigureAwait(false);
        if (!await followed.TryCatchUpAsync(lost).ConfigureAwait(false))
            return null;

        using var ended = CancellationTokenSource.CreateLinkedTokenSource(lost);
        var writer = new TermWriter(handle, _copy!, failure =>
        {
            _ = ended.CancelAsync();
            CheckpointClient.Warn(client, $"The leader of '{name}' ends its term, because a write has failed: {failure.Message}");
        });
        var working = Task.Run(() => work(term, writer, ended.Token), CancellationToken.None);
        await working.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await writer.EndAsync().ConfigureAwait(false);

        // Work that is interrupted may well end with the exception of a write. Any other one is its own, and ends the role.
        if (working.Exception?.InnerException is not (null or CheckpointException or OperationCanceledException))
            await working.ConfigureAwait(false);
        return ended.IsCancellationRequested ? null : working;
    }
}

using Checkpoint.Client.Following;

namespace Checkpoint.Client;

/// <summary>One of the checkpoints that a <see cref="NamedFollower"/> follows in turn.</summary>
internal sealed class FollowedCheckpoint : IDisposable
{
    private readonly CancellationTokenSource _ended = new();
    private readonly CancellationTokenRegistration _stop;
    private readonly Follower _follower;
    private readonly bool _isSynchronous;

    public FollowedCheckpoint(SessionCheckpoint handle, FollowerState state, CancellationToken stop)
    {
        _follower = handle.CreateFollower(state);
        _isSynchronous = handle.Attributes.Flags.HasFlag(CreationFlags.WriteAllReplicas);
        _stop = stop.Register(End);
        Incarnation = handle.Incarnation;
    }

    public IncarnationId Incarnation { get; }

    /// <summary>The checkpoint is unlinked or gone, or the follower has stopped.</summary>
    public CancellationToken Ended => _ended.Token;

    /// <summary>Whether a refusal means that the name has to be opened again.</summary>
    public static bool IsEnd(CheckpointException refusal) =>
        refusal.Status is AisStatus.BadHandle or AisStatus.BadOperation or AisStatus.NotExist or AisStatus.Library or AisStatus.NoMemory;

    public IAsyncEnumerable<List<FollowedSection>> RunAsync() => _follower.RunAsync(Ended);

    /// <summary>The token's callbacks may be the application's, so they do not run on the caller's thread.</summary>
    public void End() => _ = _ended.CancelAsync();

    /// <returns>False if the checkpoint has ended first.</returns>
    public async Task<bool> TryCatchUpAsync(CancellationToken cancel)
    {
        if (await TryAskTargetAsync(cancel).ConfigureAwait(false) is not { } target)
            return false;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, Ended);
        await _follower.ReachAsync(target).WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancel.ThrowIfCancellationRequested();
        return !Ended.IsCancellationRequested;
    }

    /// <returns>The position that has all acknowledged updates; null if the checkpoint has ended.</returns>
    private async Task<long?> TryAskTargetAsync(CancellationToken cancel)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, Ended);
        try
        {
            var target = await _follower.AskTargetAsync(_isSynchronous, either.Token).ConfigureAwait(false);
            if (!target.IsUnlinked)
                return target.Position;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return null;
        }
        catch (CheckpointException refused) when (refused.Status == AisStatus.Library)
        {
            // The host has quarantined its replica. That ends the subscription too, and the next attempt then comes after a pause.
            await new TaskCompletionSource().Task.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancel.ThrowIfCancellationRequested();
        }
        catch (CheckpointException)
        {
            // The next open reports the cause if it lasts.
        }

        End();
        return null;
    }

    /// <summary>The source of <see cref="Ended"/> stays, because a leader may still hold its token. It has no timer.</summary>
    public void Dispose() => _stop.Dispose();
}

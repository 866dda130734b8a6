using Checkpoint.Client.Connection;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>
/// The library's handle of whatever checkpoint has a name. The first caller opens it, and a failed attempt is not kept. A caller who gets
/// BAD_HANDLE drops it, and the next one opens the name again. Thread-safe.
/// </summary>
/// <param name="open">Opens with <see cref="CheckpointOwner.FollowNameAsync"/>.</param>
internal sealed class NamedHandle(ICheckpointClient client, Func<Task<ICheckpoint>> open)
{
    private readonly Lock _gate = new();
    private readonly HashSet<IncarnationId> _unlinked = [];
    private volatile Task<ICheckpoint>? _opened;
    private volatile ICheckpoint? _dropped;

    /// <summary>Null unless an open is under way or has succeeded.</summary>
    public Task<ICheckpoint>? Current => _opened is { IsFaulted: false, IsCanceled: false } opened ? opened : null;

    /// <summary>The handle that is open or was open last; null before the first.</summary>
    public ICheckpoint? Last => _opened is { IsCompletedSuccessfully: true } opened ? opened.Result : _dropped;

    /// <summary>One attempt for all who wait for it, so none of them can cancel it.</summary>
    public Task<ICheckpoint> Open()
    {
        lock (_gate)
        {
            if (Current is { } current)
                return current;
            var opened = _opened = open();
            BlockingCalls.RunUnblocked(() => _ = ReplaceAfterUpgradeAsync(opened));
            return opened;
        }
    }

    /// <summary>Whether the checkpoint is gone or replaced, so that nothing was done and another open can help.</summary>
    public bool IsLost(CheckpointException failure) => failure.Status == AisStatus.BadHandle && client.Status != ConnectionStatus.Closed;

    /// <summary>Whether an operator has removed that checkpoint, rather than a failure.</summary>
    public bool WasUnlinked(IncarnationId incarnation)
    {
        lock (_gate)
            return _unlinked.Contains(incarnation);
    }

    /// <summary>Closes the handle in the background, because an unlinked checkpoint keeps its memory until then.</summary>
    public void Drop(Task<ICheckpoint> opened, CheckpointException? cause = null)
    {
        if (!opened.IsCompletedSuccessfully)
            return;
        lock (_gate)
        {
            if (OwnOpenFlags.IsUnlinked(cause?.Reason))
                _unlinked.Add(opened.Result.Incarnation);
            if (_opened != opened)
                return;
            _dropped = opened.Result;
            _opened = null;
        }

        BlockingCalls.RunUnblocked(() => _ = opened.Result.DisposeAsync().AsTask());
    }

    /// <summary>A handle that was opened with the protocol of 0.9 cannot follow the name, so another one takes its place.</summary>
    private async Task ReplaceAfterUpgradeAsync(Task<ICheckpoint> opened)
    {
        await ((Task)opened).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opened is not { IsCompletedSuccessfully: true, Result: SessionCheckpoint { FollowsName: false } plain })
            return;
        while (true)
        {
            await Task.Delay(OwnerRaise.RetryInterval, OwnerRaise.ClockOf(client)).ConfigureAwait(false);
            if (_opened != opened || client.Status == ConnectionStatus.Closed)
                return;
            try
            {
                if (!await plain.Client.HasProtocolAsync(ProtocolFor.Standbys, CancellationToken.None).ConfigureAwait(false))
                    continue;

                // The new handle is open before the old one closes, or a short retention would delete the checkpoint.
                Replace(opened, await open().ConfigureAwait(false));
                return;
            }
            catch (CheckpointException failure) when (failure.Status.IsOutageOrShortage())
            {
                // The old handle still works, and the next round tries again.
            }
            catch (CheckpointException)
            {
                Drop(opened); // The next call opens the name, and its caller hears why that fails.
                return;
            }
        }
    }

    private void Replace(Task<ICheckpoint> old, ICheckpoint next)
    {
        var unused = next;
        lock (_gate)
        {
            if (_opened == old)
                (_opened, unused) = (Task.FromResult(next), old.Result);
        }

        _ = unused.DisposeAsync().AsTask();
    }
}

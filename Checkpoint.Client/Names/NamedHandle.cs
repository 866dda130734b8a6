using Checkpoint.Client.Connection;

namespace Checkpoint.Client;

/// <summary>
/// The library's handle of whatever checkpoint has a name. The first caller opens it, and a failed attempt is not kept. A caller who gets
/// BAD_HANDLE drops it, and the next one opens the name again. Thread-safe.
/// </summary>
/// <param name="open">Opens with <see cref="CheckpointOwner.Following"/>.</param>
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
            return Current ?? (_opened = open());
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
            if (cause?.Cause == RefusalCause.Unlinked)
                _unlinked.Add(opened.Result.Incarnation);
            if (_opened != opened)
                return;
            _dropped = opened.Result;
            _opened = null;
        }

        BlockingCalls.RunUnblocked(() => _ = opened.Result.DisposeAsync().AsTask());
    }
}

using System.Runtime.CompilerServices;

namespace Checkpoint.Client;

/// <summary>A subscription to whatever checkpoint has a name. When that is replaced, it continues on the new one with a gap.</summary>
/// <param name="handle">Is its own, so that it sees the writes of all the application's other handles.</param>
/// <param name="ended">Is told of its disposal.</param>
internal sealed class NamedChanges(ICheckpointClient client, NamedHandle handle, Action<NamedChanges> ended) : ICheckpointChanges
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource _end = new();
    private Task<ICheckpoint> _opened = null!;
    private ICheckpointChanges _changes = null!;
    private volatile bool _isClosed;
    private bool _isLost;

    public SectionPosition Position => _changes.Position;

    /// <param name="after">Null is from now on.</param>
    public async ValueTask BeginAsync(SectionPosition? after, CancellationToken cancel)
    {
        var opened = handle.Open();
        try
        {
            var checkpoint = await opened.WaitAsync(cancel).ConfigureAwait(false);
            var subscribing = after is { } position ? checkpoint.ChangesAsync(position, cancel) : checkpoint.ChangesAsync(cancel);
            (_changes, _opened) = (await subscribing.ConfigureAwait(false), opened);
        }
        catch (CheckpointException lost) when (handle.IsLost(lost))
        {
            handle.Drop(opened);
            throw;
        }
    }

    public IAsyncEnumerator<CheckpointChange> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        ReadAsync(cancellationToken).GetAsyncEnumerator(CancellationToken.None);

    /// <summary>Ends it with BAD_HANDLE, as the close of any handle does.</summary>
    public ValueTask CloseAsync()
    {
        _isClosed = true;
        return DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        ended(this);
        await _end.CancelAsync().ConfigureAwait(false);
        if (handle.Current is not { } opened)
            return;
        var closing = CloseAsync(opened);
        if (opened.IsCompleted)
            await closing.ConfigureAwait(false);
    }

    private async Task CloseAsync(Task<ICheckpoint> opened)
    {
        await ((Task)opened).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (opened.IsCompletedSuccessfully)
            await opened.Result.DisposeAsync().ConfigureAwait(false);
        handle.Drop(opened);
    }

    private async IAsyncEnumerable<CheckpointChange> ReadAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel, _end.Token);
        while (!_end.IsCancellationRequested)
        {
            var changes = _changes.GetAsyncEnumerator(stop.Token);
            await using (changes.ConfigureAwait(false))
            {
                while (await MoveAsync(changes, cancel, stop.Token).ConfigureAwait(false))
                    yield return changes.Current;
            }
        }

        if (_isClosed)
            throw new CheckpointException(AisStatus.BadHandle, "the handle was closed");
    }

    /// <returns>False if the subscription has ended, or continues with another stream.</returns>
    private async ValueTask<bool> MoveAsync(IAsyncEnumerator<CheckpointChange> changes, CancellationToken cancel, CancellationToken stop)
    {
        try
        {
            if (!_isLost && await TryMoveAsync(changes).ConfigureAwait(false))
                return true;
            _isLost = true;
            await ResumeAsync(stop).ConfigureAwait(false);
            _isLost = false;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            if (_end.IsCancellationRequested)
                await DisposeAsync().ConfigureAwait(false); // The disposal may have missed an open that had just begun.
            cancel.ThrowIfCancellationRequested();
        }

        return false;
    }

    private async ValueTask<bool> TryMoveAsync(IAsyncEnumerator<CheckpointChange> changes)
    {
        try
        {
            return await changes.MoveNextAsync().ConfigureAwait(false);
        }
        catch (CheckpointException lost) when (handle.IsLost(lost))
        {
            return false;
        }
    }

    /// <summary>Waits out an import or an outage. A position of another checkpoint gives the gap.</summary>
    private async Task ResumeAsync(CancellationToken stop)
    {
        using var polling = CallSpan.Suppress();
        handle.Drop(_opened);
        while (true)
        {
            stop.ThrowIfCancellationRequested();
            try
            {
                await BeginAsync(Position, stop).ConfigureAwait(false);
                return;
            }
            catch (CheckpointException failure) when (failure.Status.IsOutage() || handle.IsLost(failure))
            {
                await Task.Delay(Pause, OwnerRaise.ClockOf(client), stop).ConfigureAwait(false);
            }
        }
    }
}

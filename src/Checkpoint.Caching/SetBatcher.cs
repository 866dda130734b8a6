using Checkpoint.Client.Connection;

namespace Checkpoint.Caching;

/// <summary>
/// Sends concurrent small sets as one transaction, which costs the hosts less than an update for each. A set is sent alone and at once if
/// no other is in flight, if it is large, or if its caller is synchronous and so must not depend on the thread pool.
/// </summary>
internal sealed class SetBatcher
{
    /// <summary>While this many updates are in flight, a batch waits unless it is full.</summary>
    private const int InFlightMax = 2;

    private const int EntryMaxBytes = 8 * 1024;
    private const int FullBytes = 32 * 1024;
    private const int FullEntries = 64;

    private readonly Lock _gate = new();
    private Batch? _waiting;
    private int _inFlight;

    public ValueTask SetAsync(ICheckpoint checkpoint, SectionId id, byte[] content, SectionExpiration expiration, CancellationToken cancel)
    {
        SendEarlierSet(id);
        return BlockingCalls.AreOn || content.Length > EntryMaxBytes
            ? checkpoint.SetAsync(id, content, expiration, cancel: cancel)
            : SetSmallAsync(checkpoint, id, content, expiration, cancel);
    }

    /// <summary>Keeps the writes of one key in their order, even if the earlier one was not awaited or was cancelled.</summary>
    public void SendEarlierSet(SectionId id)
    {
        lock (_gate)
        {
            if (_waiting is not null && _waiting.Ids.Contains(id))
                BlockingCalls.RunUnblocked(SendWaiting);
        }
    }

    private async ValueTask SetSmallAsync(
        ICheckpoint checkpoint, SectionId id, byte[] content, SectionExpiration expiration, CancellationToken cancel)
    {
        var batch = Join(checkpoint, id, content, expiration);
        if (batch is null)
        {
            await RunInFlightAsync(() => checkpoint.SetAsync(id, content, expiration, cancel: cancel)).ConfigureAwait(false);
            return;
        }

        try
        {
            await batch.Done.Task.WaitAsync(cancel).ConfigureAwait(false);
        }
        catch (CheckpointException refused) when (!refused.Status.IsOutage())
        {
            // Nothing was applied, and the cause may be another entry of the batch.
            await checkpoint.SetAsync(id, content, expiration, cancel: cancel).ConfigureAwait(false);
        }
    }

    /// <returns>Null if the caller is to send its set alone, which already counts as in flight.</returns>
    private Batch? Join(ICheckpoint checkpoint, SectionId id, byte[] content, SectionExpiration expiration)
    {
        lock (_gate)
        {
            if (_waiting is not null && !_waiting.Takes(checkpoint, id))
                SendWaiting();
            if (_waiting is null && _inFlight == 0)
            {
                _inFlight++;
                return null;
            }

            if (_waiting is null)
            {
                _waiting = new(checkpoint);
                SendSoon();
            }

            _waiting.Add(id, content, expiration);
            return _waiting;
        }
    }

    /// <summary>The send goes behind the thread pool's present work, which may add sets. The caller holds the lock.</summary>
    private void SendSoon()
    {
        if (_waiting is not null && _inFlight < InFlightMax)
            ThreadPool.UnsafeQueueUserWorkItem(static batcher => batcher.SendIfFree(), this, preferLocal: false);
    }

    private void SendIfFree()
    {
        lock (_gate)
        {
            if (_waiting is not null && _inFlight < InFlightMax)
                SendWaiting();
        }
    }

    /// <summary>The caller holds the lock, so no later write reaches the client before this batch.</summary>
    private void SendWaiting()
    {
        var batch = _waiting!;
        _waiting = null;
        _inFlight++;
        _ = RunInFlightAsync(batch.CommitAsync).ContinueWith(
            batch.Done.SetFromTask, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }

    private async Task RunInFlightAsync(Func<ValueTask> update)
    {
        try
        {
            await update().ConfigureAwait(false);
        }
        catch (CheckpointException outage) when (outage.Status.IsOutage())
        {
            // The waiting callers decide whether to retry. Otherwise their own timeout would follow this one.
            lock (_gate)
            {
                _waiting?.Done.SetException(
                    new CheckpointException(AisStatus.TryAgain, $"it waited for a write that ended in {outage.Status}"));
                _waiting = null;
            }

            throw;
        }
        finally
        {
            lock (_gate)
            {
                _inFlight--;
                SendSoon();
            }
        }
    }

    private sealed class Batch(ICheckpoint checkpoint)
    {
        private readonly CheckpointTransaction _transaction = new();
        private int _bytes;

        public HashSet<SectionId> Ids { get; } = [];

        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool Takes(ICheckpoint target, SectionId id) =>
            target == checkpoint && _bytes < FullBytes && Ids.Count < FullEntries && !Ids.Contains(id);

        public void Add(SectionId id, byte[] content, SectionExpiration expiration)
        {
            Ids.Add(id);
            _bytes += content.Length;
            _transaction.Set(id, content, expiration);
        }

        public ValueTask CommitAsync() => checkpoint.CommitAsync(_transaction);
    }
}

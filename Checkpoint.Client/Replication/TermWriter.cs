using Checkpoint.Client.Following;

namespace Checkpoint.Client;

/// <summary>Runs the <see cref="LeaderWrites"/> of one term on a bound handle, and reads the copy through them. Thread-safe.</summary>
/// <param name="onFailed">Ends the term, because the copy has writes that the hosts may lack.</param>
internal sealed class TermWriter(SessionCheckpoint bound, SectionCopy copy, Action<CheckpointException> onFailed)
{
    /// <summary>A leader that does not wait for its writes must not fill its own memory during an outage.</summary>
    private const long UnsavedBytesMax = 256 << 20;

    private readonly LeaderWrites _writes = new();
    private CheckpointException? _end;
    private Task _learning = Task.CompletedTask;

    public int Count
    {
        get
        {
            lock (_writes)
                return copy.CountWith(_writes.Newest);
        }
    }

    private Task LastBatch => _writes.Last?.Saved.Task ?? Task.CompletedTask;

    public ReadOnlyMemory<byte>? Find(SectionId id)
    {
        lock (_writes)
        {
            Forget();
            return _writes.Find(id) is { } write ? write.Data : copy.Find(id);
        }
    }

    public Dictionary<SectionId, ReadOnlyMemory<byte>> Snapshot()
    {
        lock (_writes)
        {
            Forget();
            var sections = copy.Snapshot();
            foreach (var write in _writes.Newest)
            {
                if (write.Data is { } data)
                    sections[write.Id] = data;
                else
                    sections.Remove(write.Id);
            }

            return sections;
        }
    }

    /// <returns>It ends when the hosts have the writes.</returns>
    public Task Write(IReadOnlyList<SectionWrite> writes)
    {
        WriteBatch batch;
        WriteBatch? sent;
        lock (_writes)
        {
            Forget();
            if (_end is not null)
                return Task.FromException(_end);
            if (RefusalOf(writes) is { } refusal)
                throw refusal; // In a task that nobody awaits it would be lost, and later writes would still be saved.
            batch = _writes.Add(writes);
            sent = _writes.Send();
        }

        if (sent is not null)
            _ = SendAsync(sent);
        return batch.Saved.Task;
    }

    /// <summary>Ends when the hosts have all writes so far. It fails after the term, whose last writes may have been refused.</summary>
    public async Task SavedAsync()
    {
        Task saved;
        lock (_writes)
            saved = _end is null ? LastBatch : Task.FromException(_end);
        try
        {
            await saved.ConfigureAwait(false);
        }
        catch (CheckpointException)
        {
            // The status of the last write says nothing about the earlier ones, so it must not reach this caller. onFailed has reported it.
            throw new CheckpointException(AisStatus.Timeout, "the term has ended, and the next one shows which writes were saved");
        }
    }

    /// <summary>Refuses further writes, and waits for the outcome of the others, which their writers get.</summary>
    public async Task EndAsync()
    {
        lock (_writes)
            _end ??= NotApplied("its term has ended");
        await LastBatch.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static CheckpointException NotApplied(string why) => new(AisStatus.TryAgain, $"the write was not applied, because {why}");

    private static CheckpointTransaction TransactionOf(WriteBatch batch)
    {
        var transaction = new CheckpointTransaction();
        foreach (var write in batch.Writes.Values)
            _ = write.Data is { } data ? transaction.Set(write.Id, data, write.Expiration) : transaction.Delete(write.Id);
        return transaction;
    }

    private void Forget() => _writes.OnFollowed(copy.Applied);

    /// <summary>A refusal by the hosts would end the term, so what the checkpoint's limits forbid is refused here.</summary>
    private CheckpointException? RefusalOf(IReadOnlyList<SectionWrite> writes)
    {
        if (_writes.UnsavedBytes > UnsavedBytesMax)
            return NotApplied($"{_writes.UnsavedBytes} bytes are not saved yet, and the limit is {UnsavedBytesMax}");
        if (BeyondLimits(writes, bound.Attributes) is not var (status, reason))
            return null;

        // An operator may have raised the limits, which the handle learns only with the status.
        if (_learning.IsCompleted)
            _learning = bound.GetStatusAsync().AsTask();
        return new(status, $"{reason}: nothing was written. 'checkpoint raise' raises the limit");
    }

    private (AisStatus Status, string Reason)? BeyondLimits(IReadOnlyList<SectionWrite> writes, CheckpointAttributes limits)
    {
        foreach (var (id, data, _) in writes)
        {
            if (id.Length > limits.MaxSectionIdSize && data is not null)
                return (AisStatus.InvalidParam, $"a section id of {id.Length} bytes is above MaxSectionIdSize {limits.MaxSectionIdSize}");
            if (data?.Length > limits.MaxSectionSize)
                return (AisStatus.InvalidParam, $"{data.Value.Length} bytes are above MaxSectionSize {limits.MaxSectionSize}");
        }

        var mayBeFull = (long)copy.Count + _writes.Count + writes.Count > limits.MaxSections;
        var after = _writes.Newest.Concat(writes).Reverse().DistinctBy(write => write.Id);
        return mayBeFull && writes.Any(IsCreation) && copy.CountWith(after) > limits.MaxSections
            ? (AisStatus.NoSpace, $"all {limits.MaxSections} sections of MaxSections are in use")
            : null;

        bool IsCreation(SectionWrite write) => write.Data is not null && Find(write.Id) is null;
    }

    private async Task SendAsync(WriteBatch first)
    {
        for (var batch = first; batch is not null;)
        {
            long position;
            try
            {
                position = await bound.CommitInTermAsync(TransactionOf(batch), CancellationToken.None).ConfigureAwait(false);
            }
            catch (CheckpointException failure)
            {
                Fail(batch, failure);
                return;
            }

            var saved = batch.Saved;
            lock (_writes)
            {
                _writes.OnAcknowledged(position);
                batch = _writes.Send();
            }

            saved.SetResult();
        }
    }

    private void Fail(WriteBatch batch, CheckpointException failure)
    {
        List<WriteBatch> unsent;
        var refusal = NotApplied($"an earlier one has failed, which ends the term: {failure.Message}");
        lock (_writes)
        {
            _end = refusal;
            unsent = _writes.OnFailed();
        }

        onFailed(failure);
        batch.Saved.SetException(failure);
        unsent.ForEach(later => later.Saved.SetException(refusal));
    }
}

namespace Checkpoint.Redis;

/// <summary>
/// One checkpoint, shared by this host's connections that have the same right to it. Writes and scripts wait in one queue, and those that
/// have gathered during a commit form the next transaction, so they share the cost of replication. During the commit of a full batch, the
/// queue goes on with the other connections. A connection is in one commit at a time, which keeps its commands in order. Thread-safe.
/// <code>
///   run --all read, changes--> commit --ok--> reply        run --all read, no change--> reply
///    ^  `--a read missed--> lookup --.   `--conflict--.
///    `-------------------------------'----------------'
/// </code>
/// </summary>
/// <param name="scripts">Limits the threads that run scripts.</param>
internal sealed class Database(
    RedisGrant grant, IRedisHost host, MajorityWatch majority, TimeSpan timeout, SemaphoreSlim scripts, RedisCounters counters,
    MemoryGuard memory)
{
    private const int BatchMaxBytes = 64 * 1024;
    private const int ConflictsBeforePriority = 2;

    /// <summary>Priority does not help against plain writes of other interfaces, and the queue must go on.</summary>
    private const int ConflictsMax = 100;

    private static readonly TimeSpan BatchMaxTime = TimeSpan.FromMilliseconds(5);

    private readonly Lock _gate = new();
    private readonly WorkQueue _queue = new();
    private readonly CommitsInFlight _inFlight = new();
    private volatile Task<DatabaseHandle>? _handle;
    private Task _check = Task.CompletedTask;
    private bool _isRunning;

    /// <summary>It shrinks while commands are refused, because finding the one in a large batch that has caused it takes many commits.</summary>
    private int _batchMax = Batch.CountMax;

    public long Evicted => memory.Evicted;

    private DatabaseHandle? Current => _handle is { IsCompletedSuccessfully: true, Result: { IsStale: false } handle } ? handle : null;

    /// <summary>Runs it after all that its connection has enqueued before.</summary>
    /// <param name="isLast">Its connection has no further command, so an idle queue runs it on the calling thread.</param>
    public Task<Reply> Enqueue(Work work, bool isLast = false)
    {
        lock (_gate)
            _queue.Add(work);
        StartQueue(mayRunHere: isLast && !work.HasScript);
        return work.Task;
    }

    /// <summary>Runs a read once, if this host can answer it without waiting for anything. Most reads end here.</summary>
    /// <returns>Null if it has to go through <see cref="ReadAsync"/>.</returns>
    public Reply? TryRead(Work work)
    {
        if (Current is not { } handle || work.HasScript)
            return null;
        var keys = new Keyspace(handle, fetched: null, AisTime.Now(host.Clock));
        try
        {
            work.Run(keys);
        }
        catch (Exception) // The next run meets the same, and deals with it.
        {
            return null;
        }

        // A lookup has checked the lease, unless the command has read no key.
        return keys.Count == 0 || keys.NeedsLookup || keys.NeedsCommit ? null : work.Finish();
    }

    /// <summary>Runs it beside the queue. Usually it is done when this returns.</summary>
    public async Task<Reply> ReadAsync(Work work)
    {
        var batch = new Batch([work]);
        await RunBatchAsync(batch);
        while (batch.Count == 0)
        {
            await WaitAsync(work, batch.Wait!);
            batch = new([work]);
            await RunBatchAsync(batch);
        }

        return work.Finish();
    }

    /// <summary>For commands on the whole database.</summary>
    public async Task<DatabaseHandle> HandleAsync()
    {
        await majority.WaitForLeaseAsync(host.Clock.GetTimestamp(), timeout);
        await (await OpenAsync()).CheckAsync();
        return await OpenAsync();
    }

    /// <summary>Ends when all commits have ended that began before. Their clients may have given up, so nothing else waits for them.</summary>
    public async Task AfterEarlierCommitsAsync(CommandSource source, long beganAt)
    {
        var inFlight = Task.CompletedTask;
        await ApplyAsync(_ => inFlight = _inFlight.EndedAsync(), source, beganAt);
        await inFlight;
    }

    /// <summary>Puts one step of a command on the whole database through the queue.</summary>
    /// <exception cref="ReplyException">It has failed.</exception>
    public async Task ApplyAsync(Action<Keyspace> step, CommandSource source, long beganAt)
    {
        var reply = await Enqueue(new(Run, source, beganAt, finished: null));
        if (reply is Reply.Error error)
            throw new ReplyException(error);

        Reply Run(Keyspace keys)
        {
            step(keys);
            return Reply.Ok;
        }
    }

    /// <summary>Shrinks a cache to its limit, and closes the checkpoint if it was unlinked, which frees its memory. Called by one timer.</summary>
    public void Check()
    {
        if (!_check.IsCompleted)
            return;
        if (memory.Excess > 0 && host.HasLease)
            _check = Task.Run(TrimAsync);
        else if (Current is { } handle)
            _check = handle.CheckAsync();
    }

    /// <summary>The next command would open it again.</summary>
    public void Close() => Current?.Dispose();

    private ValueTask<DatabaseHandle> OpenAsync()
    {
        if (Current is { } handle)
            return new(handle);
        lock (_gate)
        {
            if (_handle is not { IsCompleted: false } && Current is null)
                _handle = DatabaseHandle.OpenAsync(grant, host, timeout);
            return new(_handle!);
        }
    }

    private async Task TrimAsync()
    {
        try
        {
            await memory.TrimAsync(await HandleAsync());
        }
        catch (Exception failure) // The next check tries again.
        {
            host.Warn($"the cache {grant.Checkpoint} is above its limit, and keys could not be evicted: {failure.Message}");
        }
    }

    private void StartQueue(bool mayRunHere = false)
    {
        lock (_gate)
        {
            if (_isRunning)
                return;
            _isRunning = true;
        }

        // Connections that are ready now go first, so that their commands join the batch.
        if (mayRunHere && ThreadPool.PendingWorkItemCount == 0)
            _ = RunQueueAsync();
        else
            ThreadPool.UnsafeQueueUserWorkItem(static database => _ = database.RunQueueAsync(), this, preferLocal: false);
    }

    private async Task RunQueueAsync()
    {
        while (NextBatch() is { } batch)
        {
            var running = RunBatchAsync(batch);
            var hasWaited = !running.IsCompleted;
            await running;
            if (batch.Paused is { } paused)
            {
                EndOverlap(batch, paused);
                return;
            }

            _batchMax = batch.WasRefused ? Math.Max(1, batch.Count) : Math.Min(Batch.CountMax, 2 * _batchMax);
            if (batch.Count == 0)
            {
                _ = PauseAsync(batch.Works[0], batch.Wait!);
                continue;
            }

            var done = batch.Works[..batch.Count];
            var hasStopped = Take(done);
            if (hasStopped)
            {
                Answer(done);
                return;
            }

            // One thread sends all these replies, while this one goes on with the next batch.
            ThreadPool.UnsafeQueueUserWorkItem(Answer, done, preferLocal: false);

            // Slow commands that need no commit would keep this thread from all other connections.
            if (!hasWaited)
                await Task.Yield();
        }
    }

    private static void Answer(List<Work> done) => done.ForEach(static work => work.SetResult(work.Finish()));

    /// <returns>True if nothing else waits. The queue has then stopped, so this thread is free for the replies.</returns>
    private bool Take(List<Work> done)
    {
        lock (_gate)
        {
            done.ForEach(_queue.Remove);
            _isRunning = !_queue.IsEmpty;
            return !_isRunning;
        }
    }

    private Batch? NextBatch()
    {
        lock (_gate)
        {
            var works = _queue.Peek(_batchMax);
            _isRunning = works.Count > 0;
            return _isRunning ? new(works) { IsQueued = true } : null;
        }
    }

    /// <summary>A memory limit is judged by the commits that this host has applied, so a database with a limit commits one batch at a time.</summary>
    private bool MayOverlap(Batch batch) => batch is { IsQueued: true, IsFull: true, IsFirstTry: true } && !memory.HasLimit && _inFlight.HasRoom;

    /// <summary>Another run of the queue takes over, with the connections that have no command in this commit.</summary>
    private void BeginOverlap(Batch batch, Task commit, Keyspace keys)
    {
        _inFlight.Add(commit, keys.ChangedIds);
        batch.Paused = [.. batch.Works.Take(batch.Count).Select(static work => work.Source)];
        lock (_gate)
        {
            foreach (var source in batch.Paused)
                _queue.Pause(source);
            _isRunning = false;
        }

        StartQueue();
    }

    /// <summary>If the commit has failed, its commands stay in the queue, because only one run of the queue may run commands.</summary>
    private void EndOverlap(Batch batch, HashSet<CommandSource> paused)
    {
        var works = batch.Works[..batch.Count];
        lock (_gate)
        {
            foreach (var source in paused)
                _queue.Resume(source);
            if (batch.IsDone)
                works.ForEach(_queue.Remove);
            else
                works.ForEach(static work => work.IsRetried = true);
        }

        StartQueue();
        if (batch.IsDone)
            Answer(works);
    }

    /// <summary>The other connections go on while this one waits.</summary>
    private async Task PauseAsync(Work work, WaitException wait)
    {
        lock (_gate)
            _queue.Pause(work.Source);
        await WaitAsync(work, wait);
        lock (_gate)
            _queue.Resume(work.Source);
        StartQueue();
    }

    private Task WaitAsync(Work work, WaitException wait) => wait is ListingException listing
        ? new KeyLister(this, work, timeout).ListAsync(listing.Request)
        : work.ReserveAsync(((NoRoomException)wait).Bytes, timeout);

    /// <summary>Shortens the batch to the commands that have their final reply. There are none if the first has to wait.</summary>
    private async Task RunBatchAsync(Batch batch)
    {
        Reply error;
        try
        {
            do
                batch.IsDone = await TryRunAsync(batch);
            while (batch is { IsDone: false, Paused: null });
            return;
        }
        catch (LimitException exceeded)
        {
            error = exceeded.Reply;
        }
        catch (ReplyException refused)
        {
            error = refused.Reply;
            counters.Add(RedisCount.UnknownOutcomes, refused is HostException { IsUnknown: true } ? batch.Count : 0);
        }
        catch (Exception bug) // The queue must go on, and its clients must hear of it.
        {
            host.Warn($"a Redis command on {grant.Checkpoint} failed: {bug}");
            error = new Reply.Error($"ERR outcome unknown: {bug.GetType().Name}; the host's log has the details");
        }

        batch.IsDone = true;
        for (var index = 0; index < batch.Count; index++)
            batch.Works[index].Fail(error);
    }

    /// <returns>False if nothing was applied, and the batch is to be run again.</returns>
    private async ValueTask<bool> TryRunAsync(Batch batch)
    {
        await majority.WaitForLeaseAsync(batch.Works[0].BeganAt, timeout);
        var handle = await OpenAsync();
        Task<bool>? commit = null;
        try
        {
            var keys = await RunUntilReadAsync(batch, handle);
            if (batch.IsQueued && _inFlight.LastChanging(keys.Ids) is { } earlier)
            {
                // The batch of that commit reports its failure.
                await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return false;
            }

            // A session that has priority gives it back with its retry, even an empty one.
            if (!keys.NeedsCommit && !batch.HasAskedPriority)
                return true;
            var asksPriority = batch.HasAskedPriority || (keys.HasChanges && (keys.IsLarge || batch.Conflicts >= ConflictsBeforePriority));
            var transaction = keys.ToTransaction() with { AsksPriority = asksPriority };
            await memory.MakeRoomAsync(handle, transaction, keys);
            batch.HasAskedPriority = asksPriority;
            commit = handle.CommitAsync(transaction);
            if (MayOverlap(batch))
                BeginOverlap(batch, commit, keys);
            var isCommitted = await commit;
            if (isCommitted)
                return true;
            counters.Add(RedisCount.Conflicts, keys.HasOverdueKey ? 0 : 1); // An expiry is no sign of contention.
            if (++batch.Conflicts >= ConflictsMax)
                throw new HostException(AisStatus.FailedOperation, Reply.Error.TryAgain("others keep changing the keys"));
        }
        catch (HostException refused) when (refused.Status == AisStatus.TryAgain && handle.IsStale)
        {
            return false; // The next run opens the name again.
        }
        catch (WaitException wait)
        {
            batch.Wait = wait;
            batch.Count--; // The last one begins the next batch.
            return batch.Count == 0;
        }
        catch (LimitException) when (batch.Count > 1)
        {
            batch.Count--; // The last one begins the next batch, and has the limits to itself.
        }
        catch (HostException refused) when (refused is { IsUnknown: false, Status: not AisStatus.TryAgain })
        {
            batch.WasRefused = true;
            if (batch.Count == 1)
                throw;
            batch.Count /= 2; // Only the command that has caused the refusal may get it.
        }
        catch (Exception bug) when (commit is null && bug is not (ReplyException or LimitException))
        {
            host.Warn($"a Redis command on {grant.Checkpoint} failed: {bug}");
            if (batch.Count == 1)
                throw new LimitException($"{bug.GetType().Name} in the host, whose log has the details");
            batch.Count--; // As after a limit.
        }

        return false;
    }

    private async ValueTask<Keyspace> RunUntilReadAsync(Batch batch, DatabaseHandle handle)
    {
        long? fetchedAt = null;
        Fetched? fetched = null;
        for (var lookups = 0; ; lookups++)
        {
            if (host.Clock.GetElapsedTime(batch.Works[0].BeganAt) > timeout)
            {
                batch.Count = 1;
                throw new ReplyException(new Reply.Error($"TRYAGAIN nothing was applied within {timeout.TotalSeconds:0.#} s", ErrorKind.TryAgain));
            }

            var hasScript = batch.Works.Exists(static work => work.HasScript);
            if (hasScript)
                await scripts.WaitAsync();
            var keys = new Keyspace(handle, fetched, fetchedAt ?? AisTime.Now(host.Clock));
            try
            {
                Run(batch, keys);
            }
            finally
            {
                if (hasScript)
                    scripts.Release();
            }

            if (!keys.NeedsLookup)
                return keys;
            fetchedAt = AisTime.Now(host.Clock);
            fetched = await handle.LookupAsync(keys.ToLookup(lookups));
        }
    }

    /// <summary>Runs commands until the batch is full, and shortens it to those.</summary>
    private void Run(Batch batch, Keyspace keys)
    {
        var (began, count) = (host.Clock.GetTimestamp(), 0);
        try
        {
            do
                batch.Works[count++].Run(keys);
            while (count < batch.Count && keys is { Count: < Batch.CountMax, Bytes: < BatchMaxBytes }
                && host.Clock.GetElapsedTime(began) < BatchMaxTime);
        }
        catch (Exception ended) when (ended is not WaitException && keys.NeedsLookup)
        {
            // It has run on wrong values, or lacks some. The run after the lookup decides.
        }
        finally
        {
            batch.Count = count;
        }
    }
}

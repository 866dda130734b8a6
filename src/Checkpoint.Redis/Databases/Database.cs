using System.Collections.Concurrent;

namespace Checkpoint.Redis;

/// <summary>
/// One checkpoint, shared by this host's connections that have the same right to it. It drives their <see cref="CommitQueue"/> on the
/// event loop, and decides nothing itself. Thread-safe.
/// </summary>
/// <param name="scripts">Limits the threads that run scripts.</param>
internal sealed class Database(
    RedisGrant grant, IRedisHost host, MajorityWatch majority, TimeSpan timeout, SemaphoreSlim scripts, RedisCounters counters,
    MemoryGuard memory) : IQueueHost
{
    /// <summary>Nanoseconds. A timer cannot hold every timeout of a blocking command.</summary>
    private const long AlarmMax = 3600 * AisTime.NanosecondsPerSecond;

    private readonly Lock _gate = new();
    private readonly ConcurrentQueue<Work> _arrived = new();
    private volatile Task<DatabaseHandle>? _handle;
    private Task _check = Task.CompletedTask;
    private bool _isPosted;

    // Only the event loop uses these, and the queue.
    private readonly List<QueueEffect> _effects = [];
    private long _alarmAt = long.MaxValue;

    public long Evicted => memory.Evicted;

    bool IQueueHost.HasLease => host.HasLease;

    bool IQueueHost.IsCutOff => majority.IsCutOff;

    IKeyReader? IQueueHost.Reader => Current;

    long IQueueHost.Room => memory.Room;

    private CommitQueue Queue => field ??= new(this, timeout);

    private ChangeWatch Watch => field ??= new(grant, host, timeout, Post);

    private ITimer Alarm => field ??= host.Clock.CreateTimer(_ => host.Post(OnAlarm), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

    private DatabaseHandle? Current => _handle is { IsCompletedSuccessfully: true, Result: { IsStale: false } handle } ? handle : null;

    /// <summary>Runs a read once, if this host can answer it without waiting for anything. Most reads end here.</summary>
    /// <returns>Null if it has to go through <see cref="RunAsync"/>.</returns>
    public Reply? TryRead(Work work) => Current is { } handle ? work.TryRead(handle, AisTime.Now(host.Clock)) : null;

    /// <inheritdoc cref="CommitQueue.Add"/>
    /// <returns>It ends on the event loop.</returns>
    public Task<Reply> RunAsync(Work work)
    {
        work.Completion = new();
        _arrived.Enqueue(work);
        PostProceed();
        return work.Completion.Task;
    }

    /// <summary>Ends the wait of a blocking command whose connection is closed. A pop that is in flight still gets its reply.</summary>
    public void Cancel(Work work)
    {
        work.Source.Abandon();
        Post(new QueueInput.Closed(work));
    }

    public void OnTurnAsked(SectionId key, int losses) => Post(new QueueInput.TurnAsked(key, losses));

    /// <summary>For a caller that has much to do afterwards.</summary>
    public async Task<Reply> RunOnPoolAsync(Work work)
    {
        var reply = await RunAsync(work);
        await LoopLimits.LeaveLoop();
        return reply;
    }

    /// <summary>For commands on the whole database.</summary>
    public async Task<DatabaseHandle> HandleAsync()
    {
        await majority.WaitForLeaseAsync(host.Clock.GetTimestamp(), timeout);
        await (await OpenAsync()).CheckAsync();
        return await OpenAsync();
    }

    /// <summary>Shrinks a cache to its limit, and closes the checkpoint if it was unlinked, which frees its memory. Called by one timer.</summary>
    public void Check()
    {
        host.Post(() => Watch.Check(Queue.HasWaiters));
        if (!_check.IsCompleted)
            return;
        if (memory.Excess > 0 && host.HasLease)
            _check = Task.Run(TrimAsync);
        else if (Current is { } handle)
            _check = handle.CheckAsync();
    }

    /// <summary>The next command would open it again.</summary>
    public void Close()
    {
        Current?.Dispose();
        host.Post(() => Watch.Stop());
    }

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

    /// <summary>The connections that are ready now have their turns first, so that their commands join the batch.</summary>
    private void PostProceed()
    {
        var wasPosted = Interlocked.Exchange(ref _isPosted, true);
        if (!wasPosted)
            host.Post(Proceed);
    }

    private void Proceed()
    {
        Interlocked.Exchange(ref _isPosted, false);
        while (_arrived.TryDequeue(out var work))
            Queue.Add(work);
        Step(QueueInput.Proceed.Instance);
    }

    private void Post(QueueInput input) => host.Post(() => Step(input));

    private void Step(QueueInput input)
    {
        var now = QueueTime.Of(host.Clock);
        Queue.Step(input, now, _effects);
        foreach (var effect in _effects)
            CarryOut(effect);
        _effects.Clear();
        if (Queue.HasWaiters)
            Watch.Keep();
        var dueAt = Queue.DueAt;
        if (dueAt <= now.Monotonic)
            PostProceed();
        else if (dueAt < _alarmAt)
            SetAlarm(dueAt, now.Monotonic);
    }

    private void SetAlarm(long dueAt, long now)
    {
        _alarmAt = dueAt;

        // A timer drops the fraction of a millisecond, and would then fire again and again until the time has come.
        var delay = AisTime.ToTimeSpan(Math.Min(dueAt - now, AlarmMax));
        Alarm.Change(TimeSpan.FromMilliseconds(Math.Ceiling(delay.TotalMilliseconds)), Timeout.InfiniteTimeSpan);
    }

    private void OnAlarm()
    {
        _alarmAt = long.MaxValue;
        Step(QueueInput.Proceed.Instance);
    }

    private void CarryOut(QueueEffect effect)
    {
        switch (effect)
        {
            case QueueEffect.Finish finish:
                foreach (var work in finish.Works)
                    work.Completion!.SetResult(work.Finish());
                break;
            case QueueEffect.Commit { Batch.Keys.FitsLoop: true } commit:
                Commit(commit);
                break;
            case QueueEffect.Commit commit:
                ThreadPool.UnsafeQueueUserWorkItem(Commit, commit, preferLocal: false);
                break;
            case QueueEffect.Open open:
                OnPool(open.Batch, OpenForAsync);
                break;
            case QueueEffect.Run run:
                OnPool(run.Batch, RunBatchAsync);
                break;
            case QueueEffect.LookUp lookUp:
                OnPool(lookUp.Batch, LookUpAsync);
                break;
            case QueueEffect.MakeRoom room:
                OnPool(room.Batch, MakeRoomAsync);
                break;
            case QueueEffect.Wait wait:
                OnPool(wait.Batch, batch => WaitAsync(batch, wait.For));
                break;
            case QueueEffect.AskTurn ask:
                AskTurn(ask);
                break;
            case QueueEffect.Count count:
                counters.Add(count.What, count.Amount);
                break;
            case QueueEffect.Report report:
                Report(report.Bug);
                break;
            default:
                throw new InvalidOperationException($"Nothing carries out {effect.GetType().Name}.");
        }
    }

    private void AskTurn(QueueEffect.AskTurn ask)
    {
        if (host.Protocol < ProtocolFor.WaiterTurns)
            return;
        foreach (var peer in host.Peers())
            host.Send(peer, new PeerMessage.TurnWanted(host.Self, grant.Checkpoint, ask.Key, ask.Losses));
    }

    private void Report(Exception bug) => host.Warn($"a Redis command on {grant.Checkpoint} failed: {bug}");

    private void Commit(QueueEffect.Commit commit) =>
        ((DatabaseHandle)commit.Batch.Reader!).Commit(commit.Transaction, answer => Post(new QueueInput.Answered(commit.Batch, answer)));

    /// <param name="job">It commits none of the batch's commands.</param>
    private void OnPool(Batch batch, Func<Batch, Task<QueueInput>> job) => _ = Task.Run(async () =>
    {
        try
        {
            Post(await job(batch));
        }
        catch (HostException refused)
        {
            Post(new QueueInput.Failed(batch, refused));
        }
        catch (Exception bug) // The queue must go on, and its clients must hear of it.
        {
            Report(bug);
            Post(new QueueInput.Failed(batch, new(AisStatus.Library, LimitException.Of(bug).Reply)));
        }
    });

    private async Task<QueueInput> OpenForAsync(Batch batch)
    {
        try
        {
            await OpenAsync();
            return new QueueInput.Opened(batch, Error: null);
        }
        catch (HostException refused)
        {
            return new QueueInput.Opened(batch, refused.Reply);
        }
    }

    private async Task<QueueInput> RunBatchAsync(Batch batch)
    {
        var threads = batch.Works.Exists(static work => work.HasScript) ? scripts : null;
        if (threads is not null)
            await threads.WaitAsync();
        batch.Run(AisTime.Now(host.Clock), isOnLoop: false);
        threads?.Release();
        return new QueueInput.Ran(batch);
    }

    private async Task<QueueInput> LookUpAsync(Batch batch)
    {
        var askedAt = AisTime.Now(host.Clock);
        var fetched = await ((DatabaseHandle)batch.Reader!).LookupAsync(batch.Lookup!);
        return new QueueInput.LookedUp(batch, fetched, askedAt);
    }

    private async Task<QueueInput> MakeRoomAsync(Batch batch)
    {
        await memory.MakeRoomAsync((DatabaseHandle)batch.Reader!, batch.Transaction!, batch.Keys);
        return new QueueInput.RoomMade(batch);
    }

    private async Task<QueueInput> WaitAsync(Batch batch, WaitException wait)
    {
        var work = batch.Works[0];
        if (wait is ListingException listing)
            await new KeyLister(this, work, timeout).ListAsync(listing.Request);
        else
            await work.ReserveAsync(((NoRoomException)wait).Bytes, timeout);
        return new QueueInput.Resumed(batch);
    }
}

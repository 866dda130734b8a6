namespace Checkpoint.Redis;

/// <summary>
/// One checkpoint, shared by this host's connections that have the same right to it. It keeps the checkpoint open, and passes their
/// commands to one <see cref="CommitQueue"/>. Thread-safe.
/// </summary>
internal sealed class Database : IQueueHost
{
    private readonly Lock _gate = new();
    private readonly RedisGrant _grant;
    private readonly IRedisHost _host;
    private readonly MajorityWatch _majority;
    private readonly TimeSpan _timeout;
    private readonly MemoryGuard _memory;
    private readonly QueueDriver _driver;
    private volatile Task<DatabaseHandle>? _handle;
    private Task _check = Task.CompletedTask;
    private long _clockOffset;

    /// <param name="scripts">Limits the threads that run scripts.</param>
    public Database(
        RedisGrant grant, IRedisHost host, MajorityWatch majority, TimeSpan timeout, SemaphoreSlim scripts, RedisCounters counters,
        MemoryGuard memory)
    {
        _grant = grant;
        _host = host;
        _majority = majority;
        _timeout = timeout;
        _memory = memory;
        var jobs = new QueueJobs(this, grant.Checkpoint, host, timeout, scripts, memory);
        _driver = new(this, jobs, grant, host, timeout, counters);
    }

    public long Evicted => _memory.Evicted;

    bool IQueueHost.HasLease => _host.HasLease;

    bool IQueueHost.IsCutOff => _majority.IsCutOff;

    IKeyReader? IQueueHost.Reader => Current;

    long IQueueHost.Room => _memory.Room;

    long IQueueHost.CollectionMaxBytes => _memory.CollectionMaxBytes;

    private DatabaseHandle? Current => _handle is { IsCompletedSuccessfully: true, Result: { IsStale: false } handle } ? handle : null;

    /// <summary>The primary's wall clock. Keys expire by it, so a relative time must count from it at every host.</summary>
    public long ReadWallClock()
    {
        _clockOffset = _host.PrimaryClockOffset(_grant.Checkpoint) ?? _clockOffset;
        return AisTime.Now(_host.Clock) + _clockOffset;
    }

    /// <summary>Runs a read once, if this host can answer it without waiting for anything. Most reads end here.</summary>
    /// <returns>Null if it has to go through <see cref="RunAsync"/>.</returns>
    public Reply? TryRead(Work work) => Current is { } handle ? work.TryRead(handle, ReadWallClock()) : null;

    /// <inheritdoc cref="QueueDriver.RunAsync"/>
    public Task<Reply> RunAsync(Work work) => _driver.RunAsync(work);

    /// <summary>Ends the wait of a blocking command whose connection is closed. A pop that is in flight still gets its reply.</summary>
    public void Cancel(Work work)
    {
        work.Source.Abandon();
        _driver.Post(new QueueInput.Closed(work));
    }

    public void OnTurnAsked(SectionId key, int losses) => _driver.Post(new QueueInput.TurnAsked(key, losses));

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
        await _majority.WaitForLeaseAsync(_host.Clock.GetTimestamp(), _timeout);
        await (await OpenAsync()).CheckAsync();
        return await OpenAsync();
    }

    /// <summary>Shrinks a cache to its limit, and closes the checkpoint if it was unlinked, which frees its memory. Called by one timer.</summary>
    public void Check()
    {
        _driver.Check();
        if (!_check.IsCompleted)
            return;
        if (_memory.Excess > 0 && _host.HasLease)
            _check = Task.Run(TrimAsync);
        else if (Current is { } handle)
            _check = handle.CheckAsync();
    }

    /// <summary>The next command would open it again.</summary>
    public void Close()
    {
        Current?.Dispose();
        _driver.StopWatch();
    }

    public ValueTask<DatabaseHandle> OpenAsync()
    {
        if (Current is { } handle)
            return new(handle);
        lock (_gate)
        {
            if (_handle is not { IsCompleted: false } && Current is null)
                _handle = OpenHandleAsync();
            return new(_handle!);
        }
    }

    private async Task<DatabaseHandle> OpenHandleAsync()
    {
        var handle = await DatabaseHandle.OpenAsync(_grant, _host, _timeout);
        if (_grant.MayWrite)
            await handle.AdoptAsync(_grant.Checkpoint);
        return handle;
    }

    private async Task TrimAsync()
    {
        try
        {
            await _memory.TrimAsync(await HandleAsync());
        }
        catch (Exception failure) // The next check tries again.
        {
            _host.Warn($"the cache {_grant.Checkpoint} is above its limit, and keys could not be evicted: {failure.Message}");
        }
    }
}

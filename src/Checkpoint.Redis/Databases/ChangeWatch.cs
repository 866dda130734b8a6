namespace Checkpoint.Redis;

/// <summary>
/// Tracks a checkpoint while its queue has waiters. It has a session of its own, because a handle does not hear of its own updates. Only
/// the event loop calls it.
/// </summary>
/// <param name="post">Takes an input to the queue, from any thread.</param>
internal sealed class ChangeWatch(RedisGrant grant, IRedisHost host, TimeSpan timeout, Action<QueueInput> post)
{
    /// <summary>Workers are not waiting while they run their jobs, so the tracking outlasts them by so many checks.</summary>
    private const int IdleChecksMax = 10;

    /// <summary>Null while nothing is tracked. Its result is null if the tracking could not begin.</summary>
    private Task<DatabaseHandle?>? _tracking;

    private Task _check = Task.CompletedTask;
    private int _idleChecks;

    /// <summary>Called after each step at whose end the queue has waiters.</summary>
    public void Keep()
    {
        _idleChecks = 0;
        _tracking ??= Task.Run(StartAsync);
    }

    /// <summary>Called once a second. For as long as the tracking fails, the waiters look at each check.</summary>
    public void Check(bool hasWaiters)
    {
        if (_tracking is not { IsCompleted: true, Result: var handle })
            return;
        _idleChecks = hasWaiters ? 0 : _idleChecks + 1;
        if (handle is not { IsStale: false } || _idleChecks > IdleChecksMax)
            Stop();
        else if (_check.IsCompleted)
            _check = Task.Run(handle.CheckAsync);
    }

    /// <summary>If waiters remain, their next step starts the tracking again.</summary>
    public void Stop()
    {
        if (_tracking is not { IsCompleted: true, Result: var handle })
            return;
        handle?.Dispose();
        _tracking = null;
        post(new QueueInput.Gap());
    }

    private async Task<DatabaseHandle?> StartAsync()
    {
        DatabaseHandle? handle = null;
        try
        {
            handle = await DatabaseHandle.OpenAsync(grant, host, timeout);
            await handle.TrackAsync(message => OnTracked(handle, message), isForWaiters: true);
            post(new QueueInput.Gap());
            return handle;
        }
        catch (Exception failure) // The next check tries again.
        {
            handle?.Dispose();
            host.Warn($"blocked Redis clients of {grant.Checkpoint} look only once a second, because it cannot be tracked: {failure.Message}");
            return null;
        }
    }

    private void OnTracked(DatabaseHandle handle, SessionProtocol.IMessage message)
    {
        if (message is SessionProtocol.Gap { Position: long.MaxValue })
            handle.Dispose();

        // Going through the keys of a very large update would hold the event loop.
        post(message is SessionProtocol.Changed { Changes.Count: <= ContentOp.Transaction.CountMax } changed
            ? new QueueInput.Changed(changed.Changes)
            : new QueueInput.Gap());
    }
}

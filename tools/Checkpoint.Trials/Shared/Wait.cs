namespace Checkpoint.Trials;

/// <summary>Waits, and polls for what another process gives no event for.</summary>
public static class Wait
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <param name="look">Returns what is not yet as it should be, or null.</param>
    /// <returns>Null, or the last answer if the time is over.</returns>
    public static async Task<string?> UntilAsync(Func<Task<string?>> look, TimeSpan limit, CancellationToken cancel)
    {
        var since = Stopwatch.StartNew();
        while (true)
        {
            var obstacle = await look();
            if (obstacle is null || since.Elapsed > limit)
                return obstacle;
            await Task.Delay(Interval, TimeProvider.System, cancel);
        }
    }

    /// <exception cref="TrialException">The time is over.</exception>
    public static async Task ForAsync(string what, Func<Task<bool>> isSo, TimeSpan limit, CancellationToken cancel)
    {
        var missing = await UntilAsync(async () => await isSo() ? null : what, limit, cancel);
        if (missing is not null)
            throw new TrialException($"waited {limit.TotalSeconds:0} s for {what}");
    }

    /// <summary>For calls that do no harm when they are made twice.</summary>
    public static async Task<T> RetryAsync<T>(
        Func<ValueTask<T>> call, Predicate<AisStatus> retries, TimeSpan limit, CancellationToken cancel)
    {
        var since = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                return await call();
            }
            catch (CheckpointException failure) when (retries(failure.Status) && since.Elapsed < limit)
            {
                await Task.Delay(Interval, TimeProvider.System, cancel);
            }
        }
    }

    /// <summary>What a call may end in during a failover.</summary>
    public static bool IsTransient(AisStatus status) => status is AisStatus.TryAgain or AisStatus.Timeout;

    /// <summary>The same, or what a client is told whose host was evicted.</summary>
    public static bool IsOutage(AisStatus status) => IsTransient(status) || status == AisStatus.Unavailable;

    /// <summary>Cancels the work, waits for its end, and disposes of the source. Any failure but the cancellation is thrown.</summary>
    public static async ValueTask EndAsync(this CancellationTokenSource source, Task work)
    {
        await source.CancelAsync();
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        source.Dispose();
        if (work.IsFaulted)
            await work;
    }
}

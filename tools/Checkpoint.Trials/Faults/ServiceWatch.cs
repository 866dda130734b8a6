namespace Checkpoint.Trials.Faults;

/// <summary>Whether changes are acknowledged, no matter whose. Times are nanoseconds of the monotonic clock. Thread-safe.</summary>
public sealed class ServiceWatch
{
    private readonly Lock _gate = new();
    private readonly List<(long Since, TaskCompletionSource Served)> _waiting = [];
    private long? _last;

    /// <summary>Between two acknowledged changes.</summary>
    public TimeSpan Longest { get; private set; }

    /// <summary>Ends when a change is acknowledged that was asked for later than now.</summary>
    public Task NextAsync()
    {
        var served = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
            _waiting.Add((RemoteClient.Now(), served));
        return served.Task;
    }

    public void Acknowledged(long called, long returned)
    {
        lock (_gate)
        {
            if (_last is { } last && TimeSpan.FromMicroseconds((returned - last) / 1_000) is var gap && gap > Longest)
                Longest = gap;
            _last = Math.Max(_last ?? returned, returned);
            foreach (var (_, served) in _waiting.Where(each => each.Since < called))
                served.TrySetResult();
            _waiting.RemoveAll(each => each.Since < called);
        }
    }
}

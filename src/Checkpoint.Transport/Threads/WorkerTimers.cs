namespace Checkpoint.Transport.Threads;

/// <summary>
/// A clock whose timers fire on <see cref="WorkerThreads.Shared"/>. Those of <see cref="TimeProvider.System"/> fire on the thread pool, so
/// they stall while an application blocks it.
/// </summary>
/// <param name="clock">Tells the time. It must advance by itself.</param>
internal sealed class WorkerTimers(TimeProvider clock) : TimeProvider
{
    /// <summary>The kernel's timed waits exclude time in suspend. After a suspend, a timer is late by at most this much.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);

    private readonly object _gate = new();
    private readonly WorkerThreads _thread = new("checkpoint time", 1);
    private readonly SortedSet<Timer> _armed = new(Comparer<Timer>.Create(static (one, other) => one.Due.CompareTo(other.Due)));
    private readonly long _origin = clock.GetTimestamp();
    private long _order;
    private bool _isRunning;

    /// <inheritdoc/>
    public override long TimestampFrequency => clock.TimestampFrequency;

    private TimeSpan Now => clock.GetElapsedTime(_origin);

    /// <inheritdoc/>
    public override long GetTimestamp() => clock.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new Timer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Under the lock.</summary>
    private void Arm(Timer timer, TimeSpan dueTime)
    {
        _armed.Remove(timer);
        if (dueTime == Timeout.InfiniteTimeSpan)
            return;
        timer.Due = (Now + dueTime, ++_order);
        _armed.Add(timer);
        if (!_isRunning)
        {
            _isRunning = true;
            _thread.Queue(Run);
        }
        else if (_armed.Min == timer)
            Monitor.Pulse(_gate);
    }

    private void Run()
    {
        while (NextDue() is { } timer)
            WorkerThreads.Shared.Queue(timer.Fire);
    }

    /// <returns>Null: no timer is armed.</returns>
    private Timer? NextDue()
    {
        lock (_gate)
        {
            while (_armed.Min is { } first)
            {
                var left = first.Due.At - Now;
                if (left <= TimeSpan.Zero)
                {
                    Arm(first, first.Period > TimeSpan.Zero ? first.Period : Timeout.InfiniteTimeSpan);
                    return first;
                }

                Monitor.Wait(_gate, (int)Math.Ceiling(Math.Min(left.TotalMilliseconds, WaitMax.TotalMilliseconds)));
            }

            _isRunning = false;
            return null;
        }
    }

    private sealed class Timer(WorkerTimers timers, Action callback) : ITimer
    {
        private volatile bool _isDisposed;

        /// <summary>Unique, and changed only while the timer is not armed.</summary>
        public (TimeSpan At, long Order) Due { get; set; }

        public TimeSpan Period { get; private set; }

        public void Fire()
        {
            if (!_isDisposed)
                callback();
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (timers._gate)
            {
                if (_isDisposed)
                    return false;
                Period = period;
                timers.Arm(this, dueTime);
                return true;
            }
        }

        public void Dispose()
        {
            lock (timers._gate)
            {
                _isDisposed = true;
                timers._armed.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}

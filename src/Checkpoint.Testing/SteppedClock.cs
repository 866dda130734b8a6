namespace Checkpoint.Testing;

/// <summary>A test clock whose timers fire in <see cref="Advance"/>, and never on a thread that reads the time.</summary>
internal sealed class SteppedClock(DateTimeOffset start) : TimeProvider
{
    private readonly List<SteppedTimer> _timers = [];
    private long _now = start.UtcTicks;
    private int _isFiring;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Interlocked.Read(ref _now);

    public override DateTimeOffset GetUtcNow() => new(GetTimestamp(), TimeSpan.Zero);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new SteppedTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>A callback may advance the clock too. The timers that are due then fire when it has returned.</summary>
    public void Advance(TimeSpan time)
    {
        Interlocked.Add(ref _now, time.Ticks);
        if (Interlocked.Exchange(ref _isFiring, 1) == 1)
            return;
        try
        {
            while (TakeDue() is { } timer)
                timer.Callback();
        }
        finally
        {
            Volatile.Write(ref _isFiring, 0);
        }
    }

    private SteppedTimer? TakeDue()
    {
        lock (_timers)
        {
            var first = _timers.Where(timer => timer.DueAt <= _now).MinBy(timer => timer.DueAt);
            first?.Repeat(first.Period);
            return first;
        }
    }

    private sealed class SteppedTimer(SteppedClock clock, Action callback) : ITimer
    {
        private bool _isDisposed;

        public Action Callback => callback;

        public long DueAt { get; private set; }

        public TimeSpan Period { get; private set; }

        /// <summary>A timer that is due at once waits for no step, unless one is under way.</summary>
        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime != TimeSpan.Zero || Volatile.Read(ref clock._isFiring) == 1)
                return Schedule(dueTime, period);
            var isAlive = Repeat(period);
            if (isAlive)
                callback();
            return isAlive;
        }

        public bool Repeat(TimeSpan period) => Schedule(period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan, period);

        public void Dispose()
        {
            lock (clock._timers)
            {
                _isDisposed = true;
                clock._timers.Remove(this);
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        private bool Schedule(TimeSpan dueTime, TimeSpan period)
        {
            lock (clock._timers)
            {
                clock._timers.Remove(this);
                (DueAt, Period) = (clock.GetTimestamp() + dueTime.Ticks, period);
                if (!_isDisposed && dueTime != Timeout.InfiniteTimeSpan)
                    clock._timers.Add(this);
                return !_isDisposed;
            }
        }
    }
}

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>
/// A test clock whose timers fire only in <see cref="Advance"/>. Those of FakeTimeProvider fire on any thread that reads the time, and
/// its Advance then returns before they have run.
/// </summary>
internal sealed class SteppedClock : TimeProvider
{
    private readonly List<SteppedTimer> _timers = [];
    private long _now = new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero).Ticks;
    private bool _isFiring;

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
        if (_isFiring)
            return;
        _isFiring = true;
        while (TakeDue() is { } timer)
            timer.Callback();
        _isFiring = false;
    }

    private SteppedTimer? TakeDue()
    {
        lock (_timers)
        {
            var first = _timers.Where(timer => timer.DueAt <= _now).MinBy(timer => timer.DueAt);
            first?.Change(first.Period > TimeSpan.Zero ? first.Period : Timeout.InfiniteTimeSpan, first.Period);
            return first;
        }
    }

    private sealed class SteppedTimer(SteppedClock clock, Action callback) : ITimer
    {
        private bool _isDisposed;

        public Action Callback => callback;

        public long DueAt { get; private set; }

        public TimeSpan Period { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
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
    }
}

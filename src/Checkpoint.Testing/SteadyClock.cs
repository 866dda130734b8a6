namespace Checkpoint.Testing;

/// <summary>
/// Another clock's time. What a timer of it does regularly it does once when that clock leaps ahead, not as often as would have been due: a test may wait for a
/// month. Its monotonic time begins near 0, where a fake clock may begin two thousand years later.
/// </summary>
internal sealed class SteadyClock(TimeProvider clock) : TimeProvider
{
    private readonly long _origin = clock.GetTimestamp() - clock.TimestampFrequency;

    public override TimeZoneInfo LocalTimeZone => clock.LocalTimeZone;

    public override long TimestampFrequency => clock.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

    public override long GetTimestamp() => clock.GetTimestamp() - _origin;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        period == Timeout.InfiniteTimeSpan ? clock.CreateTimer(callback, state, dueTime, period) : new Regular(clock, callback, state, dueTime, period);

    private sealed class Regular : ITimer
    {
        private readonly ITimer _next;
        private TimeSpan _period;

        public Regular(TimeProvider clock, TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _period = period;
            _next = clock.CreateTimer(
                _ =>
                {
                    callback(state);
                    _next!.Change(_period, Timeout.InfiniteTimeSpan);
                },
                null,
                Timeout.InfiniteTimeSpan,
                Timeout.InfiniteTimeSpan);
            _next.Change(dueTime, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _period = period;
            return _next.Change(dueTime, Timeout.InfiniteTimeSpan);
        }

        public void Dispose() => _next.Dispose();

        public ValueTask DisposeAsync() => _next.DisposeAsync();
    }
}

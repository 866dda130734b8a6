using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace Checkpoint.Transport.Threads;

/// <summary>
/// The scheduler of a host's and of a client's actor system. Its thread blocks until something is due, where Akka's own looks a hundred times a
/// second, on the thread pool, whether anything is. What repeats is due at multiples of its interval, 100 ms at most, so that a host at rest wakes up once for all of it; the first
/// time comes later by as much.
/// </summary>
internal sealed class CoalescingScheduler : SchedulerBase, IDateTimeOffsetNowTimeProvider, IDisposable
{
    private static readonly TimeSpan GridOnce = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan GridMax = TimeSpan.FromMilliseconds(100);

    private readonly object _gate = new();
    private readonly long _startedAt = Stopwatch.GetTimestamp();
    private readonly PriorityQueue<Entry, (TimeSpan DueAt, long Order)> _entries = new();
    private (Func<ActorPath, bool> IsFor, TimeSpan Grid)? _slowed;
    private long _order;
    private bool _isOver;

    /// <summary>Akka calls it by reflection.</summary>
    public CoalescingScheduler(Config config, ILoggingAdapter log)
        : base(config, log) =>
        new Thread(RunAll) { IsBackground = true, Name = "akka-scheduler" }.Start();

    /// <inheritdoc/>
    public override TimeSpan MonotonicClock => Stopwatch.GetElapsedTime(_startedAt);

    /// <inheritdoc/>
    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    /// <inheritdoc/>
    protected override DateTimeOffset TimeNow => TimeProvider.System.GetUtcNow();

    /// <summary>Messages that repeat for these actors come only at multiples of that time, and thus all in one wake-up.</summary>
    public void SlowDown(Func<ActorPath, bool> isFor, TimeSpan grid)
    {
        lock (_gate)
            _slowed = (isFor, grid);
    }

    /// <summary>Ends <see cref="SlowDown"/>. Messages that it has held back come at once.</summary>
    public void SpeedUp()
    {
        lock (_gate)
        {
            _slowed = null;

            // Each removal would search the whole queue, which can hold thousands of timers.
            var queued = _entries.UnorderedItems.OrderBy(item => item.Priority).ToList();
            _entries.Clear();
            foreach (var (entry, _) in queued)
                Enqueue(entry);
        }
    }

    /// <summary>What was still to come runs now, once, as with Akka's own: somebody may wait for it.</summary>
    public void Dispose()
    {
        Entry[] left;
        lock (_gate)
        {
            _isOver = true;
            left = [.. _entries.UnorderedItems.Select(item => item.Element)];
            _entries.Clear();
            Monitor.Pulse(_gate);
        }

        foreach (var entry in left)
            TryRun(entry);
    }

    /// <inheritdoc/>
    protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(delay, null, () => receiver.Tell(message, sender), cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Add(initialDelay, interval, () => receiver.Tell(message, sender), cancelable, (receiver as IActorRef)?.Path);

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable cancelable) => Add(delay, null, action, cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable cancelable) => Add(delay, null, action.Run, cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Add(initialDelay, interval, action, cancelable);

    /// <inheritdoc/>
    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Add(initialDelay, interval, action.Run, cancelable);

    private void Add(TimeSpan delay, TimeSpan? interval, Action action, ICancelable? cancelable, ActorPath? receiver = null)
    {
        var grid = interval is null ? GridOnce : interval < GridMax ? interval.Value : GridMax;
        var entry = new Entry(action, interval, grid, cancelable) { Receiver = receiver };
        lock (_gate)
        {
            if (_isOver)
                throw new SchedulerException("cannot enqueue after timer shutdown");
            entry.DueAt = RoundUp(MonotonicClock + delay, grid);
            Enqueue(entry);
        }
    }

    private void Enqueue(Entry entry)
    {
        var isSlowed = entry.Receiver is { } receiver && _slowed?.IsFor(receiver) == true;
        _entries.Enqueue(entry, (RoundUp(entry.DueAt, isSlowed ? _slowed!.Value.Grid : entry.Grid), ++_order));
        if (_entries.Peek() == entry)
            Monitor.Pulse(_gate);
    }

    private void RunAll()
    {
        while (Next() is { } entry)
        {
            if (entry.IsCancelled || !TryRun(entry) || entry.Interval is not { } interval)
            {
                entry.Dispose();
                continue;
            }

            lock (_gate)
            {
                if (_isOver)
                    return;
                var next = entry.DueAt + interval;
                entry.DueAt = next < MonotonicClock ? MonotonicClock : next; // What was missed is not made up for.
                Enqueue(entry);
            }
        }
    }

    /// <returns>Null when there is nothing to come.</returns>
    private Entry? Next()
    {
        lock (_gate)
        {
            while (!_isOver)
            {
                if (!_entries.TryPeek(out _, out var first))
                {
                    Monitor.Wait(_gate);
                    continue;
                }

                var left = first.DueAt - MonotonicClock;
                if (left <= TimeSpan.Zero)
                    return _entries.Dequeue();
                Monitor.Wait(_gate, (int)Math.Min(int.MaxValue, Math.Ceiling(left.TotalMilliseconds)));
            }

            return null;
        }
    }

    /// <returns>False when it has thrown; then it is not repeated.</returns>
    private bool TryRun(Entry entry)
    {
        try
        {
            entry.Run();
            return true;
        }
        catch (Exception e)
        {
            Log.Error(e, "A scheduled task has failed");
            return false;
        }
    }

    private static TimeSpan RoundUp(TimeSpan time, TimeSpan grid) => TimeSpan.FromTicks((time.Ticks + grid.Ticks - 1) / grid.Ticks * grid.Ticks);

    /// <summary>
    /// A cancelled entry stays in the queue until it is due. It drops its action at once, which may refer to a stopped actor.
    /// </summary>
    private sealed class Entry : IDisposable
    {
        private CancellationTokenRegistration _registration;
        private volatile Action? _action;

        public Entry(Action action, TimeSpan? interval, TimeSpan grid, ICancelable? cancelable)
        {
            (_action, Interval, Grid) = (action, interval, grid);
            _registration = cancelable?.Token.UnsafeRegister(static entry => ((Entry)entry!)._action = null, this) ?? default;
        }

        public TimeSpan? Interval { get; }

        public TimeSpan Grid { get; }

        /// <summary>Of a message that repeats.</summary>
        public ActorPath? Receiver { get; init; }

        public TimeSpan DueAt { get; set; }

        public bool IsCancelled => _action is null;

        public void Run() => _action?.Invoke();

        public void Dispose() => _registration.Dispose();
    }
}

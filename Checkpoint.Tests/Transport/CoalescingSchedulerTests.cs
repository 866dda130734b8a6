using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Tests.Actors.Dispatch;

/// <summary>Nothing that is scheduled is early, lost, or goes on after it was cancelled.</summary>
public sealed class CoalescingSchedulerTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    private readonly CoalescingScheduler _scheduler = new(Config.Empty, NoLogger.Instance);

    private IActionScheduler Actions => _scheduler;

    public void Dispose() => _scheduler.Dispose();

    [Fact(DisplayName = "What is due sooner runs sooner, whatever was scheduled first, and nothing before its time")]
    public void Order()
    {
        var begin = _scheduler.MonotonicClock;
        using var ran = new BlockingCollection<(int Delay, TimeSpan At)>();
        foreach (var delay in new[] { 300, 20, 150 })
            Actions.ScheduleOnce(TimeSpan.FromMilliseconds(delay), () => ran.Add((delay, _scheduler.MonotonicClock)));

        var order = Enumerable.Range(0, 3).Select(_ => Take(ran)).ToArray();

        Assert.Equal([20, 150, 300], order.Select(one => one.Delay));
        Assert.All(order, one => Assert.True(one.At - begin >= TimeSpan.FromMilliseconds(one.Delay), $"{one.Delay} ms ran after {one.At - begin}"));
    }

    [Fact(DisplayName = "What repeats goes on until it is cancelled or throws")]
    public void Repeats()
    {
        using var ran = new BlockingCollection<string>();
        using var cancelled = new Cancelable(Actions);
        var interval = TimeSpan.FromMilliseconds(20);
        Actions.ScheduleRepeatedly(TimeSpan.Zero, interval, () =>
        {
            ran.Add("cancelled");
            cancelled.Cancel();
        }, cancelled);
        Actions.ScheduleRepeatedly(TimeSpan.Zero, interval, () =>
        {
            ran.Add("throws");
            throw new InvalidOperationException("a test's");
        });
        Actions.ScheduleRepeatedly(TimeSpan.Zero, interval, () => ran.Add("goes on"));

        Assert.Equal(["cancelled", "throws", "goes on", "goes on", "goes on"], Enumerable.Range(0, 5).Select(_ => Take(ran)));
    }

    [Fact(DisplayName = "When it ends, what was still to come runs once, and nothing more is taken")]
    public void End()
    {
        var ran = 0;
        Actions.ScheduleOnce(TimeSpan.FromHours(1), () => ran++);

        _scheduler.Dispose();

        Assert.Equal(1, ran);
        Assert.Throws<SchedulerException>(() => Actions.ScheduleOnce(TimeSpan.Zero, () => ran++));
    }

    private static T Take<T>(BlockingCollection<T> from) => from.TryTake(out var item, Patience) ? item : throw new TimeoutException($"nothing ran within {Patience}");
}

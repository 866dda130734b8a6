using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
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
        using var ran = new BlockingCollection<(int Delay, TimeSpan At)>();

        // A delay counts from its own call, and this thread may be held up between two calls.
        Dictionary<int, (TimeSpan Earliest, TimeSpan Latest)> due = [];
        foreach (var delay in new[] { 300, 20, 150 })
        {
            var wait = TimeSpan.FromMilliseconds(delay);
            var before = _scheduler.MonotonicClock;
            Actions.ScheduleOnce(wait, () => ran.Add((delay, _scheduler.MonotonicClock)));
            due[delay] = (before + wait, _scheduler.MonotonicClock + wait);
        }

        var order = Enumerable.Range(0, 3).Select(_ => Take(ran)).ToArray();

        foreach (var (sooner, later) in order.Zip(order.Skip(1)))
            Assert.True(due[sooner.Delay].Earliest <= due[later.Delay].Latest, $"{sooner.Delay} ms ran before {later.Delay} ms");
        Assert.All(order, one => Assert.True(one.At >= due[one.Delay].Earliest, $"{one.Delay} ms ran too early"));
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

    [Fact(DisplayName = "What is cancelled keeps nothing alive until it would have been due")]
    public void Cancelled()
    {
        using var cancelable = new Cancelable(Actions);
        var receiver = ScheduleForNewObject(cancelable);

        cancelable.Cancel();
        GC.Collect();

        Assert.False(receiver.IsAlive);
    }

    [Fact(DisplayName = "Messages for an actor that is slowed down wait while others go on, and come at once when that ends")]
    public void Slowed_down()
    {
        using var told = new BlockingCollection<string>();
        var slow = new Receiver("slow", told);
        var interval = TimeSpan.FromMilliseconds(20);
        _scheduler.SlowDown(slow.Path.Equals, TimeSpan.FromHours(1));
        ((ITellScheduler)_scheduler).ScheduleTellRepeatedly(interval, interval, slow, "tick", ActorRefs.NoSender);
        using var others = new Cancelable(Actions);
        ((ITellScheduler)_scheduler).ScheduleTellRepeatedly(
            interval, interval, new Receiver("other", told), "tick", ActorRefs.NoSender, others);
        Assert.Equal(["other", "other", "other"], [Take(told), Take(told), Take(told)]);
        others.Cancel();

        _scheduler.SpeedUp();

        Assert.Equal(["slow", "slow"], Enumerable.Repeat(told, int.MaxValue).Select(Take).SkipWhile(name => name == "other").Take(2));
        _scheduler.Dispose();
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private WeakReference ScheduleForNewObject(ICancelable cancelable)
    {
        List<int> receiver = [];
        Actions.ScheduleOnce(TimeSpan.FromHours(1), receiver.Clear, cancelable);
        return new WeakReference(receiver);
    }

    private static T Take<T>(BlockingCollection<T> from) => from.TryTake(out var item, Patience) ? item : throw new TimeoutException($"nothing ran within {Patience}");

    private sealed class Receiver(string name, BlockingCollection<string> told) : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(new Address("akka", "test")) / name;

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef sender) => told.Add(name);
    }
}

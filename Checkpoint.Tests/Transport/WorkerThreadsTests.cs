using System.Collections.Concurrent;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Tests.Transport;

public sealed class WorkerThreadsTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact(DisplayName = "Work that blocks holds up no other work while threads are left; further work waits, in order, and none runs on the thread pool")]
    public async Task Blocked_work()
    {
        var threads = new WorkerThreads("test", 2);
        using var release = new ManualResetEventSlim();
        var blocked = threads.RunAsync(() => release.Wait(Patience));
        ConcurrentQueue<(int Number, bool IsOnPool)> done = [];

        await Task.WhenAll(Enumerable.Range(0, 100).Select(number => threads.RunAsync(() => done.Enqueue((number, Thread.CurrentThread.IsThreadPoolThread))))).WaitAsync(Patience);

        release.Set();
        Assert.True(await blocked);
        Assert.Equal(Enumerable.Range(0, 100).Select(number => (number, false)), done);
        await Assert.ThrowsAsync<FormatException>(() => threads.RunAsync(() => int.Parse("no number", null)));
    }

    [Fact(DisplayName = "A timer repeats outside the thread pool, can be brought forward, and does not fire once it is stopped or disposed of")]
    public async Task Timers()
    {
        var clock = new WorkerTimers(TimeProvider.System);
        var (never, soon, later) = (Timeout.InfiniteTimeSpan, TimeSpan.FromMilliseconds(5), TimeSpan.FromHours(1));
        var (beats, strays) = (0, 0);
        var third = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var stopped = clock.CreateTimer(_ => Interlocked.Increment(ref strays), null, later, never);
        var disposed = clock.CreateTimer(_ => Interlocked.Increment(ref strays), null, later, never);
        await using var beating = clock.CreateTimer(
            _ =>
            {
                if (Interlocked.Increment(ref beats) == 3)
                    third.SetResult(Thread.CurrentThread.IsThreadPoolThread);
            },
            null,
            later,
            never);

        disposed.Dispose();
        Assert.Equal((true, false, true), (stopped.Change(never, soon), disposed.Change(TimeSpan.Zero, never), beating.Change(soon, soon)));

        Assert.False(await third.Task.WaitAsync(Patience));
        Assert.Equal(0, strays);
    }
}

using System.Collections.Concurrent;
using Checkpoint.Actors.Dispatch;

namespace Checkpoint.Tests.Actors.Dispatch;

/// <summary>In which order a chain runs its turns, and that none is held up by one that waits.</summary>
public sealed class EntityThreadsTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly EntityThreads _threads = new("test");
    private readonly BlockingCollection<(string What, int Thread)> _ran = [];

    public void Dispose() => _threads.Shutdown();

    [Fact(DisplayName = "What a turn wakes runs on its thread: first the agent and what it sends, then entities and Akka's actors, last the journal")]
    public void Order()
    {
        _threads.Execute(new Turn(() =>
        {
            Note($"{EntityThreads.TryRunLast(Noting("journal"))}");
            _threads.Execute(Noting("entity"));
            Note($"{EntityThreads.TryRunAsGuest(Noting("guest"))}");
            InputThread.Run(new Turn(() => InputThread.Flush(new Outlet(() => Note("sent")))), _ => Note("elsewhere"));
        }));

        var ran = Take(6);
        Assert.Equal(["True", "True", "sent", "entity", "guest", "journal"], ran.Select(turn => turn.What));
        Assert.Single(ran.Select(turn => turn.Thread).Distinct());
    }

    [Fact(DisplayName = "What a guest, the agent or another thread wakes is no guest: it may be anything")]
    public void Guests()
    {
        Assert.False(EntityThreads.TryRunAsGuest(Noting("never")));
        Assert.False(EntityThreads.TryRunLast(Noting("never")));

        _threads.Execute(new Turn(() =>
        {
            InputThread.Run(new Turn(() => Note($"agent {EntityThreads.TryRunAsGuest(Noting("never"))}")), _ => Note("elsewhere"));
            EntityThreads.TryRunAsGuest(new Turn(() => Note($"guest {EntityThreads.TryRunAsGuest(Noting("never"))}")));
        }));

        Assert.Equal(["agent False", "guest False"], Take(2).Select(turn => turn.What));
    }

    [Fact(DisplayName = "While the journal waits, what it has woken and what comes from outside run elsewhere")]
    public void Journal_waits()
    {
        using var disk = new ManualResetEventSlim();
        _threads.Execute(new Turn(() => EntityThreads.TryRunLast(new Turn(() =>
        {
            InputThread.Run(Noting("never"), _ => Note("agent elsewhere"));
            _threads.Execute(Noting("woken"));
            EntityThreads.StepAside();
            disk.Wait();
            Note("written");
        }))));

        Assert.Equal(["agent elsewhere", "woken"], Take(2).Select(turn => turn.What));
        _threads.Execute(Noting("from outside"));
        Assert.Equal("from outside", Take(1)[0].What);
        disk.Set();
        Assert.Equal("written", Take(1)[0].What);
    }

    [Fact(DisplayName = "Actors that wake each other without end keep nobody else from running")]
    public void Endless_chains()
    {
        using var stop = new CancellationTokenSource();
        using var running = new CountdownEvent(2);
        var isOver = stop.Token;
        Turn endless = null!;
        endless = new Turn(() =>
        {
            if (!isOver.IsCancellationRequested)
                _threads.Execute(endless);
        });
        for (var i = 0; i < 2; i++)
            _threads.Execute(new Turn(() =>
            {
                running.Signal();
                _threads.Execute(endless);
            }));
        Assert.True(running.Wait(Patience));

        _threads.Execute(Noting("other"));

        Assert.Equal("other", Take(1)[0].What);
        stop.Cancel();
    }

    [Fact(DisplayName = "No turn is lost or run twice, whether the threads are idle or at work when it comes")]
    public void Hammer()
    {
        const int Fan = 2 * EntityThreads.ChainMax;
        for (var round = 0; round < 2_000; round++)
        {
            var left = Fan;
            _threads.Execute(new Turn(() =>
            {
                for (var i = 0; i < Fan; i++)
                    _threads.Execute(new Turn(() =>
                    {
                        if (Interlocked.Decrement(ref left) <= 0)
                            Note($"{left}");
                    }));
            }));
            Assert.Equal("0", Take(1)[0].What);
        }

        Assert.Empty(_ran);
    }

    private void Note(string what) => _ran.Add((what, Environment.CurrentManagedThreadId));

    private Turn Noting(string what) => new(() => Note(what));

    private List<(string What, int Thread)> Take(int count) =>
        [.. Enumerable.Range(0, count).Select(_ => _ran.TryTake(out var turn, Patience) ? turn : throw new TimeoutException("no turn has run"))];
}

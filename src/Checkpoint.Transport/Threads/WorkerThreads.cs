namespace Checkpoint.Transport.Threads;

/// <summary>
/// Threads for work that must go on while the application has blocked the runtime's thread pool. Work starts in order. A thread is started
/// whenever work finds none idle, and ends after it has been idle for a while.
/// </summary>
/// <param name="name">The name of the threads.</param>
/// <param name="threadsMax">More work than this waits in a queue. With 1, work runs one item at a time.</param>
internal sealed class WorkerThreads(string name, int threadsMax)
{
    private static readonly TimeSpan IdleMax = TimeSpan.FromSeconds(20);

    private readonly Lock _gate = new();
    private readonly Queue<Action> _queue = new();

    /// <summary>The last one is woken first, so that threads left over from a burst stay idle and end.</summary>
    private readonly List<ManualResetEventSlim> _idle = [];
    private int _threads;

    /// <summary>For timer callbacks and for work that blocks for a limited time, such as connecting.</summary>
    public static WorkerThreads Shared { get; } = new("checkpoint work", 1024);

    /// <summary>As on the thread pool, an exception of the work ends the process.</summary>
    public void Queue(Action work)
    {
        lock (_gate)
        {
            _queue.Enqueue(work);
            if (_idle.Count > 0)
            {
                _idle[^1].Set();
                _idle.RemoveAt(_idle.Count - 1);
                return;
            }

            if (_threads == threadsMax)
                return;
            _threads++;
        }

        try
        {
            new Thread(() => Work(IdleMax)) { IsBackground = true, Name = name }.UnsafeStart();
        }
        catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
        {
            // The process cannot start more threads. Fall back to the pool, which may be late.
            ThreadPool.UnsafeQueueUserWorkItem(static threads => threads.Work(TimeSpan.Zero), this, preferLocal: false);
        }
    }

    /// <summary>Queues the work. Its task has its result or its exception.</summary>
    /// <param name="options">By default the task's continuation runs on the worker thread, and needs no pool either.</param>
    public Task<T> RunAsync<T>(Func<T> work, TaskCreationOptions options = TaskCreationOptions.None)
    {
        var done = new TaskCompletionSource<T>(options);
        Queue(() =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception e)
            {
                done.SetException(e);
            }
        });
        return done.Task;
    }

    /// <summary>Queues the work. Its task has its exception.</summary>
    public Task RunAsync(Action work) => RunAsync(() =>
    {
        work();
        return true;
    });

    private void Work(TimeSpan idleMax)
    {
        using var woken = new ManualResetEventSlim(false, spinCount: 0);
        while (RunNext(woken, idleMax))
        {
            // In a method of its own, so that an idle thread keeps no finished work alive.
        }
    }

    /// <returns>False: the thread ends.</returns>
    private bool RunNext(ManualResetEventSlim woken, TimeSpan idleMax)
    {
        Action? work;
        lock (_gate)
        {
            if (!_queue.TryDequeue(out work))
            {
                woken.Reset();
                _idle.Add(woken);
            }
        }

        if (work is not null)
        {
            work();
            return true;
        }

        woken.Wait(idleMax);
        lock (_gate)
        {
            if (woken.IsSet)
                return true;
            _idle.Remove(woken);
            _threads--;
            return false;
        }
    }
}

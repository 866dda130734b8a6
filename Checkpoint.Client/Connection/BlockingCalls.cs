using Checkpoint.Transport.Threads;

namespace Checkpoint.Client.Connection;

/// <summary>
/// Runs asynchronous code synchronously. Inside <see cref="Run"/> each call of a client blocks its thread until the link's thread has the
/// answer, and returns a completed task. So no continuation is ever queued, and the caller needs no thread of the pool.
/// </summary>
internal static class BlockingCalls
{
    [ThreadStatic]
    private static bool _areOn;

    /// <summary>The current thread is inside <see cref="Run"/>.</summary>
    public static bool AreOn => _areOn;

    /// <param name="calls">Awaits only calls of a client, and tasks that it has passed through <see cref="Wait"/>.</param>
    public static T Run<T>(Func<ValueTask<T>> calls)
    {
        var wereOn = _areOn;
        _areOn = true;
        try
        {
            var done = calls();
            return done.IsCompleted ? done.Result : done.AsTask().GetAwaiter().GetResult();
        }
        finally
        {
            _areOn = wereOn;
        }
    }

    /// <summary>
    /// For work that synchronous and asynchronous callers share. It must not depend on the thread pool, whichever caller started it.
    /// </summary>
    public static Task<T> RunOn<T>(WorkerThreads threads, Func<ValueTask<T>> calls) =>
        threads.RunAsync(() => Run(calls), TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Starts calls that the current thread does not wait for, even inside <see cref="Run"/>.</summary>
    public static void RunUnblocked(Action start)
    {
        var wereOn = _areOn;
        _areOn = false;
        try
        {
            start();
        }
        finally
        {
            _areOn = wereOn;
        }
    }

    /// <returns>The task. Inside <see cref="Run"/> it has completed.</returns>
    public static TTask Wait<TTask>(TTask task)
        where TTask : Task
    {
        if (_areOn)
            task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing).GetAwaiter().GetResult();
        return task;
    }
}

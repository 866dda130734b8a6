using Akka.Configuration;
using Akka.Dispatch;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Actors.Dispatch;

/// <summary>
/// The threads for an actor that cannot run inline on the thread that woke it. By default this is the thread pool. A dispatcher with
/// <c>own-threads = on</c> uses dedicated threads, because an embedded host cannot rely on the application's pool.
/// </summary>
internal static class SpareThreads
{
    /// <param name="preferLocal">Passed to the thread pool.</param>
    public static Action<IRunnable> Of(Config dispatcher, bool preferLocal) => dispatcher.GetBoolean("own-threads", false)
        ? WorkerExecutor.Queue
        : turn => ThreadPool.UnsafeQueueUserWorkItem(turn, preferLocal);
}

using Akka.Configuration;
using Akka.Dispatch;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Actors.Dispatch;

/// <summary>
/// Where an actor runs that the thread which wakes it does not run itself. That is the thread pool, unless its dispatcher says <c>own-threads = on</c>: a host
/// inside an application cannot rely on the application's pool.
/// </summary>
internal static class SpareThreads
{
    /// <param name="preferLocal">Of the thread pool.</param>
    public static Action<IRunnable> Of(Config dispatcher, bool preferLocal) => dispatcher.GetBoolean("own-threads", false)
        ? WorkerExecutor.Queue
        : turn => ThreadPool.UnsafeQueueUserWorkItem(turn, preferLocal);
}

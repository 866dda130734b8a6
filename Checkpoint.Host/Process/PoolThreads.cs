using System.Globalization;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// Starts all threads that the runtime's pool will ever have. The pool starts one when it wants one, on whichever thread gives it work; where the process may
/// start no more at that moment, nobody catches what it throws, and the process ends.
/// </summary>
internal static class PoolThreads
{
    /// <summary>As many threads never end for want of work: all that there are. Set in runtimeconfig.template.json, since the runtime reads it before this.</summary>
    private const string Setting = "System.Threading.ThreadPool.ThreadsToKeepAlive";

    /// <summary>
    /// Calls of SQLite hold their thread while they wait for the disk or another host. Were as many as processors held, all else would wait for the pool's
    /// half second.
    /// </summary>
    private const int AtWorkMin = 8;

    /// <exception cref="OutOfMemoryException">The process may not start so many threads.</exception>
    public static void StartAll()
    {
        var count = Convert.ToInt32(AppContext.GetData(Setting), CultureInfo.InvariantCulture);
        ThreadPool.GetMinThreads(out var atWork, out var ports);
        ThreadPool.SetMinThreads(count, ports);
        var missing = new CountdownEvent(count);
        for (var i = 0; i < count; i++)
            ThreadPool.UnsafeQueueUserWorkItem(Stay, missing, preferLocal: false);
        missing.Wait();
        atWork = Math.Max(atWork, AtWorkMin);
        ThreadPool.SetMinThreads(atWork, ports);
        ThreadPool.SetMaxThreads(atWork, Math.Max(ports, atWork)); // As many as before are at work at a time, until the pool itself finds that more are better.
        ThreadPool.SetMaxThreads(count, count);
    }

    /// <summary>No thread takes a second one before each has one.</summary>
    private static void Stay(CountdownEvent missing)
    {
        missing.Signal();
        missing.Wait();
    }
}

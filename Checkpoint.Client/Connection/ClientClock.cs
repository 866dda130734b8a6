using Checkpoint.Protocol;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Client.Connection;

/// <summary>The system's time as a client needs it: timestamps count a suspend, and timers fire without the thread pool.</summary>
internal static class ClientClock
{
    private static readonly WorkerTimers Real = new(BootClock.Instance);

    /// <returns>The clock itself if it has timestamps or timers of its own, as that of a test has. One that only tells another date has not.</returns>
    public static TimeProvider For(TimeProvider clock) =>
        clock == TimeProvider.System || (clock is not WorkerTimers && IsInherited(clock.GetTimestamp) && IsInherited(clock.CreateTimer)) ? Real : clock;

    private static bool IsInherited(Delegate method) => method.Method.DeclaringType == typeof(TimeProvider);
}

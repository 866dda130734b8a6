using Checkpoint.Protocol;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Client.Connection;

/// <summary>The client's clock: its timestamps include time in suspend, and its timers fire without the thread pool.</summary>
internal static class ClientClock
{
    private static readonly WorkerTimers Real = new(BootClock.Instance);

    /// <returns>The given clock if it overrides timestamps or timers, as a test clock does; otherwise <see cref="Real"/>.</returns>
    public static TimeProvider For(TimeProvider clock) =>
        clock == TimeProvider.System || (clock is not WorkerTimers && IsInherited(clock.GetTimestamp) && IsInherited(clock.CreateTimer)) ? Real : clock;

    private static bool IsInherited(Delegate method) => method.Method.DeclaringType == typeof(TimeProvider);
}

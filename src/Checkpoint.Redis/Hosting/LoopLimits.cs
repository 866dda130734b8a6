using System.Runtime.CompilerServices;

namespace Checkpoint.Redis;

/// <summary>The event loop also reads the heartbeats of the other hosts, so whatever may take long runs on the thread pool.</summary>
internal static class LoopLimits
{
    /// <summary>Of the keys, values and elements of one run, of a connection's unfinished requests, and of its unsent replies.</summary>
    public const int BytesMax = 128 * 1024;

    /// <summary>Of one run.</summary>
    public const int KeysMax = 256;

    /// <summary>Of one run. It can repeat much work on a few bytes, or wait for the host's agent at each key.</summary>
    public static readonly TimeSpan RunTime = TimeSpan.FromMilliseconds(5);

    /// <summary>A client whose input never runs out gives the loop to others after this time.</summary>
    public static readonly TimeSpan TurnTime = TimeSpan.FromMicroseconds(250);

    /// <summary>The caller goes on on the thread pool.</summary>
    public static ConfiguredTaskAwaitable LeaveLoop() =>
        Task.CompletedTask.ConfigureAwait(Thread.CurrentThread.IsThreadPoolThread ? ConfigureAwaitOptions.None : ConfigureAwaitOptions.ForceYielding);
}

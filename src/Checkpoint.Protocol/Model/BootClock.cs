using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Checkpoint.Protocol;

/// <summary>
/// The clock of leases and deadlines. Unlike that of <see cref="TimeProvider.System"/> it goes on while the machine is suspended: a lease
/// that was granted before a suspend must be over after it. It is CLOCK_BOOTTIME on Linux and CLOCK_MONOTONIC on macOS. The runtime's clock
/// on Windows counts a suspend itself.
/// </summary>
public sealed class BootClock : TimeProvider
{
    private const int LinuxBootTime = 7;
    private const int MacMonotonic = 6;

    private static readonly int? ClockId = OperatingSystem.IsLinux() ? LinuxBootTime : OperatingSystem.IsMacOS() ? MacMonotonic : null;

    private BootClock()
    {
    }

    /// <summary>The singleton.</summary>
    public static BootClock Instance { get; } = new();

    /// <inheritdoc/>
    public override long TimestampFrequency => ClockId is null ? Stopwatch.Frequency : AisTime.NanosecondsPerSecond;

    /// <inheritdoc/>
    public override long GetTimestamp() =>
        ClockId is not { } id ? Stopwatch.GetTimestamp()
        : clock_gettime(id, out var now) == 0 ? (now.Seconds * AisTime.NanosecondsPerSecond) + now.Nanoseconds
        : throw new PlatformNotSupportedException($"the kernel has no clock {id}, which leases need since it counts a suspend");

    [DllImport("libc")]
    [SuppressGCTransition]
    private static extern int clock_gettime(int clock, out TimeSpec time);

    /// <summary>Two C longs.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(nint Seconds, nint Nanoseconds);
}

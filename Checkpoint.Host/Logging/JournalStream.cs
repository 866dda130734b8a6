using System.Globalization;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Logging;

/// <summary>
/// Whether an output leads to journald. systemd names that stream's device and inode in JOURNAL_STREAM; the variable alone says nothing, since all that a
/// service starts inherits it, wherever its output goes.
/// </summary>
public static class JournalStream
{
    public static bool Is(int descriptor) =>
        Environment.GetEnvironmentVariable("JOURNAL_STREAM") is { } variable
        && FileStatus.Of(descriptor) is { } status
        && variable == string.Create(CultureInfo.InvariantCulture, $"{Device(status.DeviceMajor, status.DeviceMinor)}:{status.Inode}");

    /// <summary>makedev(3), for the 12 and 20 bits that the kernel has.</summary>
    private static ulong Device(ulong major, ulong minor) => (minor >> 8 << 20) | (major << 8) | (minor & 0xFF);
}

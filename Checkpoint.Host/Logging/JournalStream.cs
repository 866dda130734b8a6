using System.Globalization;
using System.Runtime.InteropServices;

namespace Checkpoint.Host.Logging;

/// <summary>
/// Whether an output leads to journald. systemd names that stream's device and inode in JOURNAL_STREAM; the variable alone says nothing, since all that a
/// service starts inherits it, wherever its output goes.
/// </summary>
public static class JournalStream
{
    private const int DescriptorItself = 0x1000;
    private const uint InodeOnly = 0x100;

    public static bool Is(int descriptor) =>
        Environment.GetEnvironmentVariable("JOURNAL_STREAM") is { } variable
        && statx(descriptor, [0], DescriptorItself, InodeOnly, out var status) == 0
        && variable == string.Create(CultureInfo.InvariantCulture, $"{Device(status.Major, status.Minor)}:{status.Inode}");

    /// <summary>makedev(3), for the 12 and 20 bits that the kernel has.</summary>
    private static ulong Device(ulong major, ulong minor) => (minor >> 8 << 20) | (major << 8) | (minor & 0xFF);

    [DllImport("libc")]
    private static extern int statx(int descriptor, byte[] path, int flags, uint mask, out Status status);

    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private struct Status
    {
        [FieldOffset(32)]
        public ulong Inode;

        [FieldOffset(136)]
        public uint Major;

        [FieldOffset(140)]
        public uint Minor;
    }
}

using System.Runtime.InteropServices;

namespace Checkpoint.Protocol;

/// <summary>The file types of <c>stat</c>, by their bits in the mode.</summary>
internal enum FileType
{
    Fifo = 0x1000,
    CharacterDevice = 0x2000,
    Directory = 0x4000,
    BlockDevice = 0x6000,
    Regular = 0x8000,
    Socket = 0xC000,
}

/// <summary>Linux's <c>struct statx</c>, which has the same layout on every processor.</summary>
[StructLayout(LayoutKind.Explicit, Size = 256)]
internal readonly struct FileStatus
{
    private const int WorkingDirectory = -100; // AT_FDCWD
    private const int EmptyPath = 0x1000; // AT_EMPTY_PATH
    private const uint BasicFields = 0x7ff; // STATX_BASIC_STATS
    private const uint BirthField = 0x800; // STATX_BTIME

    [FieldOffset(0)]
    private readonly uint _fields;

    [FieldOffset(16)]
    public readonly uint Links;

    [FieldOffset(20)]
    public readonly uint Owner;

    [FieldOffset(24)]
    public readonly uint Group;

    [FieldOffset(28)]
    private readonly ushort _mode;

    [FieldOffset(32)]
    public readonly ulong Inode;

    [FieldOffset(80)]
    private readonly long _birthSeconds;

    [FieldOffset(88)]
    private readonly uint _birthNanoseconds;

    [FieldOffset(136)]
    public readonly uint DeviceMajor;

    [FieldOffset(140)]
    public readonly uint DeviceMinor;

    public FileType Kind => (FileType)(_mode & 0xF000);

    public UnixFileMode Permissions => (UnixFileMode)(_mode & 0x1FF);

    /// <summary>Both numbers of the device in one. A relay stores this value, so it must not change.</summary>
    public ulong Device => ((ulong)DeviceMinor << 32) | DeviceMajor;

    /// <summary>Null if the file system keeps no birth times.</summary>
    public (long Seconds, uint Nanoseconds)? Birth => (_fields & BirthField) == 0 ? null : (_birthSeconds, _birthNanoseconds);

    /// <summary>Follows symbolic links.</summary>
    /// <returns>Null if the call fails. <see cref="Marshal.GetLastPInvokeError"/> then says why.</returns>
    public static FileStatus? Of(string path) => Of(WorkingDirectory, path, 0);

    /// <returns>Null if the descriptor is not open.</returns>
    public static FileStatus? Of(int descriptor) => Of(descriptor, "", EmptyPath);

    public bool IsSameFile(FileStatus? other) => other is { } known && (known.Device, known.Inode) == (Device, Inode);

    private static FileStatus? Of(int from, string path, int flags) =>
        statx(from, path, flags, BasicFields | BirthField, out var status) == 0 ? status : null;

    [DllImport("libc", SetLastError = true, BestFitMapping = false)]
    private static extern int statx(
        int from, [MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags, uint mask, out FileStatus status);
}

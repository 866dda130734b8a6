using System.Runtime.InteropServices;

namespace Checkpoint.Cli.Files;

/// <summary>The file types of <c>stat</c>, by their bits in the mode.</summary>
internal enum FileKind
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
    [FieldOffset(16)]
    public readonly uint Links;

    [FieldOffset(20)]
    public readonly uint Owner;

    [FieldOffset(24)]
    public readonly uint Group;

    [FieldOffset(28)]
    private readonly ushort _mode;

    [FieldOffset(32)]
    private readonly ulong _inode;

    [FieldOffset(136)]
    private readonly ulong _device;

    public FileKind Kind => (FileKind)(_mode & 0xF000);

    public UnixFileMode Permissions => (UnixFileMode)(_mode & 0x1FF);

    public bool IsSameFile(FileStatus? other) => other is { } known && (known._device, known._inode) == (_device, _inode);
}

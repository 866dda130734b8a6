using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Checkpoint.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Actors.Dispatch;

/// <summary>What <see cref="EventLoop"/> needs of the kernel.</summary>
internal static class Epoll
{
    private const int ControlAdd = 1;
    private const int ControlDelete = 2;
    private const uint Readable = 1;
    private const uint Writable = 4;
    private const uint EdgeTriggered = 1u << 31;

    /// <summary>EPOLLERR, EPOLLHUP and EPOLLRDHUP.</summary>
    private const uint Ended = 0x8 | 0x10 | 0x2000;

    /// <summary>struct epoll_event: u32 events | u64 data; without a gap between them on x86-64 only.</summary>
    private static readonly int DataAt = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 4 : 8;

    public static int EventBytes => DataAt + sizeof(ulong);

    /// <returns>Invalid when no descriptor is left.</returns>
    public static SafeFileHandle Create() => new(epoll_create1(Libc.CloseOnExec), ownsHandle: true);

    /// <returns>What <see cref="Wake"/> makes readable; invalid when no descriptor is left.</returns>
    public static SafeFileHandle CreateWakeUp() => new(eventfd(0, Libc.CloseOnExec), ownsHandle: true);

    /// <param name="onlyChanges">It is reported once for each new input or room for output, instead of for as long as it has input.</param>
    public static bool TryAdd(SafeFileHandle events, SafeHandle descriptor, ulong id, bool onlyChanges = false)
    {
        Span<byte> what = stackalloc byte[EventBytes];
        BinaryPrimitives.WriteUInt32LittleEndian(what, onlyChanges ? Readable | Writable | Ended | EdgeTriggered : Readable);
        MemoryMarshal.Write(what[DataAt..], id);
        return epoll_ctl(events, ControlAdd, descriptor, ref MemoryMarshal.GetReference(what)) == 0;
    }

    public static void Remove(SafeFileHandle events, SafeHandle descriptor)
    {
        Span<byte> unused = stackalloc byte[EventBytes];
        _ = epoll_ctl(events, ControlDelete, descriptor, ref MemoryMarshal.GetReference(unused));
    }

    /// <param name="blocks">Until something happens; else it only looks.</param>
    /// <returns>How many events were put into <paramref name="happened"/>.</returns>
    public static int Wait(SafeFileHandle events, Span<byte> happened, int countMax, bool blocks)
    {
        var count = epoll_wait(events, ref MemoryMarshal.GetReference(happened), countMax, blocks ? Timeout.Infinite : 0);
        if (count >= 0)
            return count;
        return Marshal.GetLastPInvokeError() == Errno.Interrupted
            ? 0
            : throw new InvalidOperationException($"epoll_wait: {Marshal.GetLastPInvokeErrorMessage()}");
    }

    public static ulong IdOf(ReadOnlySpan<byte> happened, int index) => MemoryMarshal.Read<ulong>(happened[((index * EventBytes) + DataAt)..]);

    public static bool HasEnded(ReadOnlySpan<byte> happened, int index) => (MemoryMarshal.Read<uint>(happened[(index * EventBytes)..]) & Ended) != 0;

    /// <summary>Only after <see cref="Wake"/>, since it would block otherwise.</summary>
    public static void TakeWake(SafeFileHandle wakeUp)
    {
        ulong count = 0;
        _ = Libc.read(wakeUp, ref Unsafe.As<ulong, byte>(ref count), sizeof(ulong));
    }

    public static void Wake(SafeFileHandle wakeUp)
    {
        ulong one = 1;
        _ = Libc.write(wakeUp, in Unsafe.As<ulong, byte>(ref one), sizeof(ulong));
    }

    [DllImport("libc", SetLastError = true)]
    private static extern int epoll_create1(int flags);

    [DllImport("libc", SetLastError = true)]
    private static extern int eventfd(uint initial, int flags);

    [DllImport("libc", SetLastError = true)]
    private static extern int epoll_ctl(SafeFileHandle epoll, int operation, SafeHandle descriptor, ref byte what);

    [DllImport("libc", SetLastError = true)]
    private static extern int epoll_wait(SafeFileHandle epoll, ref byte happened, int countMax, int timeout);
}

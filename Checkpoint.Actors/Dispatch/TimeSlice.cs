using System.Runtime.InteropServices;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Dispatch;

/// <summary>
/// Tells the kernel for how long the calling thread wants a core at a time. A thread that wakes up goes before one with a longer time slice. The share that
/// each gets stays the same, so none starves as it would at a lower priority. Linux heeds it from 6.12 on.
/// </summary>
/// <remarks>It is a hint: nothing happens where the kernel refuses, or where the operator has given the host a priority or a policy of its own.</remarks>
public static class TimeSlice
{
    /// <summary>The shortest that Linux takes, in nanoseconds.</summary>
    internal const ulong Short = 100_000;

    internal const ulong Long = 20_000_000;

    private const uint Normal = 0; // SCHED_OTHER

    /// <summary>SCHED_FLAG_RESET_ON_FORK: the pool's workers are started by whoever has work for them.</summary>
    private const ulong NotInherited = 1;

    /// <summary>The numbers of sched_setattr, for which glibc has no function before 2.41; sched_getattr has the next one.</summary>
    private static readonly int? SetCall = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 314,
        Architecture.Arm64 => 274,
        _ => null,
    };

    /// <summary>For a thread that somebody waits for.</summary>
    public static void Shorten() => Ask(Short);

    /// <summary>For a thread that moves many bytes.</summary>
    public static void Lengthen() => Ask(Long);

    /// <summary>Of the calling thread; null where the kernel does not say.</summary>
    internal static unsafe Attributes? Read()
    {
        var attributes = default(Attributes);
        return SetCall is { } call && Libc.syscall(call + 1, 0, (nint)(&attributes), sizeof(Attributes), 0) == 0 ? attributes : null;
    }

    private static unsafe void Ask(ulong nanoseconds)
    {
        if (Read() is not { Policy: Normal, Nice: >= 0 } attributes)
            return;
        (attributes.Flags, attributes.Runtime) = (NotInherited, nanoseconds);
        _ = Libc.syscall(SetCall!.Value, 0, (nint)(&attributes), 0, 0);
    }

    /// <summary>struct sched_attr, in its first size.</summary>
    [StructLayout(LayoutKind.Sequential)]
    internal struct Attributes
    {
        public uint Size;
        public uint Policy;
        public ulong Flags;
        public int Nice;
        public uint Priority;
        public ulong Runtime;
        public ulong Deadline;
        public ulong Period;
    }
}

using System.Runtime.InteropServices;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Memory;

/// <summary>
/// The native memory in which one host keeps content. The garbage collector neither scans nor moves it. Any thread may use it.
/// </summary>
public sealed class ContentMemory
{
    /// <summary>
    /// When a block of at least this size is freed, its pages return to the system, whatever malloc does with the address range.
    /// </summary>
    public const int LargeBytes = 16 * 1024;

    private const byte Poison = 0xDB;

    private long _bytes;

    /// <summary>The mean part size at which a table splits a part. Equal on all hosts.</summary>
    public int PartBytes { get; init; } = 64 * 1024;

    /// <summary>The most parts per table: the number of buckets in the section map. Equal on all hosts.</summary>
    public int PartsMax { get; init; } = int.MaxValue;

    /// <summary>For tests: new and freed blocks are filled with a pattern, so that a read of them cannot go unnoticed.</summary>
    public bool IsPoisoned { get; init; }

    /// <value>Bytes that have been written in all blocks, including those that only a snapshot still holds.</value>
    public long Bytes => Interlocked.Read(ref _bytes);

    internal void Count(int bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <exception cref="OutOfMemoryException">The allocation failed.</exception>
    internal unsafe byte* Allocate(int bytes)
    {
        byte* block;
        try
        {
            block = (byte*)NativeMemory.Alloc((nuint)bytes);
        }
        catch (OutOfMemoryException)
        {
            // Under a process memory limit, garbage may occupy the missing memory. The runtime also collects before it fails an allocation.
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            block = (byte*)NativeMemory.Alloc((nuint)bytes);
        }

        if (IsPoisoned)
            NativeMemory.Fill(block, (nuint)bytes, Poison);
        return block;
    }

    internal unsafe void Free(byte* block, int bytes)
    {
        if (IsPoisoned)
            NativeMemory.Fill(block, (nuint)bytes, Poison);
        else if (bytes >= LargeBytes && OperatingSystem.IsLinux())
            Discard((nint)block, bytes);
        NativeMemory.Free(block);
    }

    /// <summary>Whole pages only. If the kernel refuses, as it does for locked memory, malloc reuses them.</summary>
    private static void Discard(nint block, int bytes)
    {
        nint page = Environment.SystemPageSize;
        var (from, to) = ((block + page - 1) & -page, (block + bytes) & -page);
        if (to > from)
            _ = Libc.madvise(from, to - from, Libc.DontNeed);
    }
}

using System.Runtime.InteropServices;
using KeraLua;

namespace Checkpoint.Redis;

/// <summary>The allocator of one Lua state.</summary>
internal sealed class LuaMemory
{
    public LuaMemory(long maxBytes) => (MaxBytes, Allocator) = (maxBytes, Reallocate);

    public LuaAlloc Allocator { get; }

    public long MaxBytes { get; }

    public long Bytes { get; private set; }

    /// <summary>
    /// Set only while Lua runs. It raises a failed allocation by longjmp, which must not cross managed code, so that checks for itself.
    /// </summary>
    public bool Refuses { get; set; }

    public LimitException Exceeded => new($"the script needs more than checkpoint.redis.script-memory-max = {MaxBytes} bytes");

    [DllImport("libc")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint realloc(nint block, nuint size);

    private nint Reallocate(nint state, nint block, nuint oldSize, nuint newSize)
    {
        var (before, after) = (block == 0 ? 0 : (long)oldSize, long.CreateSaturating(newSize));
        if (Refuses && after > before && after - before > MaxBytes - Bytes)
            return 0;
        if (after == 0)
            Marshal.FreeHGlobal(block);
        var moved = after == 0 ? 0 : realloc(block, newSize);
        if (moved != 0 || after == 0)
            Bytes += after - before;
        return moved;
    }
}

using System.Runtime.InteropServices;
using KeraLua;

namespace Checkpoint.Redis;

/// <summary>The allocator of one Lua state.</summary>
internal sealed unsafe class LuaMemory
{
    private const long IdleMaxBytes = 4 << 20;

    private readonly long _maxBytes;

    public LuaMemory(long maxBytes)
    {
        _maxBytes = maxBytes;
        Allocator = (_, block, oldSize, newSize) => Resize(block, block == 0 ? 0 : (long)oldSize, long.CreateSaturating(newSize));
    }

    public LuaAlloc Allocator { get; }

    /// <summary>Of the script that is running.</summary>
    public ScriptUsage Usage { get; set; } = new();

    /// <summary>Those of the <see cref="CompiledScripts"/>, which do not count against the running script.</summary>
    public long CompiledBytes { get; set; }

    public long MaxBytes => _maxBytes + CompiledBytes + Usage.ExtraMemoryBytes;

    /// <summary>It is time for a collection if no script is running. Lua does not collect before it fails to allocate a buffer.</summary>
    public bool HasMuchGarbage => Bytes - CompiledBytes > Math.Min(IdleMaxBytes, _maxBytes / 4);

    public long Bytes { get; private set; }

    /// <summary>
    /// Whether an allocation above the limit fails. Lua reports that with longjmp, which must not cross managed code. So this is set only
    /// while Lua's own code runs, and managed code checks <see cref="Bytes"/> itself.
    /// </summary>
    public bool Refuses { get; set; }

    public LimitException Exceeded => new($"the script needs more than checkpoint.redis.script-memory-max = {_maxBytes} bytes");

    /// <summary>All calls go through <see cref="NativeMemory"/>, so one library allocates and frees, also if another is preloaded.</summary>
    private nint Resize(nint block, long oldSize, long newSize)
    {
        if (newSize == 0)
        {
            NativeMemory.Free((void*)block);
            Bytes -= oldSize;
            return 0;
        }

        if (Refuses && newSize > oldSize && newSize - oldSize > MaxBytes - Bytes)
            return 0;
        try
        {
            var moved = NativeMemory.Realloc((void*)block, (nuint)newSize);
            Bytes += newSize - oldSize;
            return (nint)moved;
        }
        catch (OutOfMemoryException)
        {
            return 0; // An exception must not cross Lua's code, which raises its own error for this result.
        }
    }
}

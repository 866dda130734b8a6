using KeraLua;

namespace Checkpoint.Redis;

/// <summary>
/// The scripts that one Lua state has compiled. They are known by their objects and not by their hashes, so no user can get the script of
/// another. When they take too much, all are dropped, and those in use are soon compiled again. Not thread-safe.
/// </summary>
internal sealed class CompiledScripts(Lua lua, LuaMemory memory)
{
    /// <summary>With their sources. The scripts that a BullMQ application uses take less than a quarter of it.</summary>
    public const int MaxBytes = 4 << 20;

    private readonly Dictionary<Script, int> _references = new(ReferenceEqualityComparer.Instance);
    private long _sourceBytes;

    /// <summary>Pushes the script's function, or else the compiler's error.</summary>
    public void Push(Script script)
    {
        if (_references.TryGetValue(script, out var reference))
        {
            lua.RawGetInteger(LuaRegistry.Index, reference);
            return;
        }

        if (memory.CompiledBytes + _sourceBytes > MaxBytes)
            Clear();

        // A collection meanwhile would hide what the function takes.
        lua.GarbageCollector(LuaGC.Stop, 0);
        var before = memory.Bytes;
        var status = lua.LoadBuffer(script.Source, "@user_script", "t");
        memory.CompiledBytes += memory.Bytes - before;
        lua.GarbageCollector(LuaGC.Restart, 0);
        if (status != LuaStatus.OK)
            return;

        // The only upvalue is Lua's own table of globals, which no script may reach.
        lua.PushNil();
        lua.SetUpValue(-2, 1);
        lua.PushCopy(-1);
        _references[script] = lua.Ref(LuaRegistry.Index);
        _sourceBytes += script.Source.Length;
    }

    private void Clear()
    {
        foreach (var reference in _references.Values)
            lua.Unref(LuaRegistry.Index, reference);
        _references.Clear();
        _sourceBytes = 0;
        memory.CompiledBytes = 0;
        lua.GarbageCollector(LuaGC.Collect, 0);
    }
}

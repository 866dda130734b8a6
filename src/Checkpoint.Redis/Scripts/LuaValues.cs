using System.Runtime.InteropServices;
using System.Text;
using KeraLua;

namespace Checkpoint.Redis;

/// <summary>
/// Converts between Lua values and replies by Redis's rules for a script that uses RESP2. It uses raw access, so it runs no code of the script.
/// </summary>
internal sealed class LuaValues(Lua lua, LuaMemory memory)
{
    private const int DepthMax = 64;

    /// <summary>Bytes that the current conversion may still make. A table can name one string, or itself, many times.</summary>
    private long _left;

    public void Push(Reply reply)
    {
        switch (reply)
        {
            case Reply.Bulk bulk:
                Push(bulk.Bytes.Span);
                break;
            case Reply.Number number:
                lua.PushNumber(number.Value);
                break;
            case Reply.Real real:
                lua.PushString(real.Text);
                break;
            case Reply.Status status:
                PushField("ok", status.Text);
                break;
            case Reply.Error error:
                PushField("err", error.Text);
                break;
            case Reply.List list:
                Push(list.Items);
                break;
            case Reply.Several several:
                if (!lua.CheckStack(several.Replies.Count))
                    throw memory.Exceeded;
                foreach (var one in several.Replies)
                    Push(one);
                break;
            default:
                lua.PushBoolean(false);
                break;
        }

        CheckMemory();
    }

    /// <summary>The allocator refuses nothing during a callback, so whoever pushes values calls this.</summary>
    public void CheckMemory()
    {
        if (memory.Bytes > memory.MaxBytes)
            lua.GarbageCollector(LuaGC.Collect, 0);
        if (memory.Bytes > memory.MaxBytes)
            throw memory.Exceeded;
    }

    public unsafe void Push(ReadOnlySpan<byte> text)
    {
        fixed (byte* bytes = text)
            lua_pushlstring(lua.Handle, bytes, (nuint)text.Length);
    }

    public void Push(IEnumerable<Reply> items)
    {
        lua.NewTable();
        foreach (var (index, item) in items.Index())
        {
            Push(item);
            lua.RawSetInteger(-2, index + 1);
        }
    }

    /// <summary>The arguments of the current callback; null unless all are strings or numbers.</summary>
    public byte[][]? Arguments()
    {
        _left = memory.MaxBytes;
        var arguments = new byte[lua.GetTop()][];
        for (var index = 1; index <= arguments.Length; index++)
        {
            var type = lua.Type(index);
            if (type is not (LuaType.String or LuaType.Number))
                return null;
            arguments[index - 1] = type == LuaType.String ? BytesAt(index) : Encoding.ASCII.GetBytes(NumberText.Shortest(lua.ToNumber(index)));
        }

        return arguments;
    }

    /// <summary>A string on the stack, without a copy. It is valid while the string is there.</summary>
    public unsafe ReadOnlySpan<byte> StringAt(int index)
    {
        var bytes = lua_tolstring(lua.Handle, index, out var length);
        return new((void*)bytes, (int)length);
    }

    public Reply Pop(ScriptUsage usage)
    {
        _left = memory.MaxBytes - usage.ReplyBytes;
        var reply = Pop(depth: 0);
        usage.ReplyBytes = memory.MaxBytes - _left;
        return reply;
    }

    /// <summary>KeraLua offers only a copy, and gmatch reads its text once for each match.</summary>
    [DllImport("lua54")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern nint lua_tolstring(nint state, int index, out nuint length);

    [DllImport("lua54")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern unsafe nint lua_pushlstring(nint state, byte* bytes, nuint length);

    private Reply Pop(int depth)
    {
        Charge(0);
        var reply = lua.Type(-1) switch
        {
            LuaType.String => new Reply.Bulk(BytesAt(-1)),
            LuaType.Number => new Reply.Number(double.ConvertToIntegerNative<long>(lua.ToNumber(-1))),
            LuaType.Boolean when lua.ToBoolean(-1) => new Reply.Number(1),
            LuaType.Table => OfTable(depth),
            _ => Reply.Nil,
        };
        lua.Pop(1);
        return reply;
    }

    private Reply OfTable(int depth)
    {
        if (depth == DepthMax || !lua.CheckStack(4))
            throw new LimitException($"a script's reply may be nested {DepthMax} levels deep");
        if (FieldOf("err") is { } error)
            return new Reply.Error(error);
        if (FieldOf("ok") is { } status)
            return new Reply.Status(status);
        if (FieldOf("double", LuaType.Number, () => new Reply.Real(lua.ToNumber(-1))) is { } real)
            return real;
        if (FieldOf("big_number") is { } digits)
            return new Reply.BigNumber(digits);
        var typed = FieldOf("verbatim_string", LuaType.Table, Verbatim)
            ?? FieldOf("map", LuaType.Table, () => (Reply)new Reply.Map(Entries(depth, withValues: true)))
            ?? FieldOf("set", LuaType.Table, () => (Reply)new Reply.Set(Entries(depth, withValues: false)));
        if (typed is not null)
            return typed;
        List<Reply> items = [];
        while (lua.RawGetInteger(-1, items.Count + 1) != LuaType.Nil)
            items.Add(Pop(depth + 1));
        lua.Pop(1);
        return new Reply.List(items);
    }

    private Reply? Verbatim() => FieldOf("format") is { } format && FieldOf("string") is { } text
        ? new Reply.Verbatim(text, format.PadRight(3)[..3])
        : null;

    /// <summary>The keys of the table on top of the stack, each followed by its value if that is wanted.</summary>
    private List<Reply> Entries(int depth, bool withValues)
    {
        List<Reply> items = [];
        for (lua.PushNil(); lua.Next(-2); lua.Pop(1))
        {
            lua.PushCopy(-2);
            items.Add(Pop(depth + 1));
            if (!withValues)
                continue;
            lua.PushCopy(-1);
            items.Add(Pop(depth + 1));
        }

        return items;
    }

    private string? FieldOf(string name) => FieldOf(name, LuaType.String, () => BytesAt(-1).Text());

    /// <param name="read">Called with the field on top of the stack, if it has that type.</param>
    private T? FieldOf<T>(string name, LuaType type, Func<T?> read)
        where T : class
    {
        lua.PushString(name);
        var value = lua.RawGet(-2) == type ? read() : null;
        lua.Pop(1);
        return value;
    }

    private void PushField(string name, string text)
    {
        lua.NewTable();
        lua.PushBuffer(Encoding.Latin1.GetBytes(text));
        lua.SetField(-2, name);
    }

    private byte[] BytesAt(int index)
    {
        Charge(lua.RawLen(index));
        return StringAt(index).ToArray();
    }

    private void Charge(long bytes)
    {
        if ((_left -= bytes + RequestParser.ArgumentOverhead) < 0)
            throw memory.Exceeded;
    }
}

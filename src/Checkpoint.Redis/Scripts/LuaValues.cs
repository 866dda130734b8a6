using System.Runtime.InteropServices;
using System.Text;
using KeraLua;

namespace Checkpoint.Redis;

/// <summary>
/// Converts between Lua values and replies by Redis's rules for RESP2. It uses raw access, so it runs no code of the script.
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
                lua.PushBuffer(bulk.Bytes.ToArray());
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

        if (memory.Bytes > memory.MaxBytes)
            lua.GarbageCollector(LuaGC.Collect, 0);
        if (memory.Bytes > memory.MaxBytes)
            throw memory.Exceeded;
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

    /// <summary>The arguments of the current callback, which are all strings.</summary>
    public byte[][] Arguments()
    {
        _left = memory.MaxBytes;
        return [.. Enumerable.Range(1, lua.GetTop()).Select(BytesAt)];
    }

    /// <summary>A string argument of the current callback, without a copy. It is valid until the callback returns.</summary>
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
        if (depth == DepthMax || !lua.CheckStack(2))
            throw new LimitException($"a script's reply may be nested {DepthMax} levels deep");
        if (FieldOf("err") is { } error)
            return new Reply.Error(error);
        if (FieldOf("ok") is { } status)
            return new Reply.Status(status);
        List<Reply> items = [];
        while (lua.RawGetInteger(-1, items.Count + 1) != LuaType.Nil)
            items.Add(Pop(depth + 1));
        lua.Pop(1);
        return new Reply.List(items);
    }

    private string? FieldOf(string name)
    {
        lua.PushString(name);
        var text = lua.RawGet(-2) == LuaType.String ? BytesAt(-1).Text() : null;
        lua.Pop(1);
        return text;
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
        return lua.ToBuffer(index, callMetamethod: false);
    }

    private void Charge(long bytes)
    {
        if ((_left -= bytes + RequestParser.ArgumentOverhead) < 0)
            throw memory.Exceeded;
    }
}

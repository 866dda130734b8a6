using System.Buffers;
using System.Text;
using KeraLua;

namespace Checkpoint.Redis;

/// <summary>One call of cjson.encode, with the settings that Redis gives it. It uses raw access, so it runs no code of the script.</summary>
/// <param name="spend">Counts instructions, and checks the time.</param>
internal sealed class JsonEncoder(Lua lua, LuaValues values, LuaMemory memory, Action<double> spend)
{
    public const int DepthMax = 1000;

    /// <summary>So many bytes of JSON count as one instruction, and so does each table.</summary>
    public const double BytesPerInstruction = 100;

    /// <summary>An array may have holes while it is no longer than this, or at least half full.</summary>
    private const int SparseSafe = 10;

    private static readonly SearchValues<byte> Escaped =
        SearchValues.Create([.. Enumerable.Range(0, ' ').Select(code => (byte)code), .. "\"\\/\u007f"u8]);

    private readonly ArrayBufferWriter<byte> _text = new();

    /// <summary>Encodes the only argument of the current callback.</summary>
    public ReadOnlyMemory<byte> Encode()
    {
        if (lua.GetTop() != 1)
            throw new LibraryException("bad argument #1 to 'encode' (expected 1 argument)");
        WriteTop(depth: 1);
        spend(_text.WrittenCount / BytesPerInstruction);
        return _text.WrittenMemory;
    }

    private void WriteTop(int depth)
    {
        switch (lua.Type(-1))
        {
            case LuaType.String:
                WriteQuoted(values.StringAt(-1));
                break;
            case LuaType.Number:
                Write(NumberAt(-1));
                break;
            case LuaType.Boolean:
                Write(lua.ToBoolean(-1) ? "true"u8 : "false"u8);
                break;
            case LuaType.Nil or LuaType.LightUserData:
                Write("null"u8);
                break;
            case LuaType.Table:
                WriteTable(depth);
                break;
            default:
                throw Refusal(-1, "type not supported");
        }
    }

    private void WriteTable(int depth)
    {
        if (depth > DepthMax || !lua.CheckStack(3))
            throw new LibraryException($"Cannot serialise, excessive nesting ({depth})");
        spend(1);
        var length = ArrayLength();
        if (length == 0)
        {
            WriteObject(depth);
            return;
        }

        for (var index = 1; index <= length; index++)
        {
            Write(index == 1 ? "["u8 : ","u8);
            lua.RawGetInteger(-1, index);
            WriteTop(depth + 1);
            lua.Pop(1);
        }

        Write("]"u8);
    }

    private void WriteObject(int depth)
    {
        Write("{"u8);
        var start = _text.WrittenCount;
        for (lua.PushNil(); lua.Next(-2); lua.Pop(1))
        {
            if (_text.WrittenCount > start)
                Write(","u8);
            WriteQuoted(lua.Type(-2) switch
            {
                LuaType.String => values.StringAt(-2),
                LuaType.Number => NumberAt(-2),
                _ => throw Refusal(-2, "table key must be a number or string"),
            });
            Write(":"u8);
            WriteTop(depth + 1);
        }

        Write("}"u8);
    }

    /// <returns>0 if the table on top of the stack is no array.</returns>
    private int ArrayLength()
    {
        var highest = 0.0;
        var count = 0;
        for (lua.PushNil(); lua.Next(-2); lua.Pop(1))
        {
            var key = lua.Type(-2) == LuaType.Number ? lua.ToNumber(-2) : 0;
            if (key < 1 || !double.IsInteger(key))
            {
                lua.Pop(2);
                return 0;
            }

            highest = Math.Max(highest, key);
            count++;
        }

        return highest <= Math.Max(SparseSafe, 2.0 * count) ? (int)highest : throw Refusal(-1, "excessively sparse array");
    }

    private byte[] NumberAt(int index)
    {
        var number = lua.ToNumber(index);
        return double.IsFinite(number) ? Encoding.ASCII.GetBytes(NumberText.Rounded(number)) : throw Refusal(index, "must not be NaN or Inf");
    }

    private void WriteQuoted(ReadOnlySpan<byte> text)
    {
        Write("\""u8);
        while (text.IndexOfAny(Escaped) is >= 0 and var index)
        {
            Write(text[..index]);
            var letter = JsonDecoder.Unescaped.IndexOf(text[index]);
            Write(letter < 0 ? Encoding.ASCII.GetBytes($"\\u{text[index]:x4}") : [(byte)'\\', JsonDecoder.EscapeLetters[letter]]);
            text = text[(index + 1)..];
        }

        Write(text);
        Write("\""u8);
    }

    /// <summary>A table can name one string or table many times, so the size of the value does not bound its text.</summary>
    private void Write(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length > memory.MaxBytes - _text.WrittenCount)
            throw memory.Exceeded;
        _text.Write(bytes);
    }

    private LibraryException Refusal(int index, string why) => new($"Cannot serialise {lua.TypeName(index)}: {why}");
}

using System.Buffers.Binary;
using KeraLua;
using Tag = Checkpoint.Redis.MessagePackTag;

namespace Checkpoint.Redis;

/// <summary>One call of cmsgpack.pack. It uses raw access, so it runs no code of the script.</summary>
internal sealed class MessagePackEncoder(LibraryCall call)
{
    /// <summary>As in Redis, a deeper table becomes nil, so a table may contain itself.</summary>
    private const int DepthMax = 16;

    private readonly Lua _lua = call.Lua;

    public void Pack()
    {
        if (call.ArgumentCount == 0)
            throw call.BadArgument(0, "MessagePack pack needs input.");
        for (var index = 1; index <= call.ArgumentCount; index++)
        {
            _lua.PushCopy(index);
            PopValue(depth: 1);
        }

        call.PushWritten();
    }

    private static Head HeadOfNumber(double number)
    {
        if (double.IsInteger(number) && number >= long.MinValue && number < -(double)long.MinValue)
            return HeadOfInteger((long)number);
        return (float)number == number
            ? new(Tag.Float32, BitConverter.SingleToInt32Bits((float)number), 4)
            : new(Tag.Float64, BitConverter.DoubleToInt64Bits(number), 8);
    }

    private static Head HeadOfInteger(long number) => number switch
    {
        < int.MinValue => new(Tag.Signed64, number, 8),
        < short.MinValue => new(Tag.Signed32, number, 4),
        < sbyte.MinValue => new(Tag.Signed16, number, 2),
        < -32 => new(Tag.Signed8, number, 1),
        <= sbyte.MaxValue => new((Tag)(byte)number),
        <= byte.MaxValue => new(Tag.Unsigned8, number, 1),
        <= ushort.MaxValue => new(Tag.Unsigned16, number, 2),
        <= uint.MaxValue => new(Tag.Unsigned32, number, 4),
        _ => new(Tag.Unsigned64, number, 8),
    };

    private static Head HeadOfString(int length) => length switch
    {
        < 32 => new(Tag.ShortString + length),
        <= byte.MaxValue => new(Tag.String8, length, 1),
        <= ushort.MaxValue => new(Tag.String16, length, 2),
        _ => new(Tag.String32, length, 4),
    };

    private static Head HeadOfTable(int count, bool isArray) => count switch
    {
        < 16 => new((isArray ? Tag.ShortArray : Tag.ShortMap) + count),
        <= ushort.MaxValue => new(isArray ? Tag.Array16 : Tag.Map16, count, 2),
        _ => new(isArray ? Tag.Array32 : Tag.Map32, count, 4),
    };

    /// <summary>Writes the value on top of the stack, and removes it.</summary>
    private void PopValue(int depth)
    {
        call.Spend(1);
        switch (_lua.Type(-1))
        {
            case LuaType.String:
                Write(HeadOfString(call.TopString.Length));
                call.Write(call.TopString);
                break;
            case LuaType.Number:
                Write(HeadOfNumber(_lua.ToNumber(-1)));
                break;
            case LuaType.Boolean:
                Write(new(_lua.ToBoolean(-1) ? Tag.True : Tag.False));
                break;
            case LuaType.Table when depth <= DepthMax:
                WriteTable(depth);
                break;
            default:
                Write(new(Tag.Nil));
                break;
        }

        _lua.Pop(1);
    }

    private void WriteTable(int depth)
    {
        call.ReserveStack();
        var (count, isArray) = MeasureTable();
        Write(HeadOfTable(count, isArray));
        if (isArray)
            WriteElements(count, depth + 1);
        else
            WritePairs(count, depth + 1);
    }

    private void WriteElements(int count, int depth)
    {
        for (var index = 1; index <= count; index++)
        {
            _lua.RawGetInteger(-1, index);
            PopValue(depth);
        }
    }

    private void WritePairs(int count, int depth)
    {
        _lua.PushNil();
        for (var written = 0; written < count; written++)
        {
            _lua.Next(-2);
            _lua.PushCopy(-2); // The key itself has to stay for the next step.
            PopValue(depth);
            PopValue(depth);
        }

        _lua.Pop(1);
    }

    /// <summary>A table is an array if its keys are the numbers from 1 to their count, so an empty one is too.</summary>
    private (int Count, bool IsArray) MeasureTable()
    {
        var count = 0;
        var highest = 0L;
        var hasOnlyIndexes = true;
        for (_lua.PushNil(); _lua.Next(-2); _lua.Pop(1))
        {
            var index = _lua.IsInteger(-2) ? _lua.ToInteger(-2) : 0;
            hasOnlyIndexes &= index > 0;
            highest = Math.Max(highest, index);
            count++;
        }

        return (count, hasOnlyIndexes && highest == count);
    }

    private void Write(Head head)
    {
        Span<byte> number = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(number, head.Number);
        call.Write((byte)head.Tag);
        call.Write(number[^head.NumberBytes..]);
    }

    /// <summary>A tag, and the number or length that follows it.</summary>
    private readonly record struct Head(Tag Tag, long Number = 0, int NumberBytes = 0);
}

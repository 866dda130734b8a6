using System.Buffers.Binary;

namespace Checkpoint.Redis;

/// <summary>One call of struct.unpack.</summary>
internal ref struct StructDecoder(LibraryCall call)
{
    private readonly ReadOnlySpan<byte> _data = call.StringArgument(2);

    /// <summary>It may begin beyond the data, which is an error only when a field is read.</summary>
    private long _offset;

    /// <summary>The last result is the position of the first unread byte.</summary>
    public void Unpack()
    {
        var format = new StructFormat(call);
        var position = call.OptionalInteger(3, 1);
        if (position < 1)
            throw call.BadArgument(3, "offset must be 1 or greater");
        _offset = position - 1;
        while (format.HasMore)
            Push(format.Take());
        call.BeginResult();
        call.Lua.PushNumber(_offset + 1);
    }

    private static double NumberOf(StructField field, ReadOnlySpan<byte> bytes)
    {
        Span<byte> widest = stackalloc byte[StructFormat.NumberMaxBytes];
        bytes.CopyTo(widest);
        if (field.IsBigEndian)
            widest[..bytes.Length].Reverse();
        var spareBits = 8 * Math.Max(0, sizeof(long) - bytes.Length);
        return field.Kind switch
        {
            StructKind.Float => BinaryPrimitives.ReadSingleLittleEndian(widest),
            StructKind.Double => BinaryPrimitives.ReadDoubleLittleEndian(widest),
            StructKind.Unsigned => BinaryPrimitives.ReadUInt64LittleEndian(widest),
            _ => (BinaryPrimitives.ReadInt64LittleEndian(widest) << spareBits) >> spareBits,
        };
    }

    private void Push(StructField field)
    {
        call.BeginResult();
        Take(field.PaddingAt(_offset));
        var bytes = Take(field.SizeBytes);
        switch (field.Kind)
        {
            case StructKind.Filler:
                break;
            case StructKind.FixedString:
                call.Push(bytes);
                break;
            case StructKind.CountedString:
                var length = PopLength();
                call.Push(Take(length));
                break;
            case StructKind.TerminatedString:
                call.Push(TakeTerminated());
                break;
            default:
                call.Lua.PushNumber(NumberOf(field, bytes));
                break;
        }
    }

    private readonly long PopLength()
    {
        if (call.ResultCount == 0 || !call.Lua.IsNumber(-1))
            throw new LibraryException("format 'c0' needs a previous size");
        var length = call.Lua.ToNumber(-1);
        call.Lua.Pop(1);
        return double.IsNaN(length) ? long.MaxValue : (long)length;
    }

    private ReadOnlySpan<byte> TakeTerminated()
    {
        var length = _data[(int)_offset..].IndexOf((byte)0);
        if (length < 0)
            throw new LibraryException("unfinished string in data");
        return Take(length + 1)[..length];
    }

    private ReadOnlySpan<byte> Take(long length)
    {
        if (length < 0 || length > _data.Length - _offset)
            throw call.BadArgument(2, "data string too short");
        var taken = _data.Slice((int)_offset, (int)length);
        _offset += length;
        return taken;
    }
}

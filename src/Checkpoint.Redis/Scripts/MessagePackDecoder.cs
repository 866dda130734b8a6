using System.Buffers.Binary;
using KeraLua;
using Tag = Checkpoint.Redis.MessagePackTag;

namespace Checkpoint.Redis;

/// <summary>One call of cmsgpack.unpack, unpack_one or unpack_limit.</summary>
/// <remarks>A declared length reserves no memory, because it may be false.</remarks>
internal ref struct MessagePackDecoder(LibraryCall call)
{
    private const int DepthMax = JsonEncoder.DepthMax;

    private readonly Lua _lua = call.Lua;
    private ReadOnlySpan<byte> _rest = call.StringArgument(1);

    public void Unpack() => PushValues(long.MaxValue);

    public void UnpackOne() => PushPart(limit: 1, offset: call.OptionalInteger(2, 0));

    public void UnpackLimit()
    {
        var limit = (long)call.NumberArgument(2);
        var offset = call.OptionalInteger(3, 0);
        if (limit == 0 && offset == 0)
            Unpack(); // Redis takes this to mean all values, and returns no offset.
        else
            PushPart(limit, offset);
    }

    /// <summary>The first result is the offset of the next value, or -1 at the end.</summary>
    private void PushPart(long limit, long offset)
    {
        var length = _rest.Length;
        if (offset < 0 || limit < 0)
            throw new LibraryException($"Invalid request to unpack with offset of {offset} and limit of {limit}.");
        if (offset > length)
            throw new LibraryException($"Start offset {offset} greater than input length {length}.");
        _rest = _rest[(int)offset..];
        PushValues(limit);
        call.BeginResult();
        _lua.PushNumber(_rest.IsEmpty ? -1 : length - _rest.Length);
        _lua.Insert(call.ArgumentCount + 1);
    }

    private void PushValues(long limit)
    {
        for (var count = 0; count < limit && !_rest.IsEmpty; count++)
            PushValue(depth: 1);
    }

    private void PushValue(int depth)
    {
        call.BeginResult();
        var tag = (Tag)Take(1)[0];
        switch (tag)
        {
            case Tag.Nil:
                _lua.PushNil();
                break;
            case Tag.False or Tag.True:
                _lua.PushBoolean(tag == Tag.True);
                break;
            case (>= Tag.ShortMap and < Tag.ShortArray) or Tag.Map16 or Tag.Map32:
                PushMap(TakeLength(tag, Tag.ShortMap), depth);
                break;
            case (>= Tag.ShortArray and < Tag.ShortString) or Tag.Array16 or Tag.Array32:
                PushArray(TakeLength(tag, Tag.ShortArray), depth);
                break;
            case (>= Tag.ShortString and < Tag.Nil) or Tag.String8 or Tag.String16 or Tag.String32:
                var length = TakeLength(tag, Tag.ShortString);
                call.Push(Take(length));
                break;
            default:
                _lua.PushNumber(TakeNumber(tag));
                break;
        }
    }

    private void PushArray(long count, int depth)
    {
        PushEmptyTable(depth);
        for (var index = 1; index <= count; index++)
        {
            PushValue(depth + 1);
            _lua.RawSetInteger(-2, index);
        }
    }

    private void PushMap(long count, int depth)
    {
        PushEmptyTable(depth);
        for (var pair = 0; pair < count; pair++)
        {
            PushValue(depth + 1);
            PushValue(depth + 1);

            // Lua would raise these errors with longjmp, which must not cross managed code.
            if (_lua.IsNil(-2))
                throw new LibraryException("table index is nil");
            if (_lua.Type(-2) == LuaType.Number && double.IsNaN(_lua.ToNumber(-2)))
                throw new LibraryException("table index is NaN");
            _lua.RawSet(-3);
        }
    }

    private readonly void PushEmptyTable(int depth)
    {
        if (depth > DepthMax)
            throw new LibraryException($"MessagePack may be nested {DepthMax} levels deep");
        _lua.NewTable();
    }

    private long TakeLength(Tag tag, Tag shortForm) => tag switch
    {
        Tag.String8 => Take(1)[0],
        Tag.String16 or Tag.Array16 or Tag.Map16 => BinaryPrimitives.ReadUInt16BigEndian(Take(2)),
        Tag.String32 or Tag.Array32 or Tag.Map32 => BinaryPrimitives.ReadUInt32BigEndian(Take(4)),
        _ => tag - shortForm,
    };

    private double TakeNumber(Tag tag) => tag switch
    {
        < Tag.ShortMap or >= Tag.ShortNegative => (sbyte)tag,
        Tag.Float32 => BinaryPrimitives.ReadSingleBigEndian(Take(4)),
        Tag.Float64 => BinaryPrimitives.ReadDoubleBigEndian(Take(8)),
        Tag.Unsigned8 => Take(1)[0],
        Tag.Unsigned16 => BinaryPrimitives.ReadUInt16BigEndian(Take(2)),
        Tag.Unsigned32 => BinaryPrimitives.ReadUInt32BigEndian(Take(4)),
        Tag.Signed8 => (sbyte)Take(1)[0],
        Tag.Signed16 => BinaryPrimitives.ReadInt16BigEndian(Take(2)),
        Tag.Signed32 => BinaryPrimitives.ReadInt32BigEndian(Take(4)),
        Tag.Signed64 or Tag.Unsigned64 => BinaryPrimitives.ReadInt64BigEndian(Take(8)), // Redis reads both with a sign.
        _ => throw new LibraryException("Bad data format in input."),
    };

    private ReadOnlySpan<byte> Take(long length)
    {
        if (length > _rest.Length)
            throw new LibraryException("Missing bytes in input.");
        var taken = _rest[..(int)length];
        _rest = _rest[taken.Length..];
        return taken;
    }
}

namespace Checkpoint.Redis;

/// <summary>An integer at any bit of a string, with its highest bit first.</summary>
internal readonly record struct BitField(long OffsetBits, int WidthBits, bool IsSigned)
{
    /// <summary>The length of the shortest string that has the whole field.</summary>
    public long EndBytes => (OffsetBits + WidthBits + 7) / 8;

    public long Lowest => IsSigned ? ~Highest : 0;

    public long Highest => long.MaxValue >> ((IsSigned ? 64 : 63) - WidthBits);

    public static BitField ParseBit(byte[] offset) => new(OffsetOf(offset, unitBits: 1), WidthBits: 1, IsSigned: false);

    /// <param name="type">Such as i16 or u8.</param>
    /// <param name="offset">In bits, or after a # in fields of that type.</param>
    public static BitField Parse(ReadOnlySpan<byte> type, ReadOnlySpan<byte> offset)
    {
        var isSigned = type is [(byte)'i', ..];
        var width = type is [(byte)'i' or (byte)'u', .. var digits] ? digits.TryInteger() ?? 0 : 0;
        if (width < 1 || width > (isSigned ? 64 : 63))
            throw new ReplyException("ERR Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.");
        var offsetBits = offset is [(byte)'#', .. var index] ? OffsetOf(index, width) : OffsetOf(offset, unitBits: 1);
        return new(offsetBits, (int)width, isSigned);
    }

    /// <summary>Bits beyond the end of the string are zeros.</summary>
    public long Read(ReadOnlySpan<byte> value)
    {
        var number = 0L;
        for (var position = OffsetBits; position < OffsetBits + WidthBits; position++)
        {
            var index = (int)(position / 8);
            var isOne = index < value.Length && (value[index] & MaskOf(position)) != 0;
            number = (number << 1) | (isOne ? 1L : 0L);
        }

        return Wrap(number);
    }

    public void Write(Span<byte> value, long number)
    {
        for (var position = OffsetBits + WidthBits - 1; position >= OffsetBits; position--)
        {
            ref var target = ref value[(int)(position / 8)];
            target = (byte)(long.IsOddInteger(number) ? target | MaskOf(position) : target & ~MaskOf(position));
            number >>= 1;
        }
    }

    /// <summary>Drops the high bits that the field has no room for.</summary>
    public long Wrap(long number)
    {
        var spare = 64 - WidthBits;
        return IsSigned ? (number << spare) >> spare : number & Highest;
    }

    private static int MaskOf(long position) => 0x80 >> (int)(position % 8);

    /// <summary>The limit is that of Redis, because a read far beyond our largest value is valid too.</summary>
    private static long OffsetOf(ReadOnlySpan<byte> text, long unitBits) =>
        text.TryInteger() is >= 0 and var units && units <= uint.MaxValue / unitBits
            ? units * unitBits
            : throw new ReplyException("ERR bit offset is not an integer or out of range");
}

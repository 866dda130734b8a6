using System.Numerics;
using System.Runtime.InteropServices;

namespace Checkpoint.Redis;

/// <summary>The bits that BITCOUNT or BITPOS looks at.</summary>
/// <param name="bytes">The part of the string that has them.</param>
/// <param name="first">The position of the first bit in the whole string.</param>
/// <param name="last">The position of the last one.</param>
internal readonly ref struct BitRange(ReadOnlySpan<byte> bytes, long first, long last)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public int LengthBytes => _bytes.Length;

    /// <summary>Negative indexes count from the end. As in GETRANGE, a range that ends before the string has its first unit.</summary>
    public static BitRange Of(ReadOnlySpan<byte> value, long start, long end, int unitBits)
    {
        var units = value.Length * 8L / unitBits;
        var firstUnit = FromBeginning(start);
        var lastUnit = Math.Min(FromBeginning(end), units - 1);
        if (firstUnit > lastUnit)
            return default;
        var firstBit = firstUnit * unitBits;
        var lastBit = ((lastUnit + 1) * unitBits) - 1;
        return new(value[(int)(firstBit / 8)..((int)(lastBit / 8) + 1)], firstBit, lastBit);

        long FromBeginning(long index) => index < 0 ? Math.Max(0, index + units) : index;
    }

    public long CountOnes()
    {
        if (_bytes.IsEmpty)
            return 0;
        var inFirstByte = byte.PopCount(MatchesAt(0, isOne: true));
        if (_bytes.Length == 1)
            return inFirstByte;
        var inLastByte = byte.PopCount(MatchesAt(_bytes.Length - 1, isOne: true));
        return inFirstByte + OnesOf(_bytes[1..^1]) + inLastByte;
    }

    /// <returns>The position of the first such bit in the whole string, or null if the range has none.</returns>
    public long? Find(bool isOne)
    {
        if (_bytes.IsEmpty)
            return null;
        if (FindAt(0, isOne) is { } position)
            return position;
        var skipped = _bytes[1..].IndexOfAnyExcept(isOne ? byte.MinValue : byte.MaxValue);
        return skipped < 0 ? null : FindAt(1 + skipped, isOne);
    }

    private static long OnesOf(ReadOnlySpan<byte> whole)
    {
        var count = 0L;
        var words = MemoryMarshal.Cast<byte, ulong>(whole);
        foreach (var word in words)
            count += BitOperations.PopCount(word);
        foreach (var rest in whole[(words.Length * sizeof(ulong))..])
            count += byte.PopCount(rest);
        return count;
    }

    private long? FindAt(int index, bool isOne)
    {
        var matches = MatchesAt(index, isOne);
        return matches == 0 ? null : (((first / 8) + index) * 8) + byte.LeadingZeroCount(matches);
    }

    /// <summary>Marks the bits of one byte that are in the range and have the wanted value.</summary>
    private byte MatchesAt(int index, bool isOne)
    {
        var matches = isOne ? _bytes[index] : ~_bytes[index];
        if (index == 0)
            matches &= byte.MaxValue >> (int)(first % 8);
        if (index == _bytes.Length - 1)
            matches &= byte.MaxValue << (int)(7 - (last % 8));
        return (byte)matches;
    }
}

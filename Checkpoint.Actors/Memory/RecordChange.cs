using System.Numerics;

namespace Checkpoint.Actors.Memory;

/// <summary>
/// What has happened to the records with one hash: a bit for each 256 bytes of a value that may have changed, and one for a removal. Records
/// that share a hash share their changes, which is rare and only costs a few bytes.
/// </summary>
internal readonly record struct RecordChange(ulong Bits)
{
    private const int BlockBytes = 256;

    /// <summary>It reaches to the end of the value.</summary>
    private const int LastBlock = 62;

    private const ulong AllBlocks = ulong.MaxValue >> 1;

    /// <summary>A record may have been created again since, so all its bytes count as changed.</summary>
    public static RecordChange Removal => new(ulong.MaxValue);

    public bool HasRemoval => this == Removal;

    public static RecordChange Of(int start, int length)
    {
        if (length == 0)
            return default;
        var first = Math.Min(start / BlockBytes, LastBlock);
        var last = Math.Min((start + length - 1) / BlockBytes, LastBlock);
        return new((AllBlocks >> (LastBlock - last)) & (ulong.MaxValue << first));
    }

    public RecordChange Union(RecordChange other) => new(Bits | other.Bits);

    /// <summary>The first changed range of a value from an offset on. It is empty if there is none.</summary>
    /// <param name="from">0, or the end of the last range.</param>
    public (int Start, int End) NextRange(int from, int valueLength)
    {
        var later = from == valueLength ? 0 : Bits & AllBlocks & (ulong.MaxValue << (from / BlockBytes));
        if (later == 0)
            return (valueLength, valueLength);
        var first = BitOperations.TrailingZeroCount(later);
        var behind = first + BitOperations.TrailingZeroCount(~(later >> first));
        var end = behind > LastBlock ? valueLength : Math.Min(behind * BlockBytes, valueLength);
        return (Math.Min(first * BlockBytes, end), end);
    }
}

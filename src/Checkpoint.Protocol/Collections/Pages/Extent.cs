using System.Numerics;

namespace Checkpoint.Protocol.Collections;

/// <summary>The formats of a <see cref="PagedTree"/>. A tree keeps its version until it needs a later one.</summary>
public enum TreeVersion : byte
{
    /// <summary>An extent has a power of two of pages, and free extents that do not fit in the header are lost.</summary>
    First = 1,

    /// <summary>It has three more sizes between two powers of two, and chains of free extents.</summary>
    Second = 2,

    /// <summary>It has a bitmap of free pages, so it can give pages back. It may have entries that are no elements.</summary>
    Third = 3,
}

/// <summary>Adjacent pages that hold one node. There are few sizes, so that a free extent is soon needed again.</summary>
internal readonly record struct Extent(int Page, int Pages)
{
    public const int SizeBytes = sizeof(int) + sizeof(byte);

    /// <summary>The low bits of a stored size are a power of two, and the others count the quarters that are added to it.</summary>
    private const int PowerBits = 4;

    public long Offset => (long)Page * PagedTree.PageBytes;

    public int Length => Pages * PagedTree.PageBytes;

    /// <summary>The smallest size that holds so many bytes.</summary>
    public static int PagesFor(long bytes)
    {
        var pages = (int)((bytes + PagedTree.PageBytes - 1) / PagedTree.PageBytes);
        var power = (int)BitOperations.RoundUpToPowerOf2((uint)pages);
        var step = Math.Max(1, power / 8);
        return (pages + step - 1) / step * step;
    }

    public static Extent Read(ref WireReader from)
    {
        var page = from.I32();
        var (quarters, power) = Math.DivRem((int)from.U8(), 1 << PowerBits);
        if (page <= 0 || quarters > 3)
            throw new WireFormatException("a link leads to no page");
        return new(page, ((4 + quarters) << power) / 4);
    }

    public void Write(WireWriter to)
    {
        var power = BitOperations.Log2((uint)Pages);
        var quarters = ((4 * Pages) >> power) - 4;
        to.I32(Page);
        to.U8((byte)((quarters << PowerBits) | power));
    }
}

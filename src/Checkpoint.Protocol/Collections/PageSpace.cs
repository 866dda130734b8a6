using System.Numerics;

namespace Checkpoint.Protocol.Collections;

/// <summary>Adjacent pages that hold one node. Their number is a power of two, and above one only for a node with a long entry.</summary>
internal readonly record struct Extent(int Page, byte Power)
{
    public const int SizeBytes = sizeof(int) + sizeof(byte);

    private const int PowerMax = 15;

    public int Pages => 1 << Power;

    public long Offset => (long)Page * PagedTree.PageBytes;

    public int Length => Pages * PagedTree.PageBytes;

    public static byte PowerFor(int bytes) =>
        (byte)BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)((bytes + PagedTree.PageBytes - 1) / PagedTree.PageBytes)));

    public static Extent Read(ref WireReader from)
    {
        var extent = new Extent(from.I32(), from.U8());
        return extent is { Page: > 0, Power: <= PowerMax } ? extent : throw new WireFormatException("a link leads to no page");
    }

    public void Write(WireWriter to)
    {
        to.I32(Page);
        to.U8(Power);
    }
}

/// <summary>Which pages of a section are in use. Page 0 is the header, which also lists free extents. Not thread-safe.</summary>
internal sealed class PageSpace
{
    /// <summary>They must fit in the header. Further ones are lost until the collection is rewritten.</summary>
    private const int FreeMax = 512;

    private List<Extent> _free = [];

    public int Pages { get; private set; } = 1;

    public int UsedPages { get; private set; } = 1;

    public int LostPages => Pages - UsedPages - _free.Sum(extent => extent.Pages);

    public IReadOnlyList<Extent> FreeExtents => _free;

    public static PageSpace Read(ref WireReader from) => new()
    {
        Pages = from.I32(),
        UsedPages = from.I32(),
        _free = [.. from.List(Extent.SizeBytes, Extent.Read)],
    };

    public void Write(WireWriter to)
    {
        to.I32(Pages);
        to.I32(UsedPages);
        to.List(_free, static (to, extent) => extent.Write(to));
    }

    public Extent Take(byte power)
    {
        var index = _free.FindLastIndex(free => free.Power == power);
        var extent = index < 0 ? new(Pages, power) : _free[index];
        if (index < 0)
            Pages += extent.Pages;
        else
            _free.RemoveAt(index);
        UsedPages += extent.Pages;
        return extent;
    }

    /// <param name="extent">Null for a node that was never stored.</param>
    public void Free(Extent? extent)
    {
        if (extent is not { } stored)
            return;
        UsedPages -= stored.Pages;
        if (_free.Count < FreeMax)
            _free.Add(stored);
    }

    /// <param name="extents">The free ones, and those of all nodes.</param>
    public void Verify(List<Extent> extents)
    {
        var pages = extents.SelectMany(extent => Enumerable.Range(extent.Page, extent.Pages)).ToList();
        PagedTree.Require(pages.Distinct().Count() == pages.Count, "a page is used twice");
        PagedTree.Require(pages.TrueForAll(page => page < Pages), "a page lies beyond the end");
        PagedTree.Require(1 + pages.Count + LostPages == Pages, "the header has a wrong number of used pages");
    }
}

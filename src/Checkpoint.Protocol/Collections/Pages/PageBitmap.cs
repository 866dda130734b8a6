namespace Checkpoint.Protocol.Collections;

/// <summary>
/// The free pages of <see cref="TreeVersion.Third"/>, with one bit for each. It takes the first gap that fits, so the section's end becomes
/// free and can be truncated. The bitmap lies in an extent of its own, and the pages that it does not cover are in use.
/// </summary>
internal sealed class PageBitmap : IPageSpace
{
    /// <summary>A host moves several times the bytes that it frees, so one commit truncates no more than these pages.</summary>
    private const int TruncatedMax = 128;

    private const int UnitPages = ContentOp.Patch.TruncationUnitBytes / PagedTree.PageBytes;

    /// <summary>For each size of a gap, the page before which there is no such gap.</summary>
    private readonly Dictionary<int, int> _searched = [];

    private RangeReader? _read;
    private Extent? _place;
    private Extent? _storedPlace;
    private byte[] _stored = [];

    /// <summary>Null until a page is taken or freed.</summary>
    private byte[]? _bits;

    public TreeVersion Version => TreeVersion.Third;

    public int Pages { get; private set; }

    public int UsedPages { get; private set; }

    public int LostPages => 0;

    /// <summary>The next <see cref="Spill"/> truncates the section.</summary>
    public bool HasFreeEnd => PagesAfterTruncation() < Pages;

    private byte[] Bits => _bits ??= Load();

    /// <param name="used">The extents of all nodes.</param>
    public static PageBitmap Of(int pages, IEnumerable<Extent> used)
    {
        var bitmap = new PageBitmap { Pages = pages, UsedPages = pages, _bits = [] };
        bitmap.Mark(new(1, pages - 1), isFree: true);
        foreach (var extent in used)
            bitmap.Mark(extent, isFree: false);
        return bitmap;
    }

    public static PageBitmap Read(ref WireReader from, RangeReader read) =>
        new() { _read = read, Pages = from.I32(), UsedPages = from.I32(), _place = Extent.Read(ref from) };

    public void Write(WireWriter to)
    {
        to.I32(Pages);
        to.I32(UsedPages);
        _place!.Value.Write(to);
    }

    public Extent Take(int pages)
    {
        var gap = Pages - UsedPages < pages ? null : TryTakeBefore(Pages, pages);
        if (gap is not null)
            return gap.Value;
        Pages += pages;
        UsedPages += pages;
        return new(Pages - pages, pages);
    }

    /// <returns>Null if no gap of that size lies before the end.</returns>
    public Extent? TryTakeBefore(int end, int pages)
    {
        var first = NextFree(_searched.GetValueOrDefault(pages));
        for (var page = first; page < first + pages && first + pages <= end; page++)
        {
            if (IsFree(page))
                continue;
            first = NextFree(page);
            page = first;
        }

        _searched[pages] = first;
        if (first + pages > end)
            return null;
        Mark(new(first, pages), isFree: false);
        return new(first, pages);
    }

    public void Free(Extent? extent)
    {
        if (extent is not { } stored)
            return;
        Mark(stored, isFree: true);
        foreach (var (pages, first) in _searched)
            _searched[pages] = Math.Clamp(stored.Page - pages, 0, first);
    }

    /// <summary>Gives the bitmap an extent that covers the section, and that does not keep the section's end in use.</summary>
    public void PlaceItself()
    {
        var pages = Extent.PagesFor((Pages / 8) + 1);
        if (_place is { } place && place.Pages >= pages && place.Pages <= 2 * pages && place.Page < UsedPages)
            return;
        Free(_place);
        _place = Take(pages);
    }

    public void Spill(List<(long Offset, ReadOnlyMemory<byte> Data)> writes)
    {
        if (_bits is null)
            return;
        PlaceItself();
        Truncate();
        var place = _place!.Value;
        Array.Resize(ref _bits, place.Length);
        for (var start = 0; start < place.Length; start += PagedTree.PageBytes)
        {
            var old = place == _storedPlace ? _stored.AsMemory(start, PagedTree.PageBytes) : default;
            PagedTree.AddDifference(writes, place.Offset + start, old, _bits.AsMemory(start, PagedTree.PageBytes));
        }
    }

    public void Verify(List<Extent> used)
    {
        var expected = Of(Pages, _place is { } own ? used.Append(own) : used);
        PagedTree.Require(expected.UsedPages == UsedPages, "the header has a wrong number of used pages");
        PagedTree.Require(expected.Bits.AsSpan().TrimEnd((byte)0).SequenceEqual(Bits.AsSpan().TrimEnd((byte)0)), "the bitmap is wrong");
    }

    /// <summary>It reads page by page, because a host copies only short ranges without a lookup.</summary>
    private byte[] Load()
    {
        var place = _place!.Value;
        PagedTree.Require(place.Page <= Pages - place.Pages, "a page lies beyond the end");
        var stored = new byte[place.Length];
        for (var start = 0; start < place.Length; start += PagedTree.PageBytes)
            _read!(place.Offset + start, PagedTree.PageBytes).CopyTo(stored.AsMemory(start));
        _stored = stored;
        _storedPlace = place;
        return [.. stored];
    }

    private bool IsFree(int page) => page / 8 < Bits.Length && (Bits[page / 8] & (1 << (page % 8))) != 0;

    /// <returns><see cref="Pages"/> if no page from this one on is free.</returns>
    private int NextFree(int page)
    {
        while (page / 8 < Bits.Length)
        {
            if (IsFree(page))
                return page;
            var fullBytes = Bits.AsSpan(page / 8).IndexOfAnyExcept((byte)0);
            if (fullBytes < 0)
                break;
            page = Math.Max(page + 1, ((page / 8) + fullBytes) * 8);
        }

        return Pages;
    }

    private void Mark(Extent extent, bool isFree)
    {
        PagedTree.Require(extent.Page <= Pages - extent.Pages, "a page lies beyond the end");
        if (Bits.Length <= Pages / 8)
            Array.Resize(ref _bits, (Pages / 8) + 1);
        for (var page = extent.Page; page < extent.Page + extent.Pages; page++)
        {
            PagedTree.Require(IsFree(page) != isFree, "a page is used twice");
            Bits[page / 8] ^= (byte)(1 << (page % 8));
        }

        UsedPages += isFree ? -extent.Pages : extent.Pages;
    }

    private int PagesAfterTruncation()
    {
        var end = Pages;
        while (end > Math.Max(2 * UnitPages, Pages - TruncatedMax) && IsFree(end - 1))
            end--;
        return Math.Min(Pages, (end + UnitPages - 1) / UnitPages * UnitPages);
    }

    private void Truncate()
    {
        var end = PagesAfterTruncation();
        Mark(new(end, Pages - end), isFree: false);
        UsedPages -= Pages - end;
        Pages = end;
    }
}

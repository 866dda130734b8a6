using System.Numerics;

namespace Checkpoint.Protocol.Collections;

/// <summary>
/// Which pages of a section are in use. Page 0 is the header, which lists some free extents. For each size it also links to a chain of
/// free extents, each of which lists further ones. Not thread-safe.
/// </summary>
internal sealed class PageSpace : IPageSpace
{
    /// <summary>So many fit in the header.</summary>
    private const int FreeMax = 512;

    /// <summary>Free extents move between the header and a chain so many at a time.</summary>
    private const int ChainStep = FreeMax / 2;

    private RangeReader? _read;
    private List<Extent> _free = [];

    /// <summary>The first extent of each chain.</summary>
    private List<Extent> _chains = [];
    private int _chainedPages;

    public TreeVersion Version { get; private set; } = TreeVersion.First;

    public int Pages { get; private set; } = 1;

    public int UsedPages { get; private set; } = 1;

    public int LostPages => Pages - UsedPages - _chainedPages - _free.Sum(extent => extent.Pages);

    public static PageSpace Read(ref WireReader from, TreeVersion version, RangeReader read) => new()
    {
        _read = read,
        Version = version,
        Pages = from.I32(),
        UsedPages = from.I32(),
        _chainedPages = version == TreeVersion.First ? 0 : from.I32(),
        _chains = version == TreeVersion.First ? [] : ReadList(ref from),
        _free = ReadList(ref from),
    };

    public void Write(WireWriter to)
    {
        to.I32(Pages);
        to.I32(UsedPages);
        if (Version != TreeVersion.First)
        {
            to.I32(_chainedPages);
            WriteList(to, _chains);
        }

        WriteList(to, _free);
    }

    public Extent Take(int pages)
    {
        if (!BitOperations.IsPow2(pages))
            Version = TreeVersion.Second;
        var index = _free.FindLastIndex(free => free.Pages == pages);
        if (index < 0 && _chains.Exists(chain => chain.Pages == pages))
        {
            Unchain(pages);
            index = _free.Count - 1;
        }

        var extent = index < 0 ? new(Pages, pages) : _free[index];
        if (index < 0)
            Pages += pages;
        else
            _free.RemoveAt(index);
        UsedPages += pages;
        return extent;
    }

    /// <param name="extent">Null for a node that was never stored.</param>
    public void Free(Extent? extent)
    {
        if (extent is not { } stored)
            return;
        UsedPages -= stored.Pages;
        _free.Add(stored);
    }

    /// <summary>Makes the list of free extents fit in the header. Nothing may be taken afterwards.</summary>
    /// <param name="writes">Gets the new pages of the chains.</param>
    public void Spill(List<(long Offset, ReadOnlyMemory<byte> Data)> writes)
    {
        if (_free.Count <= FreeMax)
            return;

        Version = TreeVersion.Second;
        var steps = _free.GroupBy(extent => extent.Pages).SelectMany(sameSize => sameSize.Chunk(ChainStep)).ToList();
        _free = [];
        foreach (var step in steps.OrderBy(step => step.Length))
        {
            if (_free.Count + step.Length <= ChainStep)
                _free.AddRange(step);
            else
                writes.Add((step[0].Offset, Chain(step)));
        }
    }

    /// <param name="used">The extents of all nodes.</param>
    public void Verify(List<Extent> used)
    {
        List<Extent> extents = [.. used, .. _free];
        for (var next = new Queue<Extent>(_chains); next.Count > 0 && extents.Count <= Pages;)
        {
            var (rest, free) = ReadChain(next.Dequeue());
            rest.ForEach(next.Enqueue);
            extents.AddRange(free);
        }

        var pages = extents.SelectMany(extent => Enumerable.Range(extent.Page, extent.Pages)).ToList();
        PagedTree.Require(pages.Distinct().Count() == pages.Count, "a page is used twice");
        PagedTree.Require(pages.TrueForAll(page => page < Pages), "a page lies beyond the end");
        PagedTree.Require(1 + pages.Count + LostPages == Pages, "the header has a wrong number of used pages");
    }

    private static List<Extent> ReadList(ref WireReader from) => [.. from.List(Extent.SizeBytes, Extent.Read)];

    private static void WriteList(WireWriter to, IReadOnlyList<Extent> extents) => to.List(extents, static (to, extent) => extent.Write(to));

    /// <summary>Puts extents of one size at the front of their chain.</summary>
    /// <returns>The new content of the first of them.</returns>
    private ReadOnlyMemory<byte> Chain(Extent[] extents)
    {
        var pages = extents[0].Pages;
        var content = new WireWriter();
        WriteList(content, _chains.FindAll(chain => chain.Pages == pages));
        WriteList(content, extents[1..]);
        _chains.RemoveAll(chain => chain.Pages == pages);
        _chains.Add(extents[0]);
        _chainedPages += extents.Length * pages;
        return content.Written;
    }

    private void Unchain(int pages)
    {
        var first = _chains.Find(chain => chain.Pages == pages);
        var (rest, free) = ReadChain(first);
        _chains.Remove(first);
        _chains.AddRange(rest);
        _free.AddRange(free);
        _chainedPages -= free.Count * pages;
    }

    /// <returns>The next extent of the chain, if there is one; and this extent with those that it lists.</returns>
    private (List<Extent> Next, List<Extent> Free) ReadChain(Extent extent)
    {
        var from = new WireReader(_read!(extent.Offset, PagedTree.PageBytes));
        var next = ReadList(ref from);
        var free = ReadList(ref from);
        PagedTree.Require(next.Concat(free).All(other => other.Pages == extent.Pages), "a chain has free extents of different sizes");
        return (next, [extent, .. free]);
    }
}

using System.Buffers.Binary;

namespace Checkpoint.Protocol.Collections;

/// <summary>Returns exactly these bytes of one state of a section, or throws.</summary>
public delegate ReadOnlyMemory<byte> RangeReader(long offset, int length);

/// <summary>
/// A B+ tree in the pages of one section (docs/WIRE.md, "Redis keys"). Each link counts the entries below it, so an entry is found by its
/// rank as well as by its key. It reads only the nodes that a call needs, and reports only the bytes that have changed. Pure, and not
/// thread-safe.
/// </summary>
/// <remarks>Its members throw <see cref="WireFormatException"/> if the pages are damaged.</remarks>
public sealed partial class PagedTree
{
    public const int PageBytes = 4096;

    /// <summary>The beginning of the header that <see cref="UsedBytesOf"/> needs. It ends with the number of used pages.</summary>
    public const int SummaryBytes = sizeof(byte) + sizeof(long) + TreeLink.OverheadBytes + (2 * sizeof(int));

    internal const int EntriesMax = 1 << 30;

    /// <summary>A tree is sparse if its section is this many times as large as its entries. No new tree is, however long its keys are.</summary>
    private const int SparseFactor = 8;

    /// <summary>A new tree of usual entries has a factor of 1 to 2, so one is also rebuilt when removals take it past this factor.</summary>
    private const int ShrunkFactor = 3;

    private readonly RangeReader? _read;
    private readonly ReadOnlyMemory<byte> _header;
    private readonly int _storedPages = 1;
    private long _storedBytes;
    private long _loadedPages;
    private IPageSpace _space = new PageSpace();
    private TreeLink _root;

    /// <param name="entries">In the order of their keys, unless the tree is used by rank only.</param>
    public PagedTree(IEnumerable<TreeEntry> entries)
    {
        var leaf = new TreeNode(0) { Entries = [.. entries] };
        Bytes = leaf.Entries.Sum(entry => (long)entry.Size);
        _root = TreeLink.To(leaf);
        SplitRoot(Growth.AtBack);
    }

    /// <summary>Opens a stored tree.</summary>
    public PagedTree(RangeReader read)
    {
        _read = read;
        _header = read(0, PageBytes);
        var from = new WireReader(_header);
        var version = VersionOf(from.U8());
        var total = from.I64();
        _root = TreeLink.Read(ref from);
        _space = version == TreeVersion.Third ? PageBitmap.Read(ref from, read) : PageSpace.Read(ref from, version, read);
        Require(_space.UsedPages > 0 && _space.UsedPages <= _space.Pages, "its header has a wrong number of pages");
        _storedPages = _space.Pages;
        _storedBytes = HasThirdVersion ? UsedBytes : total;
        Bytes = _storedBytes;
        ExtraCount = HasThirdVersion ? int.CreateSaturating(total) : 0;
        if (ExtraCount < 0 || Count < ExtraCount)
            throw new WireFormatException("its header has a negative count");
    }

    /// <summary>Where an entry was added. A queue grows at one end, so leaves that are halved there would stay half empty.</summary>
    private enum Growth
    {
        Inside,
        AtFront,
        AtBack,
    }

    public int Count => _root.Count;

    /// <summary>The size of all entries in a flat value. The third version removes leaves unread, so it knows only an upper bound.</summary>
    public long Bytes { get; private set; }

    /// <summary>It was opened from pages, so its changes can be written over them.</summary>
    public bool IsStored => _read is not null;

    /// <summary>Of the section, as of the last <see cref="Flush()"/>.</summary>
    public long Size => (long)_space.Pages * PageBytes;

    /// <summary>What a rebuild has to read at most.</summary>
    public long UsedBytes => (long)_space.UsedPages * PageBytes;

    /// <summary>Its entries take fewer bytes than when it was opened.</summary>
    public bool HasShrunk => Bytes < _storedBytes;

    public bool IsSparse => HasThirdVersion
        ? _root.Node is { Level: 0, Bytes: <= PageBytes / 2 }
        : Exceeds(SparseFactor, Bytes)
            || (Exceeds(ShrunkFactor, Bytes) && !Exceeds(ShrunkFactor, _storedBytes))
            || _space.LostPages > _space.Pages / 4;

    /// <summary>The entries that belong to no element, which only the third version can have. The collection keeps this count.</summary>
    internal int ExtraCount { get; set; }

    private bool HasThirdVersion => _space.Version == TreeVersion.Third;

    /// <summary>The <see cref="UsedBytes"/> of a stored tree.</summary>
    public static long UsedBytesOf(ReadOnlySpan<byte> summary) =>
        (long)BinaryPrimitives.ReadInt32LittleEndian(summary[(SummaryBytes - sizeof(int))..]) * PageBytes;

    /// <returns>The number of entries whose keys are less, and the value if the key is there.</returns>
    public (int Rank, ReadOnlyMemory<byte>? Value) Find(ReadOnlyMemory<byte> key)
    {
        var rank = 0;
        var node = Load(_root, parent: null);
        while (node.Level > 0)
        {
            var link = node.LinkFor(key);
            rank += node.CountBefore(link);
            node = Load(node.Links[link], node);
        }

        var index = node.IndexFor(key);
        if (index < node.Entries.Count && node.Entries[index].Key.Span.SequenceEqual(key.Span))
            return (rank + index, node.Entries[index].Value);
        return (rank + index, null);
    }

    /// <summary>The tree must not change while this is enumerated.</summary>
    /// <param name="isReversed">From the last of these ranks to the first.</param>
    public IEnumerable<TreeEntry> Range(int first, int count, bool isReversed = false)
    {
        var step = isReversed ? -1 : 1;
        var rank = isReversed ? first + count - 1 : first;
        while (count > 0)
        {
            var (leaf, index) = Descend(rank, key: null, path: null);
            if (index < 0 || index >= leaf.Entries.Count)
                throw new WireFormatException("it has fewer entries than it says");
            for (; count > 0 && index >= 0 && index < leaf.Entries.Count; index += step)
            {
                yield return leaf.Entries[index];
                rank += step;
                count--;
            }
        }
    }

    /// <summary>For a key that the tree does not have.</summary>
    public void Add(TreeEntry entry) => Edit(0, entry, (entries, index) => entries.Insert(index, entry), entry.Size);

    /// <summary>For a tree that is used by rank only.</summary>
    public void Insert(int rank, TreeEntry entry) => Edit(rank, null, (entries, index) => entries.Insert(index, entry), entry.Size);

    public void SetValue(int rank, ReadOnlyMemory<byte> value)
    {
        var old = Range(rank, 1).First();
        Edit(rank, null, (entries, index) => entries[index] = old with { Value = value }, value.Length - old.Value.Length);
    }

    public void RemoveAt(int rank) => Edit(rank, null, (entries, index) => entries.RemoveAt(index), -Range(rank, 1).First().Size);

    /// <summary>Gives the changed nodes their pages, for which it may read a chain of free ones. The tree is not used afterwards.</summary>
    /// <returns>What has to be written over the stored section, or over zeros.</returns>
    public List<(long Offset, ReadOnlyMemory<byte> Data)> Flush()
    {
        List<(long Offset, ReadOnlyMemory<byte> Data)> writes = [];
        if (IsStored)
            MergeSparseNodes();
        Flush(_root, writes);
        _space.Spill(writes);
        var header = new WireWriter();
        header.U8((byte)_space.Version);
        header.I64(HasThirdVersion ? ExtraCount : Bytes);
        _root.Write(header);
        _space.Write(header);
        AddDifference(writes, 0, _header, header.Written);

        // The section must end with a whole extent, since a node is read with its extent.
        if (_space.Pages > _storedPages && writes.TrueForAll(write => write.Offset + write.Data.Length < Size))
            writes.Add((Size - 1, new byte[1]));
        return writes;
    }

    /// <summary>Checks the invariants. It reads all pages.</summary>
    public void Verify(bool isOrdered)
    {
        List<Extent> extents = [];
        Verify(_root, parent: null, extents, isOrdered);
        var entries = Range(0, Count).ToList();
        var bytes = entries.Sum(entry => (long)entry.Size);
        Require(HasThirdVersion ? bytes <= Bytes : bytes == Bytes, "the header has a wrong number of bytes");
        for (var index = 1; isOrdered && index < entries.Count; index++)
            Require(entries[index - 1].Key.Span.SequenceCompareTo(entries[index].Key.Span) < 0, "the keys are out of order");
        _space.Verify(extents);
    }

    /// <param name="first">The first byte of the header.</param>
    internal static TreeVersion VersionOf(byte first) => (TreeVersion)first is >= TreeVersion.First and <= TreeVersion.Third
        ? (TreeVersion)first
        : throw new WireFormatException(first == 0 ? "its import or migration has not finished" : "its header is of an unknown version");

    internal static void Require(bool holds, string otherwise)
    {
        if (!holds)
            throw new WireFormatException(otherwise);
    }

    internal static void AddDifference(
        List<(long, ReadOnlyMemory<byte>)> writes, long offset, ReadOnlyMemory<byte> old, ReadOnlyMemory<byte> bytes)
    {
        var start = bytes.Span.CommonPrefixLength(old.Span);
        var end = bytes.Length;
        while (end > start && end <= old.Length && bytes.Span[end - 1] == old.Span[end - 1])
            end--;
        if (end > start)
            writes.Add((offset + start, bytes[start..end]));
    }

    /// <summary>Splits the node of a link until no part is overfull.</summary>
    private static List<TreeLink> PartsOf(TreeLink link, Growth growth)
    {
        var node = link.Node!;
        if (node.Level == 0 && growth != Growth.Inside)
        {
            List<TreeLink> parts = [.. node.CutsOfFullLeaves(growth == Growth.AtFront).Select(node.SplitAt), link];
            link.Count = node.Count;
            parts.Reverse();
            return parts;
        }

        if (!node.IsOverfull)
            return [link];
        var right = node.Split();
        link.Count -= right.Count;
        return [.. PartsOf(link, growth), .. PartsOf(right, growth)];
    }

    private bool Exceeds(int factor, long bytes) => Size > factor * Math.Max(bytes, PageBytes / 2);

    /// <param name="extents">Gets those of the nodes that have one.</param>
    private void Verify(TreeLink link, TreeNode? parent, List<Extent> extents, bool isOrdered)
    {
        var node = Load(link, parent);
        Require(node.Count == link.Count, "a link has a wrong count");
        Require(parent is null || (node.Count > 0 && node.Level == parent.Level - 1), "a node is empty, or at a wrong level");
        Require(parent is not null || node.Level == 0 || node.Links.Count > 1, "the root has only one link");
        Require(!node.IsOversized, "a node is overfull");
        Require(parent is null || parent.IsChanged || !node.IsChanged, "a changed node would not be written");
        if (link.Place is { } place)
            extents.Add(place);
        node.Links.ForEach(child => Verify(child, node, extents, isOrdered));
        for (var index = 0; isOrdered && index < node.Entries.Count; index++)
            Require(Descend(0, node.Entries[index], path: null) == (node, index), "the separators do not lead to a key");
    }

    private void Flush(TreeLink link, List<(long, ReadOnlyMemory<byte>)> writes)
    {
        if (link.Node is not { IsChanged: true } node)
            return;
        node.Links.ForEach(child => Flush(child, writes));
        var bytes = node.Encode();
        var pages = Extent.PagesFor(bytes.Length);
        if (HasThirdVersion && link.Place is { } place && place.Pages > pages)
        {
            _space.Free(new(place.Page + pages, place.Pages - pages));
            link.Place = place with { Pages = pages };
        }

        var stays = node.MayMove ? link.Place?.Pages == pages : link.Place?.Pages >= pages;
        if (!stays)
        {
            _space.Free(link.Place);
            link.Place = _space.Take(pages);
        }

        AddDifference(writes, link.Place!.Value.Offset, stays ? node.Stored : default, bytes);
    }

    private TreeNode Load(TreeLink link, TreeNode? parent)
    {
        if (link.Node is { } loaded)
            return loaded;
        var node = TreeNode.Decode(_read!(link.Place!.Value.Offset, link.Place.Value.Length));
        if (node.Count != link.Count || node.Count <= 0 || (parent is not null && node.Level != parent.Level - 1))
            throw new WireFormatException("a page does not fit the link to it");
        _readBytes += link.Place.Value.Length;

        // Links that share their pages could make a small value stand for a huge tree.
        _loadedPages += link.Place.Value.Pages;
        Require(_loadedPages < _storedPages, "a page is used twice");
        link.Node = node;
        return node;
    }

    /// <param name="key">If it is given, it leads the way instead of the rank.</param>
    /// <param name="path">Gets each inner node with the link that was taken.</param>
    private (TreeNode Leaf, int Index) Descend(int rank, TreeEntry? key, Stack<(TreeNode Node, int Link)>? path)
    {
        var node = Load(_root, parent: null);
        while (node.Level > 0)
        {
            var link = key is { } entry ? node.LinkFor(entry.Key) : node.LinkAt(rank);
            rank -= node.CountBefore(link);
            path?.Push((node, link));
            node = Load(node.Links[link], node);
        }

        return (node, key is { } added ? node.IndexFor(added.Key) : rank);
    }

    private void Edit(int rank, TreeEntry? key, Action<List<TreeEntry>, int> edit, int addedBytes)
    {
        Stack<(TreeNode Node, int Link)> path = new();
        var (leaf, index) = Descend(rank, key, path);
        var countBefore = leaf.Entries.Count;
        edit(leaf.Entries, index);
        leaf.IsChanged = true;
        var added = leaf.Entries.Count - countBefore;
        Bytes += addedBytes;
        leaf.MayMove |= added >= 0;
        var growth = added > 0 ? GrowthAt(index + path.Sum(step => step.Node.CountBefore(step.Link))) : Growth.Inside;

        // A node can only have become overfull if the one below it was split.
        var mayBeOverfull = addedBytes > 0;
        foreach (var (node, position) in path)
        {
            var link = node.Links[position];
            node.IsChanged = true;
            link.Count += added;
            List<TreeLink> parts = link.Count == 0 ? [] : mayBeOverfull ? PartsOf(link, growth) : [link];
            mayBeOverfull = parts.Count > 1;
            if (parts.Count == 1)
                continue;
            if (parts.Count == 0)
                _space.Free(link.Place);
            node.Links.RemoveAt(position);
            node.Links.InsertRange(position, parts);
        }

        _root.Count += added;
        if (mayBeOverfull)
            SplitRoot(growth);
        if (added < 0)
            ShortenRoot();
    }

    /// <summary>A stream adds its entries before its last one.</summary>
    /// <param name="rank">Of a new entry that is not counted yet.</param>
    private Growth GrowthAt(int rank)
    {
        if (rank == 0)
            return Growth.AtFront;
        return rank >= Count - 1 ? Growth.AtBack : Growth.Inside;
    }

    private void SplitRoot(Growth growth)
    {
        for (var parts = PartsOf(_root, growth); parts.Count > 1; parts = PartsOf(_root, growth))
            _root = TreeLink.To(new(_root.Node!.Level + 1) { Links = parts });
    }

    private void ShortenRoot()
    {
        while (_root.Node is { Level: > 0, Links.Count: < 2 } top)
        {
            _space.Free(_root.Place);
            _root = top.Links is [var only] ? new(default) { Count = only.Count, Place = only.Place, Node = Load(only, top) } : TreeLink.To(new(0));
        }
    }
}

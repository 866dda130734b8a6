namespace Checkpoint.Protocol.Collections;

/// <summary>One element of a <see cref="PagedTree"/>. It is stored as the length and bytes of its key, and then those of its value.</summary>
public readonly record struct TreeEntry(ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> Value)
{
    internal const int OverheadBytes = 2 * sizeof(uint);

    internal int Size => OverheadBytes + Key.Length + Value.Length;

    internal static TreeEntry Read(ref WireReader from) => new(from.Bytes(), from.Bytes());

    /// <summary>The key without a prefix that it must have.</summary>
    internal ReadOnlyMemory<byte> KeyAfter(int bytes) =>
        bytes <= Key.Length ? Key[bytes..] : throw new WireFormatException("a key is cut short");

    internal void Write(WireWriter to)
    {
        to.Bytes(Key.Span);
        to.Bytes(Value.Span);
    }
}

/// <summary>Leads from an inner node, or from the header, to a node.</summary>
/// <param name="separator">No key below the link is less. That of a node's first link means nothing.</param>
internal sealed class TreeLink(ReadOnlyMemory<byte> separator)
{
    public const int OverheadBytes = sizeof(uint) + sizeof(int) + Extent.SizeBytes;

    public ReadOnlyMemory<byte> Separator => separator;

    /// <summary>The entries below it.</summary>
    public int Count { get; set; }

    /// <summary>Null until the node is stored.</summary>
    public Extent? Place { get; set; }

    /// <summary>Null until the node is needed.</summary>
    public TreeNode? Node { get; set; }

    public static TreeLink To(TreeNode node, ReadOnlyMemory<byte> separator = default) => new(separator) { Node = node, Count = node.Count };

    public static TreeLink Read(ref WireReader from) => new(from.Bytes()) { Count = from.I32(), Place = Extent.Read(ref from) };

    public void Write(WireWriter to)
    {
        to.Bytes(separator.Span);
        to.I32(Count);
        Place!.Value.Write(to);
    }
}

/// <summary>A leaf with entries, at level 0, or an inner node with links. Not thread-safe.</summary>
internal sealed class TreeNode(int level)
{
    public const int OverheadBytes = sizeof(byte) + sizeof(uint);

    /// <summary>A leaf takes further pages until its entries fill this much of them. From five pages on they always do.</summary>
    private const int FillPercentMin = 80;

    /// <summary>A longer entry shares no leaf, because it would be read and moved for each change of its neighbors.</summary>
    private const int SharedEntryMaxBytes = 8 * PagedTree.PageBytes;

    /// <summary>The <see cref="Bytes"/> with which the node was read; 0 if it is new or was split.</summary>
    private int _storedBytes;

    public int Level => level;

    public List<TreeEntry> Entries { get; init; } = [];

    public List<TreeLink> Links { get; init; } = [];

    /// <summary>The bytes of its extent as they were read; empty for a new node.</summary>
    public ReadOnlyMemory<byte> Stored { get; private set; }

    public bool IsChanged { get; set; } = true;

    /// <summary>False while it has only lost entries. It then keeps its extent, so that a removal needs no new pages.</summary>
    public bool MayMove { get; set; }

    public int Count => level == 0 ? Entries.Count : CountBefore(Links.Count);

    public long Bytes => OverheadBytes + SizeOfFirst(Width);

    /// <summary>The node has fallen below a half, a quarter and so on of a page. Only then are its neighbors worth reading.</summary>
    public bool HasBecomeSparse => long.Log2(Bytes) < int.Log2(Math.Min(_storedBytes, PagedTree.PageBytes / 2));

    /// <summary>No split leaves such a node. Whether a smaller leaf is overfull depends on the end from which it was filled.</summary>
    public bool IsOversized => ExceedsPage && (level > 0 || SizeOfFirst(Width) > 2 * SharedEntryMaxBytes);

    public bool IsOverfull => ExceedsPage && (level > 0 || FullWidthFrom(0, step: 1) < Width);

    /// <summary>A leaf keeps one entry and an inner node two links, however long they are.</summary>
    private bool ExceedsPage => Width >= 2 * WidthMin && SizeOfFirst(Width) > PagedTree.PageBytes - OverheadBytes;

    private int Width => level == 0 ? Entries.Count : Links.Count;

    private int WidthMin => level == 0 ? 1 : 2;

    public static TreeNode Decode(ReadOnlyMemory<byte> bytes)
    {
        var from = new WireReader(bytes);
        var node = new TreeNode(from.U8()) { Stored = bytes, IsChanged = false };
        var width = from.Count(TreeEntry.OverheadBytes);
        if (node.Level == 0)
            node.Entries.Capacity = width + 1;
        for (var index = 0; index < width; index++)
        {
            if (node.Level == 0)
                node.Entries.Add(TreeEntry.Read(ref from));
            else
                node.Links.Add(TreeLink.Read(ref from));
        }

        var hasSoundCounts = node.Links.TrueForAll(static link => link.Count > 0)
            && node.Links.Sum(static link => (long)link.Count) <= PagedTree.EntriesMax;
        PagedTree.Require(hasSoundCounts, "a link has a wrong count");
        node._storedBytes = bytes.Length - from.Remaining;
        return node;
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var to = new WireWriter(OverheadBytes + (int)SizeOfFirst(Width));
        to.U8((byte)level);
        to.I32(Width);
        Entries.ForEach(entry => entry.Write(to));
        Links.ForEach(link => link.Write(to));
        return to.Written;
    }

    /// <summary>The node has got another extent, so all its bytes have to be written.</summary>
    public void OnMoved()
    {
        Stored = default;
        IsChanged = true;
    }

    /// <summary>Takes over the content of the next node of its level.</summary>
    /// <param name="separator">The separator of the link to that node.</param>
    public void Append(TreeNode next, ReadOnlyMemory<byte> separator)
    {
        IsChanged = true;
        Entries.AddRange(next.Entries);
        if (next.Links is [var first, .. var others])
            Links.AddRange([new(separator) { Count = first.Count, Place = first.Place, Node = first.Node }, .. others]);
    }

    public int CountBefore(int link)
    {
        var count = 0;
        for (var index = 0; index < link; index++)
            count += Links[index].Count;
        return count;
    }

    /// <summary>The link below which this rank lies; the last one for a rank behind all entries.</summary>
    public int LinkAt(int rank)
    {
        var index = 0;
        for (; index < Links.Count - 1 && rank >= Links[index].Count; index++)
            rank -= Links[index].Count;
        return index;
    }

    /// <summary>The link below which this key belongs.</summary>
    public int LinkFor(ReadOnlyMemory<byte> key) =>
        FirstWhere(1, Links.Count, index => Links[index].Separator.Span.SequenceCompareTo(key.Span) > 0) - 1;

    /// <summary>The number of entries of a leaf whose keys are less.</summary>
    public int IndexFor(ReadOnlyMemory<byte> key) => FirstWhere(0, Entries.Count, index => Entries[index].Key.Span.SequenceCompareTo(key.Span) >= 0);

    /// <summary>Where to split a leaf so that all parts are full, except the one at the end where more entries will come.</summary>
    /// <returns>The highest index first.</returns>
    public IEnumerable<int> CutsOfFullLeaves(bool growsAtFront)
    {
        List<int> cuts = [];
        for (var done = 0; done < Width;)
        {
            if (done > 0)
                cuts.Add(growsAtFront ? Width - done : done);
            done += growsAtFront ? FullWidthFrom(Width - 1 - done, step: -1) : FullWidthFrom(done, step: 1);
        }

        return cuts.OrderDescending();
    }

    /// <summary>Moves the second half of its bytes to a new node.</summary>
    public TreeLink Split()
    {
        var half = SizeOfFirst(Width) / 2;
        return SplitAt(Math.Clamp(FirstWhere(0, Width, count => SizeOfFirst(count) >= half), WidthMin, Width - WidthMin));
    }

    /// <summary>Moves the entries or links from this index on to a new node.</summary>
    public TreeLink SplitAt(int at)
    {
        IsChanged = true;
        MayMove = true;
        _storedBytes = 0;
        if (level > 0)
        {
            var inner = new TreeNode(level) { Links = Links[at..] };
            Links.RemoveRange(at, inner.Links.Count);
            return TreeLink.To(inner, inner.Links[0].Separator);
        }

        var leaf = new TreeNode(0) { Entries = Entries[at..] };
        Entries.RemoveRange(at, leaf.Entries.Count);

        // The shortest beginning of the first key on the right that is above all keys on the left.
        var first = leaf.Entries[0].Key;
        return TreeLink.To(leaf, first[..Math.Min(first.Length, first.Span.CommonPrefixLength(Entries[^1].Key.Span) + 1)]);
    }

    /// <summary>A binary search, for a condition that holds from some index on.</summary>
    public static int FirstWhere(int low, int high, Predicate<int> holds)
    {
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (holds(middle))
                high = middle;
            else
                low = middle + 1;
        }

        return low;
    }

    /// <summary>How many entries from this one on make a full leaf.</summary>
    private int FullWidthFrom(int first, int step)
    {
        var bytes = (long)OverheadBytes + Entries[first].Size;
        if (bytes > SharedEntryMaxBytes)
            return 1;
        var count = 1;
        for (var index = first + step; index >= 0 && index < Width; index += step)
        {
            var next = Entries[index].Size;
            var room = (bytes + PagedTree.PageBytes - 1) / PagedTree.PageBytes * PagedTree.PageBytes;
            var mayWiden = bytes * 100 < room * FillPercentMin && next <= SharedEntryMaxBytes;
            if (bytes + next > room && !mayWiden)
                break;
            bytes += next;
            count++;
        }

        return count;
    }

    private long SizeOfFirst(int count)
    {
        var size = 0L;
        for (var index = 0; index < count; index++)
            size += level == 0 ? Entries[index].Size : TreeLink.OverheadBytes + Links[index].Separator.Length;
        return size;
    }
}

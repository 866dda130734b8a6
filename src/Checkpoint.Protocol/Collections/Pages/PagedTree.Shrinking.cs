namespace Checkpoint.Protocol.Collections;

// A tree's memory follows its content by three means, each with bounded work in one commit:
//   - A long range is removed without reading its leaves.
//   - A node that has lost half of its content is merged with a neighbor.
//   - Compaction moves the nodes at the section's end into gaps, so that the section can be truncated.
public sealed partial class PagedTree
{
    /// <summary>One step of a compaction reads about this much, and writes no more.</summary>
    private const int StepBytes = 256 * 1024;

    /// <summary>A shorter range is removed entry by entry, which keeps the tree's version.</summary>
    private const int LongRangeMin = 256;

    /// <summary>Compaction begins when the pages divided by this are free. A small section may have <see cref="FreePagesMin"/>.</summary>
    private const int FreeDivisor = 8;

    private const int FreePagesMin = 32;

    private long _readBytes;

    internal bool HasReadOneStep => _readBytes >= StepBytes;

    internal bool HasManyFreePages => IsStored && _space.Pages - _space.UsedPages > Math.Max(FreePagesMin, _space.Pages / FreeDivisor);

    /// <summary>Whether <see cref="RemoveRange"/> would remove so many entries without reading them.</summary>
    internal bool IsLongRange(int count) => IsStored && (count >= LongRangeMin || (count > 1 && HasReadOneStep));

    /// <summary>Converts the free list to a bitmap, for which it reads all inner nodes.</summary>
    internal PageBitmap UseThirdVersion()
    {
        if (_space is PageBitmap present)
            return present;
        List<Extent> used = [];
        VisitLinks(_root, parent: null, link =>
        {
            if (link.Place is { } place)
                used.Add(place);
        });
        var bitmap = PageBitmap.Of(_space.Pages, used);
        _space = bitmap;

        // An unread leaf counts with its whole extent from now on.
        var slack = IsStored ? ((long)_storedPages * PageBytes) - _storedBytes : 0;
        Bytes += slack;
        _storedBytes += slack;
        return bitmap;
    }

    internal void RemoveRange(int first, int count)
    {
        for (; count > 0 && !IsLongRange(count); count--)
            RemoveAt(first + count - 1);
        if (count == 0)
            return;
        UseThirdVersion();
        RemoveBelow(_root, parent: null, first, first + count);
        ShortenRoot();
    }

    /// <summary>
    /// One step of a compaction, which has two phases in turn: it truncates a free end, and then moves nodes into gaps in a pass over the
    /// tree. Others may change the tree between two steps, which at worst costs a further pass.
    /// </summary>
    /// <returns>Null if there is nothing more to gain.</returns>
    internal CompactionCursor? Compact(CompactionCursor cursor)
    {
        var bitmap = UseThirdVersion();
        bitmap.PlaceItself();
        var isInPass = cursor.MovedRank > 0;

        // The flush of this step truncates.
        if (!isInPass && bitmap.HasFreeEnd)
            return cursor;
        return isInPass || HasManyFreePages ? MoveNodes(cursor, bitmap) : null;
    }

    private CompactionCursor? MoveNodes(CompactionCursor cursor, PageBitmap bitmap)
    {
        _readBytes = 0;
        var next = MoveBelow(_root, parent: null, cursor.MovedRank, bitmap);
        var hasMoved = cursor.HasMoved || _root.Node is { IsChanged: true };
        if (next < Count)
            return cursor with { MovedRank = next, HasMoved = hasMoved };
        var mayGainMore = hasMoved || bitmap.HasFreeEnd;
        return mayGainMore ? default(CompactionCursor) : null;
    }

    /// <summary>It reads no leaf but the root.</summary>
    private void VisitLinks(TreeLink link, TreeNode? parent, Action<TreeLink> visit)
    {
        if (parent is not { Level: 1 })
        {
            var node = Load(link, parent);
            foreach (var child in node.Links)
                VisitLinks(child, node, visit);
        }

        visit(link);
    }

    /// <param name="first">This rank and the end count from the first entry below the link.</param>
    private void RemoveBelow(TreeLink link, TreeNode? parent, int first, int end)
    {
        var node = Load(link, parent);
        node.IsChanged = true;
        link.Count -= end - first;
        if (node.Level == 0)
        {
            Bytes -= node.Entries[first..end].Sum(entry => (long)entry.Size);
            node.Entries.RemoveRange(first, end - first);
            return;
        }

        foreach (var child in node.Links)
        {
            var count = child.Count;
            if (first <= 0 && end >= count)
                VisitLinks(child, node, Release);
            else if (first < count && end > 0)
                RemoveBelow(child, node, Math.Max(first, 0), Math.Min(end, count));
            first -= count;
            end -= count;
        }

        node.Links.RemoveAll(child => child.Count == 0);
    }

    private void Release(TreeLink link)
    {
        Bytes -= link.Node?.Entries.Sum(entry => (long)entry.Size) ?? link.Place!.Value.Length;
        _space.Free(link.Place);
        link.Count = 0;
    }

    /// <summary>Moves the nodes from a rank on that lie where a section without gaps would have ended.</summary>
    /// <returns>The rank at which the step has ended. Both ranks count from the first entry below the link.</returns>
    private int MoveBelow(TreeLink link, TreeNode? parent, int first, PageBitmap bitmap)
    {
        Move(link, parent, bitmap);
        if (parent is { Level: 1 })
            return link.Count;
        var node = Load(link, parent);
        var start = 0;
        foreach (var child in node.Links)
        {
            var isAhead = start + child.Count > first;
            start += isAhead ? MoveBelow(child, node, first - start, bitmap) : child.Count;
            node.IsChanged |= child.Node is { IsChanged: true };
            if (isAhead && HasReadOneStep)
                return start;
        }

        return link.Count;
    }

    private void Move(TreeLink link, TreeNode? parent, PageBitmap bitmap)
    {
        if (link.Place is not { } place || place.Page + place.Pages <= bitmap.UsedPages)
            return;
        var gap = bitmap.TryTakeBefore(place.Page, place.Pages);
        if (gap is null)
            return;
        Load(link, parent).OnMoved();
        link.Place = gap;
        bitmap.Free(place);
    }

    private void MergeSparseNodes()
    {
        if (_root.Node is not { IsChanged: true } root)
            return;
        MergeBelow(root);
        ShortenRoot();
    }

    private void MergeBelow(TreeNode node)
    {
        for (var index = 0; index < node.Links.Count; index++)
        {
            if (node.Links[index].Node is not { IsChanged: true } child)
                continue;
            MergeBelow(child);
            if (!child.HasBecomeSparse)
                continue;
            while (FitInOnePage(node, index))
                MergeWithNext(node, index);
            if (!FitInOnePage(node, index - 1))
                continue;
            index--;
            MergeWithNext(node, index);
        }
    }

    /// <param name="index">The first of two adjacent links.</param>
    private bool FitInOnePage(TreeNode parent, int index)
    {
        if (index < 0 || index + 1 >= parent.Links.Count)
            return false;
        var next = parent.Links[index + 1];
        return BytesOf(parent.Links[index]) + BytesOf(next) + next.Separator.Length <= PageBytes;

        // A neighbor can have many megabytes, so it is read only if it may fit.
        long BytesOf(TreeLink link) => link is { Node: null, Place.Pages: > 1 } ? PageBytes : Load(link, parent).Bytes;
    }

    private void MergeWithNext(TreeNode parent, int index)
    {
        var link = parent.Links[index];
        var next = parent.Links[index + 1];
        if (next.Node!.IsChanged)
            MergeBelow(next.Node);
        link.Node!.Append(next.Node, next.Separator);
        link.Count += next.Count;
        parent.Links.RemoveAt(index + 1);
        _space.Free(next.Place);
    }
}

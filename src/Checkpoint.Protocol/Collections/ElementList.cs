namespace Checkpoint.Protocol.Collections;

/// <summary>A list. Its entries have no keys, since the tree finds them by their rank.</summary>
public sealed class ElementList : CollectionValue
{
    internal ElementList(PagedTree tree)
        : base(KeyType.List, tree)
    {
    }

    /// <inheritdoc cref="PagedTree.Range"/>
    public IEnumerable<ReadOnlyMemory<byte>> Range(int first, int count, bool isReversed = false) =>
        Tree.Range(first, count, isReversed).Select(entry => entry.Value);

    public void Insert(int index, ReadOnlyMemory<byte> element)
    {
        Tree.Insert(index, new(default, element));
        Version++;
    }

    public void Replace(int index, ReadOnlyMemory<byte> element)
    {
        Tree.SetValue(index, element);
        Version++;
    }

    public void RemoveRange(int first, int count)
    {
        if (count <= 0)
            return;
        Tree.RemoveRange(first, count);
        Version++;
    }
}

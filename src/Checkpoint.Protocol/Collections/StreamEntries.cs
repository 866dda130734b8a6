namespace Checkpoint.Protocol.Collections;

/// <param name="Fields">Names and values in turn.</param>
public readonly record struct StreamEntry(StreamId Id, IReadOnlyList<ReadOnlyMemory<byte>> Fields);

/// <summary>
/// A stream, ordered by id. The tree ends with one more entry, which has the last id that was given out. So ids never repeat, and an
/// addition changes only the last leaf.
/// </summary>
public sealed class StreamEntries : CollectionValue
{
    private static readonly byte[] LastIdKey = [.. StreamId.Max.Encode(), 0];

    internal StreamEntries(PagedTree tree)
        : base(KeyType.Stream, tree)
    {
    }

    public override int Count => Math.Max(0, Tree.Count - 1);

    /// <summary>Its entry may have been deleted.</summary>
    public StreamId LastId => Tree.Find(LastIdKey).Value is { } id ? StreamId.Decode(id.Span) : default;

    public int CountBefore(StreamId id) => Tree.Find(id.Encode()).Rank;

    public int CountUpTo(StreamId id) => id == StreamId.Max ? Count : CountBefore(id.Next);

    /// <inheritdoc cref="PagedTree.Range"/>
    public IEnumerable<StreamEntry> Range(int first, int count, bool isReversed = false) =>
        Tree.Range(first, count, isReversed).Select(entry => new StreamEntry(StreamId.Decode(entry.Key.Span), FieldsOf(entry.Value)));

    /// <param name="id">Above <see cref="LastId"/>.</param>
    /// <param name="fields">Names and values in turn.</param>
    public void Add(StreamId id, IEnumerable<byte[]> fields)
    {
        var value = new WireWriter();
        foreach (var field in fields)
            value.Bytes(field);
        SetLastId(id);
        Tree.Add(new(id.Encode(), value.ToArray()));
    }

    /// <param name="id">Not below <see cref="LastId"/>.</param>
    public void SetLastId(StreamId id)
    {
        if (Exists)
            Tree.SetValue(Count, id.Encode());
        else
            Tree.Add(new(LastIdKey, id.Encode()));
        Version++;
    }

    /// <returns>Whether the entry was there.</returns>
    public bool Remove(StreamId id)
    {
        var (rank, old) = Tree.Find(id.Encode());
        if (old is null)
            return false;
        Tree.RemoveAt(rank);
        Version++;
        return true;
    }

    /// <summary>For programs built against release 0.6.</summary>
    public void RemoveFirst(int count) => RemoveFirst(count, long.MaxValue);

    /// <param name="bytesMax">It stops early when it has removed this much.</param>
    /// <returns>The number of entries that it has removed.</returns>
    public int RemoveFirst(int count, long bytesMax)
    {
        var bytesBefore = Tree.Bytes;
        var removed = 0;
        for (; removed < count && bytesBefore - Tree.Bytes < bytesMax; removed++)
        {
            Tree.RemoveAt(0);
            Version++;
        }

        return removed;
    }

    private static List<ReadOnlyMemory<byte>> FieldsOf(ReadOnlyMemory<byte> value)
    {
        List<ReadOnlyMemory<byte>> fields = [];
        for (var from = new WireReader(value); from.Remaining > 0;)
            fields.Add(from.Bytes());
        return fields;
    }
}

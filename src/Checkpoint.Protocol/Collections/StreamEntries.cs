namespace Checkpoint.Protocol.Collections;

/// <param name="Fields">Names and values in turn.</param>
public readonly record struct StreamEntry(StreamId Id, IReadOnlyList<ReadOnlyMemory<byte>> Fields);

/// <summary>
/// A stream, ordered by id. The tree ends with one more entry, which has the last id that was given out. So ids never repeat, and an
/// addition changes only the last leaf. The records of its <see cref="ConsumerGroups"/> come before the first entry.
/// </summary>
public sealed class StreamEntries : CollectionValue
{
    private static readonly byte[] LastIdKey = [.. StreamId.Max.Encode(), 0];

    private ReadOnlyMemory<byte>? _lastValue;

    internal StreamEntries(PagedTree tree)
        : base(KeyType.Stream, tree)
    {
        if (!tree.IsStored)
            tree.ExtraCount = tree.Find(new StreamId(1).Encode()).Rank;
    }

    public override int Count => Math.Max(0, Tree.Count - Tree.ExtraCount - 1);

    /// <summary>Its entry may have been deleted.</summary>
    public StreamId LastId => Counters.LastId;

    /// <summary>0-0 if the stream is empty.</summary>
    internal StreamId FirstId => Count == 0 ? default : IdAt(0);

    internal StreamCounters Counters => HasCounters
        ? StreamCounters.Decode(LastValue)
        : new(LastValue.IsEmpty ? default : StreamId.Decode(LastValue.Span), Count, default);

    internal ConsumerGroups Groups => new(this, new(Tree, OnGroupChanged));

    /// <summary>The stream has got an entry or a group since it was opened. Any other change is a part of working it off.</summary>
    internal bool HasAdditions { get; set; }

    /// <summary>The counters are stored only once the stream has lost an entry or got a group.</summary>
    private bool HasCounters => LastValue.Length > StreamId.SizeBytes;

    private ReadOnlyMemory<byte> LastValue => _lastValue ??= Tree.Find(LastIdKey).Value.GetValueOrDefault();

    public int CountBefore(StreamId id) => id == default ? 0 : Tree.Find(id.Encode()).Rank - Tree.ExtraCount;

    public int CountUpTo(StreamId id) => id == StreamId.Max ? Count : CountBefore(id.Next);

    /// <inheritdoc cref="PagedTree.Range"/>
    public IEnumerable<StreamEntry> Range(int first, int count, bool isReversed = false) =>
        Tree.Range(Tree.ExtraCount + first, count, isReversed)
            .Select(entry => new StreamEntry(StreamId.Decode(entry.Key.Span), FieldsOf(entry.Value)));

    /// <param name="id">Above <see cref="LastId"/>.</param>
    /// <param name="fields">Names and values in turn.</param>
    public void Add(StreamId id, IEnumerable<byte[]> fields)
    {
        var value = new WireWriter();
        foreach (var field in fields)
            value.Bytes(field);
        var before = Counters;
        if (!Exists)
            SetCounters(before);
        Tree.Add(new(id.Encode(), value.ToArray()));
        SetCounters(before with { LastId = id, Added = Saturating.Add(before.Added, 1) });
        HasAdditions = true;
    }

    /// <param name="id">Not below <see cref="LastId"/>.</param>
    public void SetLastId(StreamId id) => SetCounters(Counters with { LastId = id });

    /// <returns>Whether the entry was there.</returns>
    public bool Remove(StreamId id)
    {
        var (rank, old) = Tree.Find(id.Encode());
        if (old is null)
            return false;
        var before = Counters;
        Tree.RemoveAt(rank);
        SetCounters(before with { MaxDeletedId = new(UInt128.Max(before.MaxDeletedId.Value, id.Value)) });
        return true;
    }

    /// <param name="bytesMax">It stops early when it has had to read this much.</param>
    /// <returns>The number of entries that it has removed.</returns>
    public int RemoveFirst(int count, long bytesMax)
    {
        if (count <= 0)
            return 0;
        var counters = Counters;
        var bytesBefore = Tree.Bytes;
        var removed = 0;
        while (removed < count && bytesBefore - Tree.Bytes < bytesMax)
        {
            var step = Tree.IsLongRange(count - removed) ? count - removed : 1;
            Tree.RemoveRange(Tree.ExtraCount, step);
            removed += step;
        }

        SetCounters(counters);
        return removed;
    }

    public override void Verify()
    {
        base.Verify();
        PagedTree.Require(CountBefore(new(1)) == 0, "the header has a wrong number of group records");
        foreach (var group in Groups.All)
            group.Verify();
    }

    internal StreamId IdAt(int rank) => StreamId.Decode(Tree.Range(Tree.ExtraCount + rank, 1).First().Key.Span);

    internal StreamEntry? Find(StreamId id) => Tree.Find(id.Encode()).Value is { } value ? new(id, FieldsOf(value)) : null;

    /// <summary>It creates the stream if that does not exist.</summary>
    internal void SetCounters(StreamCounters counters)
    {
        var areImplied = counters == new StreamCounters(counters.LastId, Count, default) && Tree.ExtraCount == 0;
        var keepsAll = HasCounters || !areImplied;
        var value = keepsAll ? counters.Encode() : counters.LastId.Encode();
        if (keepsAll)
            Tree.UseThirdVersion();
        if (!Exists)
            Tree.Add(new(LastIdKey, value));
        else if (!value.Span.SequenceEqual(LastValue.Span))
            Tree.SetValue(Tree.Count - 1, value);
        _lastValue = value;
        Version++;
    }

    private protected override PagedTree Rebuilt()
    {
        var tree = base.Rebuilt();
        tree.ExtraCount = Tree.ExtraCount;
        if (HasCounters)
            tree.UseThirdVersion();
        return tree;
    }

    private void OnGroupChanged() => Version++;

    private static List<ReadOnlyMemory<byte>> FieldsOf(ReadOnlyMemory<byte> value)
    {
        List<ReadOnlyMemory<byte>> fields = [];
        for (var from = new WireReader(value); from.Remaining > 0;)
            fields.Add(from.Bytes());
        return fields;
    }
}

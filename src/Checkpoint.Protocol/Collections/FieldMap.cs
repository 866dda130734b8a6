namespace Checkpoint.Protocol.Collections;

/// <summary>
/// A hash, or a set, whose members are fields with empty values. A small one keeps the order in which its fields were added, and is
/// searched from end to end. A large one is ordered by a hash of the field. Only a change alters the order, so reads may be interleaved.
/// </summary>
public sealed class FieldMap : CollectionValue
{
    private const int UnhashedMax = 128;

    private bool _isHashed;

    internal FieldMap(KeyType type, PagedTree tree)
        : base(type, tree)
    {
        _isHashed = tree.IsStored;
        HashIfLarge();
    }

    /// <summary>It must not change while this is enumerated.</summary>
    public IEnumerable<TreeEntry> All => Tree.Range(0, Count).Select(Plain);

    private protected override IEnumerable<TreeEntry> FlatEntries => All;

    private bool NeedsHashes => Count > UnhashedMax || IsLarge;

    public TreeEntry At(int rank) => Plain(Tree.Range(rank, 1).First());

    public ReadOnlyMemory<byte>? Get(ReadOnlyMemory<byte> field) => Find(field).Value;

    /// <returns>Whether the field is new.</returns>
    public bool Put(ReadOnlyMemory<byte> field, ReadOnlyMemory<byte> value)
    {
        var (rank, old) = Find(field);
        if (old is not null)
            Tree.SetValue(rank, value);
        else if (_isHashed)
            Tree.Add(new(HashedKeyOf([], field.Span), value));
        else
            Tree.Insert(Count, new(field, value));
        HashIfLarge();
        Version++;
        return old is null;
    }

    /// <returns>Whether the field was there.</returns>
    public bool Remove(ReadOnlyMemory<byte> field)
    {
        var (rank, old) = Find(field);
        if (old is null)
            return false;
        Tree.RemoveAt(rank);
        Version++;
        return true;
    }

    /// <summary>One without pages is listed whole.</summary>
    public (uint Next, List<TreeEntry> Entries) Scan(uint cursor, int count) => CanPatch ? ScanHashes([], Count, cursor, count) : (0, [.. All]);

    public override void Verify()
    {
        Tree.Verify(isOrdered: _isHashed);
        PagedTree.Require(_isHashed || !NeedsHashes, "a large map is not hashed");
        PagedTree.Require(All.DistinctBy(entry => Convert.ToBase64String(entry.Key.Span)).Count() == Count, "a field occurs twice");
        foreach (var (rank, entry) in All.Index())
            PagedTree.Require(Find(entry.Key) is { Value: not null } found && found.Rank == rank, "a field is not where it is looked for");
    }

    private void HashIfLarge()
    {
        if (_isHashed || !NeedsHashes)
            return;
        var entries = All.Select(entry => entry with { Key = HashedKeyOf([], entry.Key.Span) }).ToList();
        entries.Sort((left, right) => left.Key.Span.SequenceCompareTo(right.Key.Span));
        Tree = new(entries);
        _isHashed = true;
    }

    private TreeEntry Plain(TreeEntry entry) => _isHashed ? entry with { Key = entry.KeyAfter(HashBytes) } : entry;

    private (int Rank, ReadOnlyMemory<byte>? Value) Find(ReadOnlyMemory<byte> field)
    {
        if (_isHashed)
            return Tree.Find(HashedKeyOf([], field.Span));
        foreach (var (rank, entry) in Tree.Range(0, Count).Index())
            if (entry.Key.Span.SequenceEqual(field.Span))
                return (rank, entry.Value);
        return (Count, null);
    }
}

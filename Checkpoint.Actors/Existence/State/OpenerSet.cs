using System.Collections.Immutable;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Checkpoints.CheckpointProtocol;
using Group = System.Collections.Immutable.ImmutableSortedDictionary<
    Checkpoint.Actors.Existence.OpenerKey, Checkpoint.Actors.Checkpoints.CheckpointProtocol.Opener>;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// The openers of one incarnation, in groups of equal host and flags. Nearly every rule asks only for these two, so it looks at one opener
/// of each group, and costs the same with thousands. Immutable.
/// </summary>
public sealed class OpenerSet
{
    private static readonly Group EmptyGroup = ImmutableSortedDictionary.Create<OpenerKey, Opener>(
        Comparer<OpenerKey>.Create(static (one, other) => (one.Handle, one.Session.Value).CompareTo((other.Handle, other.Session.Value))));

    /// <summary>Sorted, because the hash of a host differs between processes, and a seed must repeat its schedule.</summary>
    private readonly ImmutableSortedDictionary<(HostId Host, OpenFlags Flags), Group> _groups;

    private OpenerSet(ImmutableSortedDictionary<(HostId, OpenFlags), Group> groups, int count) =>
        (_groups, Count) = (groups, count);

    public static OpenerSet Empty { get; } = new(ImmutableSortedDictionary<(HostId, OpenFlags), Group>.Empty, 0);

    public int Count { get; }

    public bool IsEmpty => Count == 0;

    public IEnumerable<Opener> Values => _groups.Values.SelectMany(group => group.Values);

    /// <summary>Of each group the opener with the lowest handle.</summary>
    public IEnumerable<Opener> Samples => _groups.Values.Select(group => group.Values.First());

    public bool ContainsKey(OpenerKey key) => Find(key) is not null;

    /// <summary>It replaces an opener with the same key.</summary>
    public OpenerSet With(Opener opener)
    {
        var key = OpenerKey.Of(opener);
        var others = Without(key);
        var kind = (opener.Host, opener.Flags);
        var group = others._groups.GetValueOrDefault(kind, EmptyGroup).Add(key, opener);
        return new(others._groups.SetItem(kind, group), others.Count + 1);
    }

    public OpenerSet Without(OpenerKey key)
    {
        if (Find(key) is not { } opener)
            return this;
        var kind = (opener.Host, opener.Flags);
        var group = _groups[kind].Remove(key);
        return new(group.IsEmpty ? _groups.Remove(kind) : _groups.SetItem(kind, group), Count - 1);
    }

    private Opener? Find(OpenerKey key)
    {
        foreach (var (_, group) in _groups)
            if (group.TryGetValue(key, out var opener))
                return opener;
        return null;
    }
}

using Checkpoint.Actors.Content;
using Checkpoint.Actors.Saving;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// The copies in this host's store that no replica here has replaced yet. Each stays in memory until then, because the host that would replace it may die first.
/// </summary>
/// <param name="contents">Null on a host without a store.</param>
internal sealed class StoreOffers(StoreContents? contents)
{
    private readonly Dictionary<IncarnationId, StoredCopy> _copies = (contents?.Copies ?? []).ToDictionary(copy => copy.State.Incarnation);

    /// <summary>On disk but not in memory, since the replica was quarantined after it had been saved.</summary>
    private readonly HashSet<IncarnationId> _stranded = [];

    /// <summary>What the store's header says; null on a host without a store.</summary>
    public StoreStanding? Standing { get; set; } = contents?.Standing;

    public IEnumerable<IncarnationId> Ids => _copies.Keys.Concat(_stranded);

    /// <summary>0 if there is no such copy.</summary>
    public long SequenceOf(IncarnationId id) => _copies.Count > 0 && _copies.TryGetValue(id, out var copy) ? copy.Table.Sequence : 0;

    /// <returns>Null if the store has something that this host cannot offer. A restore then waits until the host has read its store again.</returns>
    public StoreOffer? Make(Replicas replicas) => Standing is null || _stranded.Any(id => replicas.Peek(id) is not { IsFull: true })
        ? null
        : new(Standing, [.. _copies.Values.Select(copy => new OfferedCopy(copy.State, copy.Table.Sequence, copy.Written))]);

    /// <summary>The caller owns the table.</summary>
    public SectionTable Take(IncarnationId id) =>
        _copies.Remove(id, out var copy) ? copy.Table : throw new InvalidOperationException($"The view restores {id} from this host, which has not offered it.");

    public void Strand(IncarnationId id) => _stranded.Add(id);

    /// <summary>A replica has replaced the copy, or the checkpoint is deleted.</summary>
    public void Remove(IncarnationId id)
    {
        _stranded.Remove(id);
        if (_copies.Remove(id, out var copy))
            copy.Table.Release();
    }

    /// <summary>The host has stopped.</summary>
    public void Release()
    {
        foreach (var id in _copies.Keys.ToArray())
            Remove(id);
    }
}

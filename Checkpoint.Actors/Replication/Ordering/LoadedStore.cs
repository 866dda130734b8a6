using Checkpoint.Actors.Content;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// What this host loaded from its store: the metadata, and the checkpoints that no replica has superseded yet. Each stays in memory until
/// then if there is room, because the host that would send a newer state may die first.
/// </summary>
/// <param name="contents">Null on a host without a store.</param>
internal sealed class LoadedStore(StoreContents? contents)
{
    private readonly Dictionary<IncarnationId, StoredCheckpoint> _checkpoints =
        (contents?.Checkpoints ?? []).ToDictionary(checkpoint => checkpoint.State.Incarnation);

    /// <summary>
    /// Checkpoints that are on disk but not in memory: with their sequence if memory was short, and with 0 if the replica was quarantined
    /// after it had been saved.
    /// </summary>
    private readonly Dictionary<IncarnationId, long> _unloaded = [];

    /// <summary>What the store's header says; null on a host without a store.</summary>
    public StoreMetadata? Metadata { get; set; } = contents?.Metadata;

    public IEnumerable<IncarnationId> Ids => _checkpoints.Keys.Concat(_unloaded.Keys);

    /// <summary>0 if the checkpoint was not loaded, or is superseded.</summary>
    public long SequenceOf(IncarnationId id) =>
        _checkpoints.TryGetValue(id, out var checkpoint) ? checkpoint.Table.Sequence : _unloaded.GetValueOrDefault(id);

    /// <returns>
    /// Null if the store has a checkpoint that is not in memory. A restore then waits until this host has restarted and read it again.
    /// </returns>
    public StoreInventory? Inventory(Replicas replicas) =>
        Metadata is null || _unloaded.Keys.Any(id => replicas.Peek(id) is not { IsFull: true })
            ? null
            : new(Metadata, [.. _checkpoints.Values.Select(one => new InventoryEntry(one.State, one.Table.Sequence, one.WrittenInView))]);

    /// <summary>The caller owns the table.</summary>
    public SectionTable Take(IncarnationId id) => _checkpoints.Remove(id, out var checkpoint)
        ? checkpoint.Table
        : throw new InvalidOperationException($"The view restores {id} from this host, whose inventory does not list it.");

    public void MarkUnloaded(IncarnationId id) => _unloaded.TryAdd(id, 0);

    /// <summary>A replica has superseded the stored checkpoint, or the checkpoint is deleted.</summary>
    public void Remove(IncarnationId id)
    {
        _unloaded.Remove(id);
        if (_checkpoints.Remove(id, out var checkpoint))
            checkpoint.Table.Release();
    }

    /// <summary>Frees the memory. The store keeps the checkpoints.</summary>
    public void Release()
    {
        foreach (var (id, checkpoint) in _checkpoints)
        {
            _unloaded[id] = checkpoint.Table.Sequence;
            checkpoint.Table.Release();
        }

        _checkpoints.Clear();
    }
}

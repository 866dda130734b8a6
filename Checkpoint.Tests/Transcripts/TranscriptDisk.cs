using Checkpoint.Actors.Map;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Simulation;

namespace Checkpoint.Tests.Transcripts;

/// <summary>The store of one host of a transcript. It outlives the host's runs.</summary>
internal sealed class TranscriptDisk(string node)
{
    private readonly SimDisk _rows = new();
    private ContentStore? _store;

    /// <summary>No commit or append ends while it is set.</summary>
    public bool Hangs { get; set; }

    public bool CommitsHang { get; set; }

    public int Commits { get; private set; }

    public int ChangeRows => _rows.Rows.Keys.Count(key => StoreFormat.PlaceOf(key).Kind == RowKind.Changes);

    /// <summary>Loads the store as a starting host does.</summary>
    public StoreContents Open()
    {
        _store = new ContentStore(_rows, _rows.Redo);
        return _store.Load(new ContentMemory()) ?? new(new(new Guid(node[0], 0, 0, new byte[8]), node, 0, 0, false), Guid.Empty, []);
    }

    public SectionMapProtocol.SaveResult Commit(WriteBatch batch)
    {
        try
        {
            var rewrites = _store!.Commit(batch);
            _store.Verify();
            _rows.Redo.DeleteBefore(batch.FirstRedoFile);
            Commits++;
            return new(null, 0, 0) { Rewrites = rewrites };
        }
        catch (Exception damage) when (damage is StoreDamagedException or IOException)
        {
            return new(damage.Message, 0, 0) { NeedsRewrite = _store!.NeedsRewrite };
        }
    }

    /// <returns>Null on success.</returns>
    public string? Append(RedoBatch batch) => SimStores.TryAppend(_store!, batch);

    public void SetFull(bool isFull) => _rows.IsFull = isFull;

    public void SetFreeBytes(long bytes) => _rows.FreeBytes = bytes;

    /// <summary>Removes all rows under the running host.</summary>
    public void Wipe()
    {
        (_rows.Rows, _rows.IsDamaged) = ([], true);
        _rows.Redo.Clear();
    }
}

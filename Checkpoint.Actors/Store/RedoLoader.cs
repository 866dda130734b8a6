using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>
/// Applies the <see cref="RedoLog"/> to the checkpoints that were loaded from a store's rows. Only the next update of a checkpoint
/// applies, so each ends as it was after one of its updates, whatever the files lack (D1).
/// </summary>
/// <param name="loaded">This loader owns their tables from now on.</param>
internal sealed class RedoLoader(IEnumerable<StoredCheckpoint> loaded, ContentMemory memory)
{
    private readonly Dictionary<IncarnationId, StoredCheckpoint> _checkpoints = loaded.ToDictionary(one => one.State.Incarnation);
    private readonly Dictionary<IncarnationId, long> _replayed = [];
    private readonly List<IncarnationId> _deleted = [];

    public IReadOnlyList<StoredCheckpoint> Checkpoints => [.. _checkpoints.Values];

    /// <param name="firstFile">Earlier files could bring back a checkpoint that the store has deleted since.</param>
    /// <exception cref="IOException">A file cannot be read or applied. The tables are freed.</exception>
    public RedoReplay Load(IRedoFiles files, long firstFile)
    {
        var log = new RedoLog(files);
        var nextFile = firstFile;
        var unreadBytes = 0L;
        try
        {
            foreach (var file in files.List().Where(file => file >= firstFile))
            {
                nextFile = file + 1;
                unreadBytes += log.Read(file, Apply);
            }
        }
        catch (Exception e)
        {
            foreach (var checkpoint in _checkpoints.Values)
                checkpoint.Table.Release();
            throw new IOException(
                $"its redo log, which has the last writes, cannot be applied: {e.Message}. "
                + "Only to go on without those writes, move the files redo-* out of the store",
                e);
        }

        return new(firstFile, nextFile, _replayed, _deleted) { UnreadBytes = unreadBytes };
    }

    private void Apply(IncarnationId id, LogEntry update)
    {
        if (update.Body is LogBody.Created { State: var created } && !_checkpoints.ContainsKey(id))
            _checkpoints.Add(id, new(created.WithoutHosts(), new(created.Attributes, created.CreationTime, memory), update.View));
        if (!_checkpoints.TryGetValue(id, out var checkpoint) || update.Sequence != checkpoint.Table.Sequence + 1)
            return;

        var table = checkpoint.Table;
        if (update.Body is LogBody.Deleted)
        {
            table.Release();
            _checkpoints.Remove(id);
            _replayed.Remove(id);
            _deleted.Add(id);
            return;
        }

        var state = checkpoint.State.WithStored(update.Body) ?? checkpoint.State;
        table.Attributes = state.PresentAttributes;
        if (update.Body is LogBody.Content content)
            table.Apply(content.Op, update.Sequence, update.Time);
        else
            table.Advance(update.Sequence);
        _checkpoints[id] = new(state, table, Math.Max(checkpoint.WrittenInView, update.View));
        _replayed[id] = update.Sequence;
    }
}

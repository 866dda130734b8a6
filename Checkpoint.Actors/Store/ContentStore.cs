using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>
/// The checkpoints in one host's store. It keeps the checksum of each row in memory, so a commit writes only the rows that differ, and
/// reads none. Not thread-safe.
/// </summary>
/// <param name="redoFiles">Null for a store that has no redo log.</param>
public sealed class ContentStore(IStoreRows rows, IRedoFiles? redoFiles = null)
{
    /// <summary>About 2 MiB. A larger checkpoint is deleted in steps, so that other commits need not wait for all of it.</summary>
    private const int PartsPerStep = 32;

    /// <summary>This is more than a failed commit frees by deleting the store's reserve and its log.</summary>
    private const long CatchUpMarginBytes = 16 * 1024 * 1024;

    private readonly Dictionary<IncarnationId, CheckpointRows> _entries = [];

    /// <summary>The first key of each part and change row that deleted checkpoints have left. Those of one checkpoint rise.</summary>
    private readonly List<long> _garbage = [];

    private readonly StoreTransaction _transaction = new(rows);
    private long _lastNumber;
    private long _firstRedoFile;

    /// <summary>The files of the redo log before this one are deleted.</summary>
    private long _oldestRedoFile;

    /// <summary>Another thread than that of the commits may append to it.</summary>
    public RedoLog? Redo { get; } = redoFiles is null ? null : new(redoFiles);

    /// <inheritdoc cref="IStoreRows.WereChanged"/>
    public bool WasChanged => rows.WereChanged;

    /// <value>The number of the last commit; 0 if there was none.</value>
    public long Commits { get; private set; }

    /// <summary>It was damaged while open, and takes only a <see cref="WriteBatch.IsRewrite"/>.</summary>
    public bool NeedsRewrite { get; private set; }

    public int Count => _entries.Count;

    public long Bytes => rows.Bytes;

    /// <summary>Reads and checks all rows, and applies the redo log. Call it once, before the first commit.</summary>
    /// <param name="memory">Where the tables go.</param>
    /// <returns>Null if there are no rows.</returns>
    /// <exception cref="StoreDamagedException">A row is wrong or missing.</exception>
    /// <exception cref="NotSupportedException">A later release wrote the store.</exception>
    public StoreContents? Load(ContentMemory memory)
    {
        StoreHeader? header = null;
        var loader = new CheckpointLoader(memory);
        try
        {
            rows.Read(Take);
            loader.EndCheckpoint();
            if (header is not null && header.Sum != _transaction.Sum)
                throw new StoreDamagedException("rows are missing, or are of another commit than the header");
        }
        catch (Exception e)
        {
            loader.Release();
            if (e is WireFormatException or ArgumentException)
                throw new StoreDamagedException($"a row cannot be decoded: {e.Message}", e);
            throw;
        }

        Commits = header?.Commit ?? 0;
        _firstRedoFile = header?.FirstRedoFile ?? 0;
        return header is null ? null : WithRedo(new(header.Metadata, header.Cluster, loader.Checkpoints), memory);

        void Take(long key, ReadOnlySpan<byte> sealedValue)
        {
            var value = StoreFormat.Open(key, sealedValue, out var checksum);
            if (header is null)
            {
                header = key == StoreFormat.HeaderKey ? StoreFormat.ReadHeader(value) : throw new StoreDamagedException("it has no header");
                return;
            }

            var (number, kind, index) = StoreFormat.PlaceOf(key);
            _lastNumber = number;
            if (kind != RowKind.Checkpoint && loader.Rows?.Number != number)
            {
                if (header.Version < StoreFormat.VersionWithGarbage)
                    throw new StoreDamagedException($"row {key} belongs to no checkpoint");
                var first = kind == RowKind.Slice ? key - (index % StoreFormat.SlicesMax) : key;
                if (_garbage.LastOrDefault() != first)
                    _garbage.Add(first);
                return;
            }

            _transaction.Sum += checksum;
            if (kind != RowKind.Checkpoint)
            {
                loader.Take(key, value, checksum);
                return;
            }

            var id = loader.BeginCheckpoint(number, value, checksum);
            _entries.Add(id, loader.Rows!);
        }
    }

    /// <returns>For each checkpoint of the batch that has change rows, the parts that later batches should have whole.</returns>
    /// <exception cref="IOException">The commit failed, and nothing has changed.</exception>
    public Dictionary<IncarnationId, PartRewrites> Commit(WriteBatch batch)
    {
        if (batch.IsTest)
            RequireRoomToCatchUp();
        try
        {
            if (batch.IsRewrite)
                _transaction.Run(() => Rewrite(batch));
            else
                _transaction.Run(() => rows.Commit(Commits + 1, () => Write(batch)));
            Commits++;
            _firstRedoFile = Math.Max(_firstRedoFile, batch.FirstRedoFile);
        }
        catch (StoreDamagedException)
        {
            NeedsRewrite = true;
            throw;
        }

        return batch.Checkpoints
            .Select(change => KeyValuePair.Create(change.State.Incarnation, _entries[change.State.Incarnation].Rewrites()))
            .Where(pair => pair.Value.Oldest.Count > 0)
            .ToDictionary();
    }

    /// <summary>One short step toward giving back the space of deleted content. Call it between commits.</summary>
    /// <returns>False if there was nothing to do.</returns>
    /// <exception cref="IOException">The step failed, and nothing has changed.</exception>
    public bool Reclaim()
    {
        if (_oldestRedoFile < _firstRedoFile)
        {
            redoFiles!.DeleteBefore(_firstRedoFile);
            _oldestRedoFile = _firstRedoFile;
        }

        if (rows.Shrink())
            return true;
        if (_garbage.Count == 0)
            return false;
        var number = StoreFormat.PlaceOf(_garbage[^1]).Checkpoint;
        var step = _garbage.TakeLast(PartsPerStep).Where(key => StoreFormat.PlaceOf(key).Checkpoint == number).ToList();
        rows.Commit(Commits, () => rows.Delete(step[0], StoreFormat.KeyOf(number + 1) - 1));
        _garbage.RemoveRange(_garbage.Count - step.Count, step.Count);
        return true;
    }

    /// <inheritdoc cref="CheckpointRows.Verify"/>
    internal void Verify()
    {
        foreach (var entry in _entries.Values)
            entry.Verify();
    }

    /// <summary>
    /// A header fits on a full disk, because it takes the place of the last one. A host that catches up may write all its content again,
    /// in one transaction.
    /// </summary>
    private void RequireRoomToCatchUp()
    {
        var needed = rows.Bytes + CatchUpMarginBytes;
        var free = rows.FreeBytes;
        if (free < needed)
            throw new IOException($"its disk has {free >> 20} MiB free, and catching up may take {needed >> 20} MiB");
    }

    private StoreContents WithRedo(StoreContents contents, ContentMemory memory)
    {
        if (redoFiles is null)
            return contents;
        var loader = new RedoLoader(contents.Checkpoints, memory);
        var replay = loader.Load(redoFiles, _firstRedoFile);
        return contents with { Checkpoints = loader.Checkpoints, Redo = replay };
    }

    private void Rewrite(WriteBatch batch)
    {
        _entries.Clear();
        _garbage.Clear();
        _transaction.Sum = 0;
        rows.Replace(Commits + 1, () => Write(batch));
        NeedsRewrite = false;
    }

    private void Write(WriteBatch batch)
    {
        Delete(batch);
        foreach (var change in batch.Checkpoints)
        {
            var entry = _entries.GetValueOrDefault(change.State.Incarnation) ?? new CheckpointRows(++_lastNumber);
            entry.Write(_transaction, change, batch.Metadata.WrittenInView);
            _transaction.OnCommit(() => _entries[change.State.Incarnation] = entry);
        }

        var header = _transaction.Row;
        header.Clear();
        var firstRedoFile = Math.Max(_firstRedoFile, batch.FirstRedoFile);
        var written = new StoreHeader(batch.Metadata, batch.Cluster, Commits + 1, _transaction.Sum, StoreFormat.Version);
        StoreFormat.Write(header, written with { FirstRedoFile = firstRedoFile });
        StoreFormat.Seal(StoreFormat.HeaderKey, header);
        rows.Put(StoreFormat.HeaderKey, header.Written.Span);
    }

    /// <summary>It may leave rows to <see cref="Reclaim"/>.</summary>
    private void Delete(WriteBatch batch)
    {
        var parts = 0;
        foreach (var id in batch.Deleted.Where(_entries.ContainsKey))
        {
            var entry = _entries[id];
            var keys = entry.Keys.Order().ToList();
            parts += keys.Count;
            var isDeferred = keys.Count > 1 && parts > PartsPerStep;
            var first = StoreFormat.KeyOf(entry.Number);
            _transaction.Delete(first, isDeferred ? first : StoreFormat.KeyOf(entry.Number + 1) - 1, entry.Checksums);
            if (isDeferred)
                _transaction.OnCommit(() => _garbage.AddRange(keys));
            _transaction.OnCommit(() => _entries.Remove(id));
        }
    }
}

using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Mirror;

/// <summary>
/// The rules of a mirror. It applies what the Replicator has merged, and commits only complete rounds to its store, which is therefore
/// whole during any catch-up. It has no clock and no network. One thread at a time may call it, and any may read its properties.
/// <code>
///   Join --> Acknowledge --> OnMerged, until the step is whole --> at the end of a round: Save
///                 ^-------------------------'----------------------------------------------'
/// </code>
/// </summary>
internal sealed class MirrorMachine : IDisposable
{
    private readonly ContentStore _store;
    private readonly StoreMetadata _metadata;
    private readonly IMirrorFiles _files;
    private readonly MirrorTables _tables;
    private readonly long[] _steps = new long[PartKey.Buckets];

    /// <summary>The parts that the store wants whole with their checkpoint's next change.</summary>
    private readonly Dictionary<IncarnationId, IReadOnlyList<int>> _rewrites = [];

    /// <summary>
    /// The checkpoints that need no export: the hosts have deleted them, or a save that failed afterwards has exported them already.
    /// </summary>
    private readonly HashSet<IncarnationId> _settled = [];
    private long _acknowledged;
    private int _arrived;
    private long _askedAt;

    /// <param name="contents">What the store had; the machine takes its tables over.</param>
    public MirrorMachine(ContentStore store, StoreContents contents, IMirrorFiles files, ContentMemory memory)
    {
        _store = store;
        _metadata = contents.Metadata;
        _files = files;
        _tables = new(memory);
        Cluster = contents.Cluster;
        Round = Cluster == Guid.Empty ? null : files.ReadRound();
        foreach (var stored in contents.Checkpoints)
        {
            var parts = stored.Table.Snapshot().Parts;
            Saved.Apply([new(stored.State, stored.Table.Sequence, parts.Count, parts)], []);
            _tables.Load(stored);
        }
    }

    /// <summary>Empty until a round is saved.</summary>
    public Guid Cluster { get; private set; }

    /// <summary>Null until a round is saved, or if its record is lost.</summary>
    public SavedRound? Round { get; private set; }

    public SavedContent Saved { get; } = new();

    /// <summary>The head of the newest step that this join has received.</summary>
    public StepHead? Head { get; private set; }

    public bool HasSavedInJoin { get; private set; }

    public int WrongDigests { get; private set; }

    /// <returns>The value of each bucket for a new map. The steps of an earlier join mean nothing, so all have step 0.</returns>
    public List<MapEntry> Join()
    {
        Array.Clear(_steps);
        Head = null;
        HasSavedInJoin = false;
        _tables.ForgetChanges();
        return [.. _tables.Buckets.Select((content, bucket) => new MapEntry(bucket, new(0, content)))];
    }

    /// <summary>Call it when the join begins, and after each whole step. The sender takes a round's snapshots only afterwards.</summary>
    public StepAck Acknowledge(long now)
    {
        if (Head is null or { EndsRound: true })
            _askedAt = now;
        _acknowledged = Head?.Step ?? 0;
        _arrived = 0;
        return new(_acknowledged);
    }

    /// <returns>Whether the step is now whole.</returns>
    /// <exception cref="CheckpointException">The join has to end.</exception>
    public bool OnMerged(MapEntry entry)
    {
        if (entry.Value.Step <= _acknowledged)
            return false;
        if (entry.Key == StepHead.Key)
            Head = StepHead.Of(entry.Value);
        else if (entry.Value.Step > _steps[entry.Key])
            Apply(entry.Key, entry.Value);
        return Head?.Step > _acknowledged && Head.Buckets == _arrived;
    }

    /// <summary>The checkpoints that the next save would export because they are gone. The hosts may know that they were deleted.</summary>
    public List<IncarnationId> FindGone() => HasSavedInJoin || Head is not { EndsRound: true }
        ? []
        : [.. _tables.Unsaved.Except(_settled).Where(id => Saved.Peek(id) is not null && _tables.Describe(id) is null)];

    /// <summary>A host has recorded the deletion of these.</summary>
    public void OnDeleted(IEnumerable<IncarnationId> deleted) => _settled.UnionWith(deleted);

    /// <summary>Call it after each whole step. It saves if a round is complete.</summary>
    /// <exception cref="IOException">The disk has failed. The join can go on, and the next round tries again.</exception>
    /// <exception cref="CheckpointException">The join has to end.</exception>
    public void Save()
    {
        if (Head is not { EndsRound: true } head)
            return;
        if (_files.Promotion != Promotion.None)
            throw new CheckpointException(AisStatus.BadOperation, "this mirror is promoted");
        if (Cluster != Guid.Empty && head.Cluster != Cluster)
            throw new CheckpointException(AisStatus.Exist, "the sender is of another cluster");
        if (head.Sum != _tables.Sum)
            throw WrongDigest("the round");

        try
        {
            ExportLost();
            Commit(head.Cluster);
        }
        finally
        {
            _tables.ForgetChanges();
        }

        // Checkpoints are restored only between joins, because no host outlives a restore.
        var restores = HasSavedInJoin ? Round!.Restores : Saved.States.Select(state => state.RestoredAt).ToHashSet();
        var round = new SavedRound(head.RoundTime, _askedAt, restores);
        Cluster = head.Cluster;

        // An idle round commits nothing, so only this write shows that the disk still has the copy. Without it, the lag has to grow.
        _files.Record(round);
        Round = round;
        HasSavedInJoin = true;
        _store.Reclaim();
    }

    /// <exception cref="CheckpointException">It has nothing to promote, or has been promoted.</exception>
    public void Promote(Promotion stage)
    {
        if (Cluster == Guid.Empty)
            throw new CheckpointException(AisStatus.BadOperation, "this mirror has never saved a round");
        if (_files.Promotion == Promotion.Done)
            throw new CheckpointException(AisStatus.BadOperation, "this mirror has been promoted already");
        _files.Record(stage);
    }

    /// <exception cref="InvalidOperationException">An invariant does not hold.</exception>
    public void Verify()
    {
        _tables.Verify();
        Saved.Verify();
    }

    public void Dispose()
    {
        _tables.Dispose();
        Saved.Dispose();
    }

    private void Apply(int bucket, MirrorBucket value)
    {
        foreach (var delta in value.State.Deltas)
            _tables.Apply(bucket, delta);
        if (_tables.Buckets[bucket].Digest != value.Digest)
            throw WrongDigest($"bucket {bucket}"); // The next join names that digest, and so gets the whole bucket.
        value.OnApplied(_tables.Buckets[bucket]);
        _steps[bucket] = value.Step;
        _arrived++;
    }

    private CheckpointException WrongDigest(string what)
    {
        WrongDigests++;
        return new(AisStatus.Library, $"{what} has a wrong digest");
    }

    /// <summary>While the mirror was away, the cluster may have lost content of which this is the last copy.</summary>
    private void ExportLost()
    {
        if (HasSavedInJoin)
            return;
        var lost = _tables.Unsaved.Except(_settled).Select(Saved.Peek).OfType<SavedCheckpoint>().Where(IsLost).ToList();
        if (lost.Count > 0)
            _files.Export(lost);
        _settled.UnionWith(lost.Select(checkpoint => checkpoint.State.Incarnation));
    }

    private bool IsLost(SavedCheckpoint saved)
    {
        if (_tables.Peek(saved.State.Incarnation) is not { State.RestoredAt: var restoredAt } present)
            return true;
        var isRestoredSince = restoredAt != 0 && Round?.Restores.Contains(restoredAt) != true;
        return isRestoredSince && RestoredContent.MayLack(saved, present, Head!.RoundTime);
    }

    private void Commit(Guid cluster)
    {
        if (_store.NeedsRewrite)
            _tables.MarkAllWhole();
        var unsaved = _tables.Unsaved;
        if (unsaved.Count == 0 && cluster == Cluster)
            return;
        var changed = unsaved.Select(_tables.Describe).OfType<CheckpointDelta>().ToList();
        var deleted = unsaved.Except(changed.Select(delta => delta.State.Incarnation)).ToList();
        changed.ForEach(MarkWholeParts);
        var parts = _tables.TakeUnsaved();
        changed = changed.ConvertAll(delta => delta with { Parts = [.. parts[delta.State.Incarnation]] });
        try
        {
            var rewrites = _store.Commit(new(_metadata, cluster, changed, deleted) { IsRewrite = _store.NeedsRewrite });
            unsaved.ForEach(id => _rewrites.Remove(id));
            foreach (var (id, wanted) in rewrites)
                _rewrites[id] = wanted.Due;
        }
        catch
        {
            foreach (var part in parts.SelectMany(ofOne => ofOne))
                part.Dispose();
            throw;
        }

        _tables.OnSaved();
        _settled.Clear();
        Saved.Apply(changed, deleted);
    }

    /// <summary>A part that was split or merged holds other hashes than its change rows assume.</summary>
    private void MarkWholeParts(CheckpointDelta delta)
    {
        var id = delta.State.Incarnation;
        var before = Saved.Peek(id)?.Parts.Count ?? delta.PartCount;
        for (var number = Math.Min(before, delta.PartCount); number < Math.Max(before, delta.PartCount); number++)
            _tables.MarkWhole(new(id, number - (int)RecordHashTable.BitOf(number)));
        foreach (var number in _rewrites.GetValueOrDefault(id, []))
            _tables.MarkWhole(new(id, number));
    }
}

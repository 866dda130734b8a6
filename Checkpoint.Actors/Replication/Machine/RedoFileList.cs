using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Which updates the files of the <see cref="RedoLog"/> have, and so which files the store still needs.</summary>
internal sealed class RedoFileList
{
    /// <summary>A file of this size makes the store commit before its interval is over.</summary>
    private const long FileBytesMax = 64 << 20;

    private readonly Replicas _replicas;

    /// <summary>The last one takes the appends. The first entry stands for all files of earlier runs.</summary>
    private readonly List<RedoFile> _files = [];

    /// <summary>The file of each batch in flight.</summary>
    private readonly Queue<RedoFile> _appending = [];

    public RedoFileList(Replicas replicas, RedoReplay replay)
    {
        _replicas = replicas;
        if (replay.NextFile > replay.FirstFile)
            _files.Add(new(replay.FirstFile, new(replay.Replayed)));
        _files.Add(new(replay.NextFile, []));
    }

    /// <summary>The first file that the store's header names.</summary>
    public long First => _files[0].Number;

    public bool IsOpenFileFull => _files[^1].Bytes >= FileBytesMax;

    /// <summary>The first file that is needed once the store has committed all that the replicas have submitted.</summary>
    public long FirstNeeded =>
        _files.First(file => file == _files[^1] || _appending.Contains(file) || file.Last.Any(IsUnsaved)).Number;

    /// <summary>How many batches are in flight.</summary>
    public int Appending => _appending.Count;

    public void Verify()
    {
        for (var next = 1; next < _files.Count; next++)
            Invariant.Require(_files[next - 1].Number < _files[next].Number, "the files are in the order of their numbers");
        foreach (var file in _appending)
            Invariant.Require(_files.Contains(file), "no file is deleted during an append");
    }

    /// <summary>Whether a file that the store still names has that update.</summary>
    public bool Has(IncarnationId id, long sequence) => _files.Exists(file => file.Last.GetValueOrDefault(id, -1) >= sequence);

    public RedoBatch BeginAppend(IncarnationId id, LogEntry[] updates)
    {
        var file = _files[^1];
        _appending.Enqueue(file);
        file.Last[id] = updates[^1].Sequence;
        foreach (var update in updates)
            file.Bytes += update.Bytes;
        return new(file.Number, id, updates);
    }

    public void EndAppend() => _appending.Dequeue();

    /// <summary>Later updates go into a new file, so that the present one can be deleted.</summary>
    public void Rotate()
    {
        if (_files[^1].Bytes > 0)
            _files.Add(new(_files[^1].Number + 1, []));
    }

    /// <summary>The store will never get these updates.</summary>
    public void Forget(IncarnationId id)
    {
        foreach (var file in _files)
            file.Last.Remove(id);
    }

    public void OnCommitted(WriteBatch batch) => _files.RemoveAll(file => file.Number < batch.FirstRedoFile);

    private bool IsUnsaved(KeyValuePair<IncarnationId, long> last) => (_replicas.Peek(last.Key)?.Saving?.Submitted ?? -1) < last.Value;

    private sealed class RedoFile(long number, Dictionary<IncarnationId, long> last)
    {
        public long Number => number;

        /// <summary>The sequence of each checkpoint's last update in this file.</summary>
        public Dictionary<IncarnationId, long> Last => last;

        public long Bytes { get; set; }
    }
}

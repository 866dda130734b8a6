namespace Checkpoint.Redis;

/// <summary>
/// Gives back the memory of collections that this host's commands have shrunk. Each step is a command of its own in the
/// <see cref="CommitQueue"/>, so it takes turns with the clients, and its commit has the usual condition. One step is queued at a time.
/// </summary>
internal sealed class Compactions(WorkQueue queue)
{
    /// <summary>Further keys wait until they are written again.</summary>
    private const int KeysMax = 65_536;

    /// <summary>Nanoseconds for which a key is left alone after a step has failed, or has found no gap that fits.</summary>
    private const long RestTime = 10 * AisTime.NanosecondsPerSecond;

    /// <summary>The first key has the present step.</summary>
    private readonly Queue<SectionId> _turns = new();

    private readonly Dictionary<SectionId, CompactionCursor> _cursors = [];
    private readonly HashSet<SectionId> _resting = [];
    private long _restingUntil;

    /// <summary>The result of the step's last run, which may be on the thread pool.</summary>
    private (CompactionCursor? Next, bool IsSparse) _outcome;

    /// <summary>Null if there is nothing to compact.</summary>
    public Work? Step { get; private set; }

    /// <summary>The batch of a client has been committed.</summary>
    public void OnCommitted(Batch batch, long now)
    {
        if (now >= _restingUntil)
            _resting.Clear();
        foreach (var key in batch.Keys.SparseIds)
            if (_cursors.Count < KeysMax && !_cursors.ContainsKey(key) && !_resting.Contains(key))
                Enqueue(key, default);
        if (Step is null)
            BeginStep(batch.Works[0].Source.Clock, now);
    }

    /// <param name="mayRepeat">The step has failed for a reason that passes.</param>
    public void OnStepEnded(bool mayRepeat, long now)
    {
        var ended = Step!;
        var key = _turns.Dequeue();
        _cursors.Remove(key, out var cursor);
        var hasFailed = ended.Reply is Reply.Error;
        if (mayRepeat)
            Enqueue(key, cursor);
        else if (!hasFailed && _outcome.Next is { } next)
            Enqueue(key, next);
        else if (hasFailed || _outcome.IsSparse)
            Rest(key, now);
        Step = null;
        BeginStep(ended.Source.Clock, now);
    }

    /// <summary>The step gets the next turn. It must not be under way.</summary>
    public void Hurry()
    {
        queue.Pause([Step!]);
        queue.Resume([Step!]);
    }

    private void Enqueue(SectionId key, CompactionCursor cursor)
    {
        _turns.Enqueue(key);
        _cursors.Add(key, cursor);
    }

    private void Rest(SectionId key, long now)
    {
        if (_resting.Count == 0)
            _restingUntil = now + RestTime;
        _resting.Add(key);
    }

    private void BeginStep(TimeProvider clock, long now)
    {
        if (!_turns.TryPeek(out var key))
            return;
        var cursor = _cursors[key];
        var source = new CommandSource(clock, new(new(0)), static () => false);
        Step = new(keys => Run(keys, key.Bytes.ToArray(), cursor), source, now, finished: null) { NeedsPool = true };
        queue.Add(Step);
    }

    private Reply Run(Keyspace keys, byte[] name, CompactionCursor cursor)
    {
        var collection = keys.TryOpenPaged(name);
        var next = collection?.Compact(cursor);
        _outcome = (next, collection is { NeedsCompaction: true });
        keys.SaveElements(isBookkeeping: true);
        return Reply.Ok;
    }
}

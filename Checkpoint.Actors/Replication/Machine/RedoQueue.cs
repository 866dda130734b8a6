using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// D8: where no other host has a full replica, the kernel takes the place of one. An update is committed once it is in the
/// <see cref="RedoLog"/>, and the log reaches back to what the store has.
/// <code>
///   store (.. Base)  |  redo log (.. Written)  |  in flight (.. Queued)
/// </code>
/// A disk that fails or hangs must not stop the service. Commits then go on without the log, and <see cref="Failure"/> raises an alarm.
/// </summary>
internal sealed class RedoQueue(MachineContext context, RedoFileList files)
{
    private readonly Dictionary<Replica, Progress> _progress = [];
    private readonly HashSet<Replica> _waiting = [];

    /// <summary>For each batch in flight: how far it takes its replica, and when it was begun.</summary>
    private readonly Queue<(Progress Progress, long Sequence, long Since)> _inFlight = [];
    private long _awakeSince = long.MinValue;
    private long _retryAt;
    private bool _isStoreFailing;

    /// <summary>Why commits do not wait for the log, although the store reports no error; null if they do.</summary>
    public string? Failure { get; private set; }

    public void Verify()
    {
        Invariant.Require((Failure is null && !_isStoreFailing) || _progress.Count == 0, "no commit relies on a log that has failed");
        Invariant.Require(_inFlight.Count == files.Appending, "each batch in flight has its file");
        foreach (var replica in _waiting)
            Invariant.Require(_progress.ContainsKey(replica), "only a replica in the log waits for it");
        foreach (var (replica, progress) in _progress)
            Verify(replica, progress);
        files.Verify();
    }

    /// <summary>Appends the new updates of a replica that has no other full one.</summary>
    /// <returns>The last update that may be committed.</returns>
    public long Take(Replica replica)
    {
        if (!Covers(replica))
            return replica.Log.End;
        if (!_progress.TryGetValue(replica, out var progress) || progress.Queued < replica.Mark)
            _progress[replica] = progress = new(replica.Mark, context.Now);
        if (progress.Queued < replica.Log.End)
            Append(replica, progress);

        var saved = Math.Max(0, replica.Saving?.Committed ?? 0);
        var safe = saved >= progress.Base ? Math.Max(saved, progress.Written) : saved;
        if (safe >= replica.Log.End)
            return replica.Log.End;
        _waiting.Add(replica);
        if (WhyGiveUp(progress, saved) is not { } why)
            return safe;
        Fail(why);
        return replica.Log.End;
    }

    /// <summary>Whether the replica's updates wait for a commit of the store that has not begun.</summary>
    public bool LacksBase(Replica replica) =>
        _progress.TryGetValue(replica, out var progress) && progress.Base > Math.Max(0, replica.Saving?.Submitted ?? 0);

    public void OnTableLost(Replica replica)
    {
        _progress.Remove(replica);
        _waiting.Remove(replica);
    }

    /// <summary>The time in which the whole process was paused says nothing about the disk.</summary>
    public void OnStoodStill() => _awakeSince = context.Now;

    public void OnAppended(int batches, string? failure)
    {
        for (var batch = 0; batch < batches; batch++)
        {
            var (progress, sequence, _) = _inFlight.Dequeue();
            progress.Written = sequence;
            files.EndAppend();
        }

        if (failure is not null)
            Fail(failure);
        Settle();
    }

    /// <summary>A store that fails needs all the room on its disk, and may have lost what the log builds on.</summary>
    public void OnStored(bool isFailing)
    {
        _isStoreFailing = isFailing;
        if (isFailing)
            Reset();
        Settle();
        foreach (var (replica, progress) in _progress)
            if (replica.Saving?.Committed >= progress.Queued && !_waiting.Contains(replica))
                _progress.Remove(replica);
    }

    /// <param name="storeLag">Commits would stall again behind a store that lags.</param>
    public void Retry(long storeLag)
    {
        if (context.Now < _retryAt || _inFlight.Count > 0 || storeLag > context.Options.RedoPatience)
            return;
        Failure = null;
        context.Log(MachineOutput.LogLevel.Info, "Writes wait for the store's redo log again.");
    }

    private void Verify(Replica replica, Progress progress)
    {
        var reached = progress.Written;
        foreach (var batch in _inFlight)
        {
            if (batch.Progress != progress)
                continue;
            Invariant.Require(reached < batch.Sequence, "the batches in flight are in order, and not written yet");
            reached = batch.Sequence;
        }

        var saved = Math.Max(0, replica.Saving?.Committed ?? 0);
        var isPending = progress.Written < progress.Queued || saved < progress.Base;
        var isKept = progress.Queued <= Math.Max(saved, progress.Base) || files.Has(replica.Id, progress.Queued);
        Invariant.Require(replica is { IsFull: true, IsSetAside: false }, "only a full replica is in the log");
        Invariant.Require(progress.Base <= progress.Written && reached == progress.Queued, "each queued update is written, or in flight");
        Invariant.Require(progress.Queued <= replica.Log.End, "the log has only updates that the replica has");
        Invariant.Require(isPending || !_waiting.Contains(replica), "a commit waits only for an append or for the store");
        Invariant.Require(isKept, "a file of the log stays until the store has its updates");
    }

    private bool Covers(Replica replica) =>
        replica is { State.Level: SaveLevel.Background, IsSynchronous: true, IsSetAside: false } && Failure is null && !_isStoreFailing;

    private void Append(Replica replica, Progress progress)
    {
        var updates = replica.Log.Slice(progress.Queued + 1, long.MaxValue);
        UpdateBuffers.Keep(updates);
        progress.Queued = replica.Log.End;
        _inFlight.Enqueue((progress, progress.Queued, context.Now));
        context.Out(new MachineOutput.AppendRedo(files.BeginAppend(replica.Id, updates)));
    }

    /// <summary>The store's commit may have to write a whole checkpoint, so it gets more time than an append.</summary>
    private string? WhyGiveUp(Progress progress, long saved)
    {
        var isAppendLate = _inFlight.TryPeek(out var oldest)
            && context.Now - Math.Max(oldest.Since, _awakeSince) > context.Options.RedoPatience;
        var isBaseLate = saved < progress.Base && context.Now - Math.Max(progress.Since, _awakeSince) > context.Options.SaveLagMax;
        return isAppendLate || isBaseLate ? "the disk is too slow, or hangs" : null;
    }

    private void Fail(string why)
    {
        if (Failure is null)
            context.Log(MachineOutput.LogLevel.Warning, $"The store's redo log cannot be written: {why}. The host serves from memory.");
        Failure = why;
        _retryAt = context.Now + context.Options.RedoPatience;
        Reset();
    }

    /// <summary>The log has a gap from here on, and its file may end in a torn record. The primaries go on at their next tick.</summary>
    private void Reset()
    {
        _progress.Clear();
        _waiting.Clear();
        files.Rotate();
    }

    private void Settle()
    {
        foreach (var replica in _waiting.ToArray())
        {
            // A replica that still waits after this adds itself again.
            _waiting.Remove(replica);
            replica.Orderer?.Settle();
        }
    }

    /// <param name="first">The update after which the log begins.</param>
    private sealed class Progress(long first, long since)
    {
        /// <summary>The store must have this update, or the log is of no use. It is 0 if the log has the checkpoint's creation.</summary>
        public long Base { get; } = first;

        public long Since { get; } = since;

        public long Written { get; set; } = first;

        public long Queued { get; set; } = first;
    }
}

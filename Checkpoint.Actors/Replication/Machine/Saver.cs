using Checkpoint.Actors.Map;
using Checkpoint.Actors.Store;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Writes this host's full replicas to its store. A write batch captures the changed parts of each replica between two updates, and is
/// committed atomically. Only one batch is in flight at a time, so a slow disk builds no queue.
/// <code>
///   dirty --interval over, or a caller waits--> in a batch --committed--> waiting hosts are notified
///     ^--------------------------------------------'--failed: retried after the interval
/// </code>
/// </summary>
internal sealed partial class Saver(
    MachineContext context, ViewKeeper keeper, Replicas replicas, ViewStart recovery, LoadedStore loaded, Barriers barriers,
    RedoReplay replay) : IReplicaSaver
{
    /// <summary>Replicas with changes that are in no batch yet, and when the oldest of those changes was applied.</summary>
    private readonly Dictionary<Replica, long> _dirty = [];

    /// <summary>Changes that were captured between two large updates, for the next batch.</summary>
    private readonly Dictionary<Replica, Capture> _staged = [];
    private readonly HashSet<IncarnationId> _deleted = [.. replay.Deleted];
    private readonly RedoFileList _redoFiles = new(replicas, replay);

    /// <summary>The replicas that have change rows in the store, with the parts that need the oldest of them.</summary>
    private readonly Dictionary<Replica, IReadOnlyList<int>> _oldestParts = [];

    /// <summary>For each replica, the hosts that wait for it to be on disk, and up to which sequence.</summary>
    private readonly Dictionary<Replica, Dictionary<HostId, long>> _waiting = [];
    private readonly List<(ReplicaAgentProtocol.SaveAll Command, object Caller)> _stops = [];
    private (WriteBatch Batch, List<Capture> Captures, long Since)? _inFlight;
    private long _nextAt = long.MinValue;
    private bool _triedDeletions;
    private bool _needsRewrite;

    /// <summary>A deleted checkpoint is on disk, so the next batch begins at once. One that was never saved is not worth a commit.</summary>
    private bool _hasStoredDeletion;

    /// <summary>The next batch is committed even if it is empty, to learn whether the store is intact and how large it is.</summary>
    private bool _mustCommit;

    /// <summary>The number of the last view that this host started.</summary>
    private long _view;

    /// <summary>Why the last batch failed; null if it succeeded.</summary>
    public string? Failure { get; private set; }

    public RedoQueue Redo => field ??= new(context, _redoFiles);

    /// <summary>As of the last commit.</summary>
    public (int Checkpoints, long Bytes) Size { get; private set; } = (loaded.Ids.Count(), 0);

    /// <summary>The age of the oldest change that is not on disk.</summary>
    public long Lag =>
        context.Now - _dirty.Values.Concat(_staged.Values.Select(capture => capture.Since)).Append(_inFlight?.Since ?? context.Now).Min();

    public void OnChanged(Replica replica)
    {
        if (replica is not { IsFull: true, IsSetAside: false })
            return;
        var saving = replica.Saving ??= new();
        _dirty.TryAdd(replica, context.Now);
        if (saving.WasSkipped && !_staged.ContainsKey(replica) && replica.Mark == replica.Table!.Sequence
            && TryCapture(replica) is { } capture)
            _staged.Add(replica, capture);
    }

    public long SurvivesKillUpTo(Replica replica)
    {
        var sequence = Redo.Take(replica);
        if (Redo.LacksBase(replica))
            Flush();
        return sequence;
    }

    public void OnTableLost(Replica replica)
    {
        Redo.OnTableLost(replica);
        if (replica.IsSetAside)
            _redoFiles.Forget(replica.Id);
        _dirty.Remove(replica);
        _waiting.Remove(replica);
        _oldestParts.Remove(replica);
        if (_staged.Remove(replica, out var staged))
            Dispose(staged);
        if (replica.Saving is { } saving && (saving.Submitted >= 0 || replica.IsFull))
            loaded.MarkUnloaded(replica.Id);
        replica.Saving = new()
        {
            DeferredUpTo = replica.Saving?.DeferredUpTo ?? 0,
            HasStoredEarlierTable = replica.Saving is { Submitted: >= 0 } or { HasStoredEarlierTable: true },
        };
        barriers.End(replica);
    }

    public void OnDeleted(Replica replica)
    {
        _hasStoredDeletion |= replica.Saving is { HasStoredEarlierTable: true };
        Delete(replica.Id);
    }

    public void OnAdopted() => _waiting.Clear();

    /// <summary>
    /// D2: a stored checkpoint is deleted if its deletion is known, or if the view knows all checkpoints and this is not one of them.
    /// </summary>
    public void OnStarted()
    {
        _view = keeper.Number;
        foreach (var id in loaded.Ids.ToArray())
            if (replicas.Peek(id) is null && (!recovery.IsRecovering || replicas.Dropped.Contains(id)))
                Delete(id);
        _nextAt = long.MinValue;
    }

    /// <summary>
    /// That host waits until this store has the replica up to a committed update. A store that is still catching up answers at once that
    /// the write is deferred. It must not do that while a batch in flight marks it as complete, because a restore relies on that mark.
    /// </summary>
    public void OnAsked(HostId from, Replica replica, long sequence)
    {
        var saving = replica.Saving ??= new();
        if (replica is not { IsFull: true, IsSetAside: false }
            || (saving.AwaitsFirstWrite && _inFlight?.Batch.Metadata.CompleteInView != keeper.Number))
        {
            saving.DeferredUpTo = Math.Max(saving.DeferredUpTo, sequence);
            Notify(from, replica, sequence, isDeferred: true);
            return;
        }

        if (saving.Committed >= sequence)
        {
            Notify(from, replica, saving.Committed, isDeferred: false);
            return;
        }

        if (replica.IsJournal && Failure is not null)
        {
            saving.DeferredUpTo = Math.Max(saving.DeferredUpTo, sequence);
            Notify(from, replica, sequence, isDeferred: true); // Do not block the journal: an unlink may be what frees disk space.
            return;
        }

        if (!_waiting.TryGetValue(replica, out var hosts))
            _waiting.Add(replica, hosts = []);
        hosts[from] = Math.Max(sequence, hosts.GetValueOrDefault(from));
    }

    /// <summary>The next batch does not wait for the interval.</summary>
    public void Flush() => _nextAt = long.MinValue;

    /// <summary>The next commit finds the damage, and the store is then written again from memory.</summary>
    public Handled OnStoreChanged()
    {
        _mustCommit = true;
        Flush();
        return Handled.Yes;
    }

    /// <summary>For a host on probation: commits the unchanged header, unless a commit is in flight.</summary>
    /// <returns>False if the last commit has failed, or the one in flight hangs.</returns>
    public bool TestWrite()
    {
        if (_needsRewrite)
            return true; // Only a host that has joined can replace a damaged store.
        if (_inFlight is null)
        {
            _mustCommit = true;
            Submit([], loaded.Metadata!, isTest: true);
        }

        return Failure is null && Lag <= context.Options.Health.AgeMax;
    }

    /// <summary>Flushes everything before the host stops. No further updates are applied.</summary>
    public void SaveAll(ReplicaAgentProtocol.SaveAll command, object caller)
    {
        _stops.Add((command, caller));
        _mustCommit = _view > 0;
        _nextAt = long.MinValue;
    }

    /// <summary>Called at the end of every step, so that a batch has all updates of the step.</summary>
    public void Proceed()
    {
        if (_inFlight is not null)
            return;
        if (context.Now >= _nextAt || ((_stops.Count > 0 || _redoFiles.IsOpenFileFull) && Failure is null))
            SubmitAll();
        else if (Failure is null && (_waiting.Count > 0 || _hasStoredDeletion))
            Submit(CaptureEach([.. _waiting.Keys]), loaded.Metadata!);
        if (_stops.Count > 0 && _inFlight is null && _dirty.Count == 0 && !_needsRewrite)
            AnswerStops(AisStatus.Ok);
    }

    public Handled OnResult(SectionMapProtocol.SaveResult outcome)
    {
        TakeResult(outcome);
        Redo.OnStored(isFailing: Failure is not null);
        if (Redo.Failure is not null)
            Redo.Retry(Lag);
        return Handled.Yes;
    }

    /// <summary>Drops the changes that wait for the next batch.</summary>
    public void Release()
    {
        foreach (var staged in _staged.Values)
            Dispose(staged);
        _staged.Clear();
    }

    private static void Dispose(Capture capture)
    {
        foreach (var part in capture.Delta.Parts)
            part.Dispose();
    }

    private void TakeResult(SectionMapProtocol.SaveResult outcome)
    {
        var (batch, captures, _) = _inFlight!.Value;
        _inFlight = null;
        captures.RemoveAll(capture => capture.Replica.Saving != capture.Saving); // Its table has been lost since.
        _needsRewrite = outcome.NeedsRewrite || (_needsRewrite && outcome.Failure is not null);
        _mustCommit |= outcome.IsShrinking && _stops.Count == 0;
        if (outcome.Failure is { } failure)
        {
            OnFailed(batch, captures, failure);
            return;
        }

        (loaded.Metadata, Size) = (batch.Metadata, (outcome.Checkpoints, outcome.Bytes));
        _redoFiles.OnCommitted(batch);
        if (Failure is not null && (batch.Checkpoints.Count > 0 || _dirty.Count == 0))
        {
            Failure = null;
            context.Log(MachineOutput.LogLevel.Info, "The store is writable again.");
        }

        foreach (var capture in captures)
        {
            PlanRewrites(capture, outcome.Rewrites.GetValueOrDefault(capture.Replica.Id));
            (capture.Saving.Committed, capture.Saving.AwaitsFirstWrite) = (capture.Delta.Sequence, false);
            NotifyWaiting(capture.Replica, capture.Delta.Sequence);
        }
    }

    private void Delete(IncarnationId id)
    {
        _redoFiles.Forget(id);
        loaded.Remove(id);
        _deleted.Add(id);
    }

    private void SubmitAll()
    {
        _nextAt = context.Now + context.Options.SaveInterval;
        if (keeper.Current is null)
            return;

        _redoFiles.Rotate();
        _mustCommit |= Redo.Failure is not null && _stops.Count == 0; // A commit shows when the disk works again.
        if (_needsRewrite)
        {
            SubmitRewrite();
            return;
        }

        // On a full disk the deletions alone may fit, and make room.
        _triedDeletions = Failure is not null && _deleted.Count > 0 && !_triedDeletions;
        if (_triedDeletions)
        {
            Submit([], loaded.Metadata!);
            return;
        }

        RewriteIdleParts();
        var captures = CaptureEach([.. _dirty.Keys.Union(_staged.Keys)]);
        Submit(captures, MetadataAfter());
    }

    /// <summary>The parts that are due go with the replica's next change, so they cause no commit of their own.</summary>
    private void PlanRewrites(Capture committed, PartRewrites? rewrites)
    {
        if (committed.Delta.Sequence != committed.Saving.Committed)
            committed.Saving.ChangedAt = context.Now;
        _oldestParts.Remove(committed.Replica);
        if (rewrites is null)
            return;
        _oldestParts[committed.Replica] = rewrites.Oldest;
        committed.Replica.Table!.Records.MarkWhole(rewrites.Due);
    }

    /// <summary>A few in each batch. They must neither delay a stop nor keep a full disk from recovering.</summary>
    private void RewriteIdleParts()
    {
        var left = _stops.Count == 0 && Failure is null ? PartRewrites.OldestMax : 0;
        foreach (var (replica, parts) in _oldestParts)
        {
            if (left <= 0)
                return;
            if (context.Now - replica.Saving!.ChangedAt < context.Options.StoreIdle)
                continue;
            replica.Table!.Records.MarkWhole(parts);
            OnChanged(replica);
            left -= parts.Count;
        }
    }

    /// <summary>The new store keeps the id of the damaged one, so it must have everything from its first commit on.</summary>
    private void SubmitRewrite()
    {
        Replica[] saved = [.. replicas.All.Where(replica => replica is { IsSaved: true, IsSetAside: false })];
        if (!recovery.IsWhole || saved.Any(replica => replica.IsPublishing || replica.Table!.Sequence < loaded.SequenceOf(replica.Id)))
        {
            AnswerStops(AisStatus.NoResources);
            return;
        }

        Release();
        foreach (var replica in saved)
        {
            replica.Saving = new() { DeferredUpTo = replica.Saving?.DeferredUpTo ?? 0 };
            _dirty.TryAdd(replica, context.Now);
        }

        Submit(CaptureEach(saved), loaded.Metadata! with { CompleteInView = 0 });
    }

    /// <summary>The header for a batch that has captured every replica that it could.</summary>
    private StoreMetadata MetadataAfter()
    {
        var metadata = loaded.Metadata!;
        if (!recovery.IsStarted || metadata.CompleteInView == _view)
            return metadata;
        var isComplete = recovery.IsWhole && !_dirty.Keys.Any(IsBehind) && !replicas.Active.Any(IsBehind);
        return isComplete ? metadata with { CompleteInView = _view, ReplacesDamaged = false } : metadata;

        static bool IsBehind(Replica replica) => replica.IsSaved
            && (replica.Saving is not { } saving || saving.Submitted < Math.Max(replica.StartEnd, saving.DeferredUpTo));
    }

    private void Submit(List<Capture> captures, StoreMetadata metadata, bool isTest = false)
    {
        if (metadata.WrittenInView < _view)
            metadata = metadata with { WrittenInView = _view };
        var firstRedoFile = _redoFiles.FirstNeeded;
        _mustCommit |= firstRedoFile > _redoFiles.First;
        if (captures.Count == 0 && _deleted.Count == 0 && metadata == loaded.Metadata && Failure is null && !_mustCommit)
            return;
        var view = keeper.Current ?? keeper.Latest!;
        var batch = new WriteBatch(metadata, view.Cluster, [.. captures.Select(capture => capture.Delta)], [.. _deleted])
        {
            IsRewrite = _needsRewrite,
            IsTest = isTest,
            FirstRedoFile = firstRedoFile,
        };
        _mustCommit = false;
        _hasStoredDeletion = false;
        _deleted.Clear();
        _inFlight = (batch, captures, captures.Count == 0 ? context.Now : captures.Min(capture => capture.Since));
        context.Out(new MachineOutput.Map(new SectionMapProtocol.Save(batch)));
    }

    private List<Capture> CaptureEach(Replica[] candidates)
    {
        List<Capture> all = [];
        foreach (var replica in candidates)
        {
            if (!_staged.Remove(replica, out var capture) && _dirty.ContainsKey(replica))
            {
                replica.Saving!.WasSkipped = replica.IsPublishing;
                if (!replica.Saving.WasSkipped)
                    capture = TryCapture(replica);
            }

            if (capture is null)
                continue;
            capture.Saving.Submitted = capture.Delta.Sequence;
            all.Add(capture);
        }

        return all;
    }

    /// <returns>
    /// Null while the stored checkpoint is newer: the replica may not have caught up with what this host had before its restart.
    /// </returns>
    private Capture? TryCapture(Replica replica)
    {
        var (table, saving) = (replica.Table!, replica.Saving!);
        if (table.Sequence < loaded.SequenceOf(replica.Id))
            return null;
        loaded.Remove(replica.Id);
        if (saving.NeedsRescan)
            table.Records.MarkChangedAfter(saving.Committed);
        (saving.NeedsRescan, saving.WasSkipped) = (false, false);
        _dirty.Remove(replica, out var since);
        var parts = table.Records.TakeChanges(isForStore: true);
        return new(replica, saving, new(replica.State, table.Sequence, table.Records.Parts.Count, parts), since);
    }

    private void OnFailed(WriteBatch batch, List<Capture> captures, string failure)
    {
        if (failure != Failure)
            context.Log(MachineOutput.LogLevel.Warning, $"The store cannot be written: {failure}. The host serves from memory, and retries.");
        (Failure, _nextAt) = (failure, context.Now + context.Options.SaveInterval);
        _deleted.UnionWith(batch.Deleted);
        foreach (var capture in captures)
        {
            (capture.Saving.Submitted, capture.Saving.NeedsRescan) = (capture.Saving.Committed, true);
            _dirty[capture.Replica] = capture.Since;
            if (_staged.Remove(capture.Replica, out var staged))
                Dispose(staged); // It is a delta on top of the failed batch.
        }

        if (_needsRewrite && !batch.IsRewrite)
            Flush();
        else if (_needsRewrite || _dirty.Count > 0)
            AnswerStops(AisStatus.NoResources);
    }

    private void NotifyWaiting(Replica replica, long sequence)
    {
        if (!_waiting.Remove(replica, out var hosts))
            return;
        if (hosts.Where(host => host.Value > sequence).ToDictionary() is { Count: > 0 } waiting)
            _waiting.Add(replica, waiting);
        foreach (var host in hosts.Keys)
            Notify(host, replica, sequence, isDeferred: false);
    }

    private void Notify(HostId host, Replica replica, long sequence, bool isDeferred)
    {
        if (host == context.Self)
            barriers.OnSaved(host, replica, sequence, isDeferred);
        else
            context.Send(host, new HostMessage.Saved(keeper.Number, replica.Id, sequence, isDeferred));
    }

    private void AnswerStops(AisStatus status)
    {
        foreach (var (command, caller) in _stops)
            context.Reply(caller, new ReplicaAgentProtocol.Done(command.Number, status, Failure));
        _stops.Clear();
    }

    /// <param name="Since">When its oldest change was applied.</param>
    private sealed record Capture(Replica Replica, SaveProgress Saving, CheckpointDelta Delta, long Since);
}

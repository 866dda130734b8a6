using Checkpoint.Actors.Map;
using Checkpoint.Actors.Saving;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Keeps this host's store up with its full replicas. A cut takes the changed parts of replicas, each between two updates, and is committed as a whole.
/// One is under way at a time, so a slow disk builds no queue.
/// <code>
///   dirty --interval over, or a caller waits--> in the cut --committed--> whoever asked is told
///     ^--------------------------------------------'--failed: made again after the interval
/// </code>
/// </summary>
internal sealed class Saver(MachineContext context, ViewKeeper keeper, Replicas replicas, ViewStart recovery, StoreOffers offers, Barriers barriers) : IReplicaSaver
{
    /// <summary>Replicas with changes that no cut has, and when the oldest of those was applied.</summary>
    private readonly Dictionary<Replica, long> _dirty = [];

    /// <summary>Changes that were taken between two large updates, for the next cut.</summary>
    private readonly Dictionary<Replica, Taken> _staged = [];
    private readonly HashSet<IncarnationId> _deleted = [];

    /// <summary>Hosts whose callers wait, and for which sequence.</summary>
    private readonly Dictionary<Replica, Dictionary<HostId, long>> _askers = [];
    private readonly List<(ReplicaAgentProtocol.SaveAll Command, object Caller)> _stops = [];
    private (StoreCut Cut, List<Taken> Taken, long Since)? _open;
    private long _nextAt = long.MinValue;
    private bool _triedDeletions;

    /// <summary>The last view that was started here.</summary>
    private long _view;

    /// <summary>Why the last cut failed; null if it did not.</summary>
    public string? Failure { get; private set; }

    /// <summary>As of the last commit.</summary>
    public (int Copies, long Bytes) Size { get; private set; } = (offers.Ids.Count(), 0);

    /// <summary>The age of the oldest change that is not on disk.</summary>
    public long Lag => context.Now - _dirty.Values.Concat(_staged.Values.Select(taken => taken.Since)).Append(_open?.Since ?? context.Now).Min();

    public void OnChanged(Replica replica)
    {
        if (replica is not { IsFull: true, IsSetAside: false })
            return;
        var saving = replica.Saving ??= new();
        _dirty.TryAdd(replica, context.Now);
        if (saving.WasSkipped && !_staged.ContainsKey(replica) && replica.Mark == replica.Table!.Sequence && Take(replica) is { } taken)
            _staged.Add(replica, taken);
    }

    public void OnTableLost(Replica replica)
    {
        _dirty.Remove(replica);
        _askers.Remove(replica);
        if (_staged.Remove(replica, out var staged))
            Dispose(staged);
        if (replica.Saving is { } saving && (saving.Sent >= 0 || replica.IsFull))
            offers.Strand(replica.Id);
        replica.Saving = new() { Owed = replica.Saving?.Owed ?? 0 };
        barriers.End(replica);
    }

    public void OnDeleted(Replica replica) => Delete(replica.Id);

    public void OnAdopted() => _askers.Clear();

    /// <summary>D2: a copy goes when its deletion is known, or when the view knows all checkpoints and does not have this one.</summary>
    public void OnStarted()
    {
        _view = keeper.Number;
        foreach (var id in offers.Ids.ToArray())
            if (replicas.Peek(id) is null && (!recovery.IsRecovering || replicas.Dropped.Contains(id)))
                Delete(id);
        _nextAt = long.MinValue;
    }

    /// <summary>A caller on that host waits until this store has the replica up to a committed update. A store that says that it is complete is never excused.</summary>
    public void OnAsked(HostId from, Replica replica, long sequence)
    {
        var saving = replica.Saving ??= new();
        if (replica is not { IsFull: true, IsSetAside: false } || (saving.IsFirstCopy && _open?.Cut.Standing.CompleteIn != keeper.Number))
        {
            saving.Owed = Math.Max(saving.Owed, sequence);
            Tell(from, replica, sequence, isExcused: true);
            return;
        }

        if (saving.Committed >= sequence)
        {
            Tell(from, replica, saving.Committed, isExcused: false);
            return;
        }

        if (replica.IsJournal && Failure is not null)
        {
            saving.Owed = Math.Max(saving.Owed, sequence);
            Tell(from, replica, sequence, isExcused: true); // An unlink may be what makes room.
            return;
        }

        if (!_askers.TryGetValue(replica, out var askers))
            _askers.Add(replica, askers = []);
        askers[from] = Math.Max(sequence, askers.GetValueOrDefault(from));
    }

    /// <summary>For a stop. Nothing is applied any more.</summary>
    public void SaveAll(ReplicaAgentProtocol.SaveAll command, object caller)
    {
        _stops.Add((command, caller));
        _nextAt = long.MinValue;
    }

    /// <summary>At the end of every step, so that a cut has all updates of the step.</summary>
    public void Proceed()
    {
        if (_open is not null)
            return;
        if (context.Now >= _nextAt || (_stops.Count > 0 && Failure is null))
            CutAll();
        else if (Failure is null && (_askers.Count > 0 || _deleted.Count > 0))
            Cut(TakeEach([.. _askers.Keys]), offers.Standing!);
        if (_stops.Count > 0 && _open is null && _dirty.Count == 0)
            AnswerStops(AisStatus.Ok);
    }

    public void OnEnded(SectionMapProtocol.CutEnded outcome)
    {
        var (cut, taken, _) = _open!.Value;
        _open = null;
        taken.RemoveAll(one => one.Replica.Saving != one.Saving); // Its table has been lost since.
        if (outcome.Failure is { } failure)
        {
            OnFailed(cut, taken, failure);
            return;
        }

        (offers.Standing, Size) = (cut.Standing, (outcome.Copies, outcome.Bytes));
        if (Failure is not null && (cut.Copies.Count > 0 || _dirty.Count == 0))
        {
            Failure = null;
            context.Log(MachineOutput.LogLevel.Info, "The store is written again.");
        }

        foreach (var one in taken)
        {
            (one.Saving.Committed, one.Saving.IsFirstCopy) = (one.Change.Sequence, false);
            TellAskers(one.Replica, one.Change.Sequence);
        }
    }

    /// <summary>The host has stopped.</summary>
    public void Release()
    {
        foreach (var staged in _staged.Values)
            Dispose(staged);
        _staged.Clear();
    }

    private static void Dispose(Taken taken)
    {
        foreach (var part in taken.Change.Parts)
            part.Dispose();
    }

    private void Delete(IncarnationId id)
    {
        offers.Remove(id);
        _deleted.Add(id);
    }

    private void CutAll()
    {
        _nextAt = context.Now + context.Options.SaveInterval;
        if (keeper.Current is null)
            return;

        // On a full disk the deletions alone may fit, and make room.
        _triedDeletions = Failure is not null && _deleted.Count > 0 && !_triedDeletions;
        if (_triedDeletions)
        {
            Cut([], offers.Standing!);
            return;
        }

        var taken = TakeEach([.. _dirty.Keys.Union(_staged.Keys)]);
        Cut(taken, StandingAfter());
    }

    /// <summary>Of a cut that has taken all that it could.</summary>
    private StoreStanding StandingAfter()
    {
        var standing = offers.Standing!;
        if (!recovery.IsStarted || standing.CompleteIn == _view)
            return standing;
        var isComplete = recovery.IsWhole && !_dirty.Keys.Any(Lacks) && !replicas.Active.Any(Lacks);
        return isComplete ? standing with { CompleteIn = _view, IsSuccessor = false } : standing;

        static bool Lacks(Replica replica) => replica.IsSaved && (replica.Saving is not { } saving || saving.Sent < Math.Max(replica.StartEnd, saving.Owed));
    }

    private void Cut(List<Taken> taken, StoreStanding standing)
    {
        if (standing.Written < _view)
            standing = standing with { Written = _view };
        if (taken.Count == 0 && _deleted.Count == 0 && standing == offers.Standing && Failure is null)
            return;
        var cut = new StoreCut(standing, keeper.Current!.Cluster, [.. taken.Select(one => one.Change)], [.. _deleted]);
        _deleted.Clear();
        _open = (cut, taken, taken.Count == 0 ? context.Now : taken.Min(one => one.Since));
        context.Out(new MachineOutput.Map(new SectionMapProtocol.Cut(cut)));
    }

    private List<Taken> TakeEach(Replica[] candidates)
    {
        List<Taken> all = [];
        foreach (var replica in candidates)
        {
            if (!_staged.Remove(replica, out var taken) && _dirty.ContainsKey(replica) && !(replica.Saving!.WasSkipped = replica.IsPublishing))
                taken = Take(replica);
            if (taken is null)
                continue;
            taken.Saving.Sent = taken.Change.Sequence;
            all.Add(taken);
        }

        return all;
    }

    /// <returns>Null while the copy on disk is newer: this replica may not have applied yet what this host had before its restart.</returns>
    private Taken? Take(Replica replica)
    {
        var (table, saving) = (replica.Table!, replica.Saving!);
        if (table.Sequence < offers.SequenceOf(replica.Id))
            return null;
        offers.Remove(replica.Id);
        if (saving.NeedsAll)
            table.Store.TakeAgainAfter(saving.Committed);
        (saving.NeedsAll, saving.WasSkipped) = (false, false);
        _dirty.Remove(replica, out var since);
        return new(replica, saving, new(replica.State, table.Sequence, table.Store.Parts.Count, table.Store.TakeChanges()), since);
    }

    private void OnFailed(StoreCut cut, List<Taken> taken, string failure)
    {
        if (failure != Failure)
            context.Log(MachineOutput.LogLevel.Warning, $"The store cannot be written: {failure}. The host serves from memory, and retries.");
        (Failure, _nextAt) = (failure, context.Now + context.Options.SaveInterval);
        _deleted.UnionWith(cut.Deleted);
        foreach (var one in taken)
        {
            (one.Saving.Sent, one.Saving.NeedsAll) = (one.Saving.Committed, true);
            _dirty[one.Replica] = one.Since;
            if (_staged.Remove(one.Replica, out var staged))
                Dispose(staged); // It builds on the cut that has failed.
        }

        AnswerStops(AisStatus.NoResources);
    }

    private void TellAskers(Replica replica, long sequence)
    {
        if (!_askers.Remove(replica, out var askers))
            return;
        if (askers.Where(asker => asker.Value > sequence).ToDictionary() is { Count: > 0 } waiting)
            _askers.Add(replica, waiting);
        foreach (var host in askers.Keys)
            Tell(host, replica, sequence, isExcused: false);
    }

    private void Tell(HostId host, Replica replica, long sequence, bool isExcused)
    {
        if (host == context.Self)
            barriers.OnSaved(host, replica, sequence, isExcused);
        else
            context.Send(host, new HostMessage.Saved(keeper.Number, replica.Id, sequence, isExcused));
    }

    private void AnswerStops(AisStatus status)
    {
        foreach (var (command, caller) in _stops)
            context.Reply(caller, new ReplicaAgentProtocol.Done(command.Number, status, Failure));
        _stops.Clear();
    }

    /// <param name="Since">When its oldest change was applied.</param>
    private sealed record Taken(Replica Replica, SaveProgress Saving, CopyChange Change, long Since);
}

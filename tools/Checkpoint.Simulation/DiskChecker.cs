using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Simulation;

/// <summary>Checks what stores contain and what views restore: D1, D2, D6, D7, D8, J1 and J2 of docs/PROPERTIES.md.</summary>
internal sealed class DiskChecker(SimWorld world)
{
    private readonly Dictionary<(int Slot, IncarnationId Id), long> _loaded = [];

    public Dictionary<IncarnationId, DiskCheckpoint> Checkpoints { get; } = [];

    /// <summary>How often a view has restored a checkpoint from a store.</summary>
    public int Restores => Checkpoints.Values.Sum(checkpoint => checkpoint.Bases.Values.Count(from => from > 0));

    public void OnApplied(SimHost host, Replica replica, LogEntry entry)
    {
        // A saved checkpoint may come from the host's own store, and so before the journal.
        if (replica is { IsFull: true, IsSaved: false } && host.Machine.Replicas.Peek(JournalCheckpoint.Id) is { IsFull: false })
            world.Checker.Fail("J2", $"{host.Id} has {replica.Name} before the journal");
        var checkpoint = Checkpoints[replica.Id];
        var content = SimChecker.Bytes(replica.Table!);
        if (!checkpoint.Contents.TryAdd(entry.Sequence, content) && checkpoint.Contents[entry.Sequence] != content)
            world.Checker.Fail("D6", $"sequence {entry.Sequence} of {replica.Name} is used twice");
        checkpoint.Last = Math.Max(checkpoint.Last, entry.Sequence);
        if (entry.Body is LogBody.Content update)
            checkpoint.SequenceOf[update.Handle] = entry.Sequence;
    }

    public void OnLoaded(int slot, StoreContents contents)
    {
        foreach (var (state, table, _) in contents.Checkpoints)
        {
            _loaded[(slot, state.Incarnation)] = table.Sequence;
            if (Checkpoints[state.Incarnation].InRedoLog.Contains(table.Sequence))
                Checkpoints[state.Incarnation].Contents.TryAdd(table.Sequence, SimChecker.Bytes(table));
            if (Checkpoints[state.Incarnation].Contents.GetValueOrDefault(table.Sequence) != SimChecker.Bytes(table))
                world.Checker.Fail("D1", $"disk {slot} has {state.Name} at {table.Sequence} with other content than that update left");
        }
    }

    public void OnStarted(SimHost host, long view)
    {
        foreach (var replica in host.Machine.Replicas.All)
        {
            var checkpoint = Checkpoints[replica.Id];
            if (checkpoint.IsGone)
                world.Checker.Fail("D7", $"{replica.Name} is back in view {view}");
            if (replica.StartEnd == view << 40 && replica.IsFull)
                OnRestored(checkpoint, replica, replica.State.RestoredAt == 0 ? 0 : _loaded[(host.Slot, replica.Id)]);
        }

        if (world.Profile.HoldsJournal && host.Machine.MissingStores.IsEmpty && host.Machine.Replicas.Peek(JournalCheckpoint.Id) is null)
            world.Checker.Fail("J1", $"view {view} has no journal");
        if (host.Machine.MissingStores.IsEmpty && host.Machine.Serves.View == world.Journal.Newest!.Number)
            foreach (var checkpoint in Checkpoints.Values.Where(checkpoint => host.Machine.Replicas.Peek(checkpoint.State.Incarnation) is null))
                OnAbsent(checkpoint, $"view {view}");
    }

    public void OnAbsent(DiskCheckpoint checkpoint, string where)
    {
        if (checkpoint is { Promised: > 0, WasDeletionAsked: false })
            world.Checker.Fail(
                PropertyOf(checkpoint, "D2"), $"{checkpoint.State.Name} is lost in {where}, with update {checkpoint.Promised}");
    }

    private static string PropertyOf(DiskCheckpoint checkpoint, string otherwise) => checkpoint.IsPromisedByKernel ? "D8" : otherwise;

    private void OnRestored(DiskCheckpoint checkpoint, Replica replica, long from)
    {
        if (!checkpoint.Bases.TryAdd(replica.StartEnd, from) && checkpoint.Bases[replica.StartEnd] != from)
            world.Checker.Fail("D6", $"{replica.Name} is restored from {from} and from {checkpoint.Bases[replica.StartEnd]}");
        checkpoint.Contents[replica.StartEnd] = from == 0 ? SimChecker.Bytes(replica.Table!) : checkpoint.Contents[from];
        checkpoint.Last = Math.Max(checkpoint.Last, replica.StartEnd);
        if (checkpoint is { Promised: > 0, WasDeletionAsked: false } && checkpoint.Promised < replica.StartEnd && !checkpoint.Has(from, checkpoint.Promised))
            world.Checker.Fail(
                PropertyOf(checkpoint, "D6"), $"{replica.Name} is restored from {from}, which lacks update {checkpoint.Promised}");
        if (replica.Table!.KnowsChangesAfter(from))
            world.Checker.Fail("D6", $"a tracker of {replica.Name} would be told no gap");
    }
}

using Checkpoint.Actors.Map;

namespace Checkpoint.Actors.Replication;

/// <content>Passes snapshots of the tables to the section map and the store.</content>
internal sealed partial class Replicas
{
    /// <summary>The replicas with changes that the map lacks, and when those are due.</summary>
    private readonly Dictionary<Replica, long> _mapDueAt = [];

    /// <summary>Null on a host without a store.</summary>
    public IReplicaSaver? Saver { get; set; }

    /// <summary>The state transfer is complete, and the replica counts from now on.</summary>
    public void OnCaughtUp(Replica replica)
    {
        if (SaverOf(replica) is not { } saver)
            return;
        (replica.Saving ??= new()).AwaitsFirstWrite = true;
        saver.OnChanged(replica);
    }

    /// <summary>Called at each heartbeat. A table in the middle of an update is passed on once that update is applied.</summary>
    public void TellMap()
    {
        foreach (var (replica, dueAt) in _mapDueAt)
            if (context.Now >= dueAt && !replica.IsPublishing)
                TellMap(replica);
    }

    /// <summary>D8: the last update of the log that outlives this process, if it is committed.</summary>
    public long SurvivesKillUpTo(Replica replica) =>
        replica is { Orderer: not null, FullHosts.Count: 1 } && SaverOf(replica) is { } saver
            ? saver.SurvivesKillUpTo(replica)
            : replica.Log.End;

    private IReplicaSaver? SaverOf(Replica replica) => replica.IsSaved ? Saver : null;

    private void CheckLevel(Replica replica)
    {
        if (!replica.IsJournal && replica.State.Level != context.Options.Levels.Of(replica.Name))
            OfOtherLevel.Add(replica);
    }

    /// <summary>Between two updates.</summary>
    private void NoteForMap(Replica replica)
    {
        if (replica.IsSaved && Saver is not null)
            return; // Its parts reach the map with the store's write batches.
        if (!_mapDueAt.TryAdd(replica, context.Now + context.Options.MapInterval) && context.Now >= _mapDueAt[replica])
            TellMap(replica);
    }

    private void TellMap(Replica replica)
    {
        _mapDueAt.Remove(replica);
        if (replica.Table is { Records: { HasChanges: true } records })
            context.Out(new MachineOutput.Map(
                new SectionMapProtocol.PartsChanged(replica.Id, records.TakeChanges()) { PartCount = records.Parts.Count }));
    }

    private void TakeFromMap(Replica replica)
    {
        _mapDueAt.Remove(replica);
        context.Out(new MachineOutput.Map(new SectionMapProtocol.Dropped(replica.Id)));
        SaverOf(replica)?.OnTableLost(replica);
    }
}

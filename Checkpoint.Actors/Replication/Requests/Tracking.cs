using Checkpoint.Actors.Content;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Actors.Replication;

/// <summary>Who is told the stable updates of a replica from now on, and what each has missed until now.</summary>
internal sealed class Tracking(MachineContext context, Replicas replicas, ViewStart recovery)
{
    public void Begin(Track track, object caller)
    {
        if (replicas.Find(track.Incarnation) is not { } replica)
            Refuse(track, caller, recovery.IsStarted && !recovery.IsRecovering ? AisStatus.NotExist : AisStatus.TryAgain, "no such incarnation here");
        else if (track.FollowsName && replica.State.Unlinked)
            Refuse(track, caller, AisStatus.BadHandle, OwnOpenFlags.UnlinkedReason(replica.Name), RefusalCause.Unlinked);
        else if (!replica.IsFull)
            Refuse(track, caller, AisStatus.TryAgain, "this host's replica is catching up");
        else if (replica.IsSetAside)
            Refuse(track, caller, AisStatus.Library, SetAsideText.Reason(replica));
        else if (replica.Trackers.ContainsKey(caller))
            Answer(track, caller, replica);
        else if (replica.Trackers.Count >= context.Options.TrackersMax)
            Refuse(track, caller, AisStatus.NoResources, $"{replica.Trackers.Count} trackers is the limit");
        else
        {
            replica.Trackers[caller] = track;
            Answer(track, caller, replica);
        }
    }

    private void Answer(Track track, object caller, Replica replica)
    {
        if (track.FollowsName)
            replica.Trackers[caller] = replica.Trackers[caller] with { FollowsName = true }; // The handles of a session share one tracker.
        if (track is not TrackFrom from)
            context.Reply(caller, Done.Ok(track.Number));
        else if (from.After is not { } after)
            context.Reply(caller, new Tracked(track.Number, replica.Mark, []));
        else if (after > Math.Max(replica.Mark, replica.Log.End) || !replica.Table!.KnowsChangesAfter(after))
            context.Reply(caller, new Tracked(track.Number, replica.Mark, null));
        else
            LookUp(track, caller, replica, after);
    }

    /// <summary>At once, or in slices, during which nothing is applied: so what is found and what will be told fit together.</summary>
    private void LookUp(Track track, object caller, Replica replica, long after)
    {
        var search = new MissedChanges(replica.Table!, after);
        var isLarge = search.Work > context.Options.StepWorkMax;
        if (isLarge ? replica.Job is { Yields: false } : replica.IsPublishing)
        {
            Refuse(track, caller, AisStatus.TryAgain, "a large update is being applied");
            return;
        }

        var job = new MissedChangesJob(replica, search, isLarge ? context.Options.SliceWork : long.MaxValue, replicas.OnJobEnded, (found, failure) =>
        {
            if (failure is not null)
                Refuse(track, caller, AisStatus.Library, replicas.CallFailed(replica, "A look for changes", failure));
            else if (found is null)
                Refuse(track, caller, AisStatus.TryAgain, "this host's replica changes");
            else // What was told elsewhere may not be applied here yet, and is not told again.
                context.Reply(caller, new Tracked(track.Number, Math.Max(replica.Mark, after), found.Found));
        });
        if (!isLarge)
        {
            job.Step();
            return;
        }

        replica.StopJob();
        context.Jobs.Begin(replica.Job = job);
    }

    private void Refuse(Track track, object caller, AisStatus status, string reason, RefusalCause cause = RefusalCause.None) =>
        context.Reply(caller, new Done(track.Number, status, reason) { Cause = cause });
}

using System.Runtime.InteropServices;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>How a request ends: the service's reply, another attempt, or its deadline.</summary>
public sealed partial class SessionState
{
    /// <summary>A reply of the host's agent.</summary>
    public void Receive(ReplicaAgentProtocol.IReply reply, SessionNow now, List<SessionEffect> effects)
    {
        if (_owned.Answered(reply, now) || _inFlight.Remove(reply.Number))
        {
            _owned.Proceed(id, NextNumber, now, effects);
            FinishIfDone(effects);
            return;
        }

        if (!_asked.Remove(reply.Number, out var pending))
        {
            GiveBack(reply); // It had ended before its answer came.
            return;
        }

        if (reply.Status == AisStatus.TryAgain)
            Again(pending, reply.Reason, now, effects);
        else if (reply is ReplicaAgentProtocol.QueryAnswer { Status: AisStatus.NoMemory, Room: { Refused: not null, IsHopeless: false } full })
            Hold(pending, full, now, effects);
        else if (reply.Status != AisStatus.Ok)
            Finish(pending, reply.Status, reply.Reason, effects, IndexOf(reply), cause: ReplicaAgentProtocol.CauseOf(reply));
        else if (!IsHandleOpen(pending))
        {
            GiveBack(reply);
            Finish(pending, AisStatus.BadHandle, "the handle was closed meanwhile", effects);
        }
        else
            Complete(pending, reply, now, effects);
    }

    /// <summary>A reply of an entity.</summary>
    public void Receive(CheckpointProtocol.IReply reply, SessionNow now, List<SessionEffect> effects)
    {
        if (_closings.Answered(reply, now) || _inFlight.Remove(reply.Number))
        {
            _closings.Proceed(NextNumber, now, effects);
            FinishIfDone(effects);
            return;
        }

        if (!_asked.Remove(reply.Number, out var pending))
            return;
        var reason = (reply as CheckpointProtocol.Refused)?.Reason;
        if (reply.Status == AisStatus.TryAgain)
            Again(pending, reason, now, effects);
        else if (reply is CheckpointProtocol.Opened opened)
            Complete(pending, opened, effects);
        else if (!IsHandleOpen(pending))
            Finish(pending, AisStatus.BadHandle, "the handle was closed meanwhile", effects);
        else
        {
            if (reply.Status == AisStatus.Ok && pending.Command is Close)
                RemoveHandle(pending.Handle!, effects);
            Finish(pending, reply.Status, reason, effects, cause: (reply as CheckpointProtocol.Refused)?.Cause ?? RefusalCause.None);
        }

        AttachMore(now, effects);
    }

    /// <summary>The answer to an administration command.</summary>
    internal void Administered(
        ulong number, AisStatus status, string? reason, Result? body, SessionNow now, List<SessionEffect> effects, int erroneousIndex = -1,
        RefusalCause cause = RefusalCause.None)
    {
        if (!_asked.Remove(number, out var pending))
            return;
        if (status == AisStatus.TryAgain)
            Again(pending, reason, now, effects);
        else if (body is not null && room.Answers.Reserve(SessionRoom.BytesOf(new Answer(pending.RequestId, status, reason, Body: body))) is { } full)
            Finish(pending, AisStatus.NoMemory, full, effects);
        else
            Finish(pending, status, reason, effects, erroneousIndex, body, cause);
    }

    /// <summary>A stable update of a tracked checkpoint.</summary>
    public void Receive(ReplicaAgentProtocol.Update update, List<SessionEffect> effects)
    {
        foreach (var handle in Trackers(update.Incarnation))
        {
            var message = handle.Offer(update, isOwn: update.Writer == id && update.WriterHandle == handle.Id, room.Answers);
            if (message is not null)
                effects.Add(new SessionEffect.ToClient(message));
            if (message is Gap || handle.HasGap)
                ReportIgnoredGap(handle, effects);
        }
    }

    /// <summary>A tracked checkpoint does not exist any more: nothing follows the gap without end that its trackers get.</summary>
    public void Receive(ReplicaAgentProtocol.Gone gone, List<SessionEffect> effects)
    {
        foreach (var handle in Trackers(gone.Incarnation).Where(handle => !gone.IsUnlinked || handle.Opener.FollowsName).ToList())
        {
            handle.StopTracking();
            effects.Add(new SessionEffect.ToClient(new Gap(handle.Id, long.MaxValue)));
            ReportIgnoredGap(handle, effects);
        }

        if (gone.IsUnlinked && !Trackers(gone.Incarnation).Any())
            effects.Add(Agent(new ReplicaAgentProtocol.Untrack(NextNumber(), gone.Incarnation)));
    }

    private void ReportIgnoredGap(OpenHandle handle, List<SessionEffect> effects)
    {
        if (!handle.IgnoresGaps)
            return;
        handle.IgnoresGaps = false;
        effects.Add(Agent(new ReplicaAgentProtocol.ReportMissedChanges(NextNumber(), handle.Name, ClientName, MissedChangesCause.OldLibrary)));
    }

    private IEnumerable<OpenHandle> Trackers(IncarnationId incarnation) =>
        _handlesOf.TryGetValue(incarnation, out var handles) ? handles.Where(handle => handle.IsTracking) : [];

    private void Again(PendingRequest pending, string? reason, SessionNow now, List<SessionEffect> effects)
    {
        pending.Number = 0;
        pending.LastReason = reason;
        pending.Room?.Release();
        if (pending.Lane is { } lane)
        {
            if (!lane.Refused(pending, now.Monotonic))
                Finish(pending, AisStatus.TryAgain, reason, effects);
            return;
        }

        // A change has no lane only if its client repeats it.
        pending.RetryAt = now.After(Backoff.After(pending.Attempts++));
        if (pending.Command is Change || pending.RetryAt >= Backoff.LastRetry(pending.Call.BeganAt, pending.Deadline))
            Finish(pending, AisStatus.TryAgain, reason, effects);
    }

    /// <summary>There was no room for its bytes: it waits until the client has taken others, or others have.</summary>
    private void Hold(PendingRequest pending, Reservation full, SessionNow now, List<SessionEffect> effects)
    {
        (pending.Number, pending.LastReason) = (0, full.Refused);
        if (now.Monotonic >= pending.Deadline)
            Finish(pending, AisStatus.NoMemory, full.Refused, effects);
        else
            _held.Refused(pending, now.After(Backoff.After(pending.Attempts++)));
    }

    private static void GiveBack(ReplicaAgentProtocol.IReply reply) => (reply as ReplicaAgentProtocol.QueryAnswer)?.Room?.Release();

    private bool IsDue(PendingRequest pending, SessionNow now) => pending.Number == 0
        ? now.Monotonic >= pending.Deadline || (pending.Lane is null && now.Monotonic >= pending.RetryAt)
        : now.Monotonic - AnswerGrace >= pending.Deadline;

    private void Due(PendingRequest pending, SessionNow now, List<SessionEffect> effects)
    {
        if (pending.Number != 0)
            Finish(pending, AisStatus.Timeout, "no reply within the deadline", effects);
        else if (now.Monotonic >= pending.Deadline)
            Finish(pending, pending.IsHeld ? AisStatus.NoMemory : AisStatus.TryAgain, pending.LastReason ?? "not begun within the deadline", effects);
        else
            Ask(pending, now, effects);
    }

    /// <summary>What took effect is told although the handle was closed meanwhile; what needs it to go on is not.</summary>
    private bool IsHandleOpen(PendingRequest pending) => pending.Command switch
    {
        Close or Track or CatchUp or IterationInitialize => _handles.ContainsKey(pending.Handle!.Id),
        IterationNext => _iterations.ContainsKey(pending.Iteration!.Id),
        _ => true,
    };

    private void Complete(PendingRequest pending, CheckpointProtocol.Opened opened, List<SessionEffect> effects)
    {
        var opener = pending.Opener!;
        var handle = new OpenHandle(opener.Handle, pending.Name!, opener, opened.Incarnation, opened.Attributes)
        {
            IsReattached = pending.Command is Attach,
        };
        _handles.Add(opener.Handle, handle);
        (CollectionsMarshal.GetValueRefOrAddDefault(_handlesOf, handle.Incarnation, out _) ??= []).Add(handle);
        effects.Add(new SessionEffect.Present(pending.Name!, new SessionRegistryProtocol.OpenPresent(opened.Incarnation, opener)));
        pending.Opener = null;
        if (pending.Command is Attach && id.IsRelayed)
            effects.Add(new SessionEffect.Reattached(opened.Incarnation, opener.Flags));
        var attributes = AttributesForAnswer(pending.Command, handle);
        Finish(pending, AisStatus.Ok, null, effects, body: new Opened(opener.Handle, opened.Incarnation, attributes));
    }

    /// <summary>
    /// The library for AIS A.01.01 fails an open whose answer has other limits than its program named. It sends those only with CREATE.
    /// Without that flag, a checkpoint of that library is answered with its first limits, so that earlier programs keep working.
    /// </summary>
    private CreationAttributes AttributesForAnswer(SessionProtocol.Command command, OpenHandle handle)
    {
        var named = (command as SessionProtocol.Open)?.Attributes ?? handle.Attributes;
        return named is { IsLinuxHa: true, IsOpenAis070: false } ? LimitSet.Of(named).ApplyTo(handle.Attributes) : AttributesOf(handle);
    }

    private void Complete(PendingRequest pending, ReplicaAgentProtocol.IReply reply, SessionNow now, List<SessionEffect> effects)
    {
        switch (reply)
        {
            case ReplicaAgentProtocol.ChangeAnswer answer:
                var isGenerated = pending.Command is Change { Op: ContentOp.CreateSection { Id.IsDefault: true } };
                var created = pending.Command is Change { Op: ContentOp.CreateSection create }
                    ? new SectionCreated(isGenerated ? answer.Result.GeneratedId : create.Id)
                    : null;
                Result? body = pending.Command is Commit ? new Committed(answer.Sequence, created?.Id ?? default) : created;
                Finish(pending, AisStatus.Ok, null, effects, body: body);
                break;
            case ReplicaAgentProtocol.QueryAnswer { Result: ReplicaAgentProtocol.CaughtUp caughtUp }:
                if (CheckTracked(pending.Command, pending.Handle) is { } ended)
                    Finish(pending, ended.Status, ended.Reason, effects);
                else
                    Finish(pending, AisStatus.Ok, null, effects, body: new CatchUpTo(pending.Handle!.ToldPosition, caughtUp.IsUnlinked));
                break;
            case ReplicaAgentProtocol.QueryAnswer { Result: QueryResult.Read read }:
                Finish(pending, AisStatus.Ok, null, effects, body: new Data(read.Data)); // Its bytes are counted until the link has sent them.
                break;
            case ReplicaAgentProtocol.QueryAnswer { Result: QueryResult.Described described }:
                Finish(pending, AisStatus.Ok, null, effects, body: new Status(described.Descriptor));
                break;
            case ReplicaAgentProtocol.QueryAnswer { Result: QueryResult.OwnerFound found }:
                var lease = Math.Min(found.Lease, AisTime.FromTimeSpan(limits.SilenceMax)); // A session whose client is silent for longer may end.
                Finish(pending, AisStatus.Ok, null, effects, body: new SectionOwned(found.Owner, found.Owner.Session == id, lease));
                break;
            case ReplicaAgentProtocol.QueryAnswer { Result: QueryResult.Listed listed } answer:
                CompleteList(pending, listed.Ids, answer, effects);
                break;
            case ReplicaAgentProtocol.QueryAnswer { Result: QueryResult.SectionsDescribed described }:
                CompleteNext(pending, described.Descriptors, now, effects);
                break;
            case ReplicaAgentProtocol.Tracked tracked:
                pending.Handle!.ToldPosition = tracked.Position;
                var missed = new Tracked(tracked.Position, tracked.Missed);
                var hasRoom = room.Answers.TryReserve(SessionRoom.BytesOf(new Answer(pending.RequestId, AisStatus.Ok, Body: missed)));
                Finish(pending, AisStatus.Ok, null, effects, body: hasRoom ? missed : missed with { Missed = null });
                break;
            default:
                Finish(pending, AisStatus.Ok, null, effects);
                break;
        }
    }

    private void CompleteList(PendingRequest pending, PackedIds ids, ReplicaAgentProtocol.QueryAnswer answer, List<SessionEffect> effects)
    {
        if (_iterationIds + ids.Count > limits.IterationIdsMax)
        {
            var reason = $"{_iterationIds} + {ids.Count} section ids in iterations, at most {limits.IterationIdsMax} a client";
            answer.Room?.Release();
            Finish(pending, AisStatus.NoResources, reason, effects);
            return;
        }

        if (rules.SortsIterations)
        {
            pending.Heap ??= new SectionIdHeap(ids);
            pending.Heap.BuildSlice();
            if (!pending.Heap.IsBuilt)
            {
                // The request counts as unanswered again, so a close or its deadline ends it in the usual way.
                _asked.Add(pending.Number, pending);
                effects.Add(new SessionEffect.Redeliver(answer));
                return;
            }
        }

        answer.Room?.Trim(ids.Bytes);
        var iteration = new SectionIteration(++_lastIteration, pending.Handle!, ids, pending.Heap, answer.Room);
        _iterations.Add(iteration.Id, iteration);
        pending.Handle!.Iterations.Add(iteration.Id);
        _iterationIds += ids.Count;
        Finish(pending, AisStatus.Ok, null, effects, body: new IterationOpened(iteration.Id));
    }

    private void CompleteNext(PendingRequest pending, IReadOnlyList<SectionDescriptor?> descriptors, SessionNow now, List<SessionEffect> effects)
    {
        var living = descriptors.OfType<SectionDescriptor>().ToList();
        if (living.Count > 0)
        {
            var answer = new Sections(living);
            pending.Iteration!.Answered([.. living.Select(section => section.Id)]);
            pending.Room?.Trim(SessionRoom.BytesOf(new Answer(pending.RequestId, AisStatus.Ok, Body: answer)));
            Finish(pending, AisStatus.Ok, null, effects, body: answer);
            return;
        }

        pending.Number = 0; // The next slice may have to wait behind a held read.
        pending.Room?.Release();
        if (TakeSlice(pending, ((IterationNext)pending.Command).CountMax))
            Ask(pending, now, effects);
        else
            Finish(pending, AisStatus.NoSections, "nothing more matches", effects);
    }

    private void Finish(
        PendingRequest pending, AisStatus status, string? reason, List<SessionEffect> effects, int index = -1, Result? body = null,
        RefusalCause cause = RefusalCause.None)
    {
        _pending.Remove(pending);
        _asked.Remove(pending.Number);
        _bytesInFlight -= pending.Bytes;
        if (status != AisStatus.Ok && pending.Command is IterationNext)
            pending.Room?.Release();
        if (_held.Leave(pending) is { } next)
            next.RetryAt = 0;
        Release(pending, status, effects);
        var told = status != AisStatus.Unavailable ? status : id.IsRelayed ? AisStatus.TryAgain : rules.Unavailable;
        var answer = new Answer(pending.RequestId, told, reason, index, body)
        {
            Cause = cause,
            StatesCause = _wantsCauses && told != AisStatus.Ok,
        };
        effects.Add(new SessionEffect.ToClient(answer, pending.Call));
        if (_isLeaving && !_farewellIsSaid && _pending.Count == 0 && !IsEnded)
            SayFarewell(effects);
    }

    private void Release(PendingRequest pending, AisStatus status, List<SessionEffect> effects)
    {
        if (pending.Lane is { } lane)
            LeaveLane(lane, pending, status, effects);
        if (pending.Iteration is { } iteration && status is not (AisStatus.Ok or AisStatus.NoSections))
            iteration.PutBack(pending.Slice);
        if (pending is { Command: Track { On: true }, Handle: { } tracker })
            ReleaseTracker(tracker, status, effects);
        if (pending.Opener is { } opener)
        {
            if (status is AisStatus.Timeout or AisStatus.Unavailable)
                TakeBack(pending, effects);
            else
                effects.Add(new SessionEffect.Absent(pending.Name!, opener));
        }
    }

    /// <summary>What was on stays on, and what another order on its way may yet confirm.</summary>
    private void ReleaseTracker(OpenHandle handle, AisStatus status, List<SessionEffect> effects)
    {
        if (handle.IsReattached && status != AisStatus.TryAgain)
            ReportIgnoredGap(handle, effects); // Nothing was told while the handle had no session.
        if (status == AisStatus.Ok)
            handle.ConfirmTracking();
        else if (!handle.IsTrackConfirmed && !IsTrackPending(handle))
            handle.StopTracking();
    }

    private bool IsTrackPending(OpenHandle handle) => _pending.Any(other => other.Handle == handle && other.Command is Track { On: true });

    private void LeaveLane(ChangeLane lane, PendingRequest change, AisStatus status, List<SessionEffect> effects)
    {
        change.Lane = null;
        if (change.Number == 0)
            lane.Leave(change);
        else
            foreach (var tooLate in lane.Answered(change, status is AisStatus.Ok or AisStatus.Timeout or AisStatus.Unavailable))
            {
                tooLate.Lane = null;
                Finish(tooLate, AisStatus.TryAgain, tooLate.LastReason, effects);
            }

        if (lane.IsIdle)
            _lanes.Remove(change.Handle!.Incarnation);
    }

    private void RemoveHandle(OpenHandle handle, List<SessionEffect> effects)
    {
        _handles.Remove(handle.Id);
        if (_handlesOf.TryGetValue(handle.Incarnation, out var others) && others.Remove(handle) && others.Count == 0)
            _handlesOf.Remove(handle.Incarnation);
        foreach (var iteration in handle.Iterations.ToList())
            RemoveIteration(_iterations[iteration]);
        if (handle.IsTracking && !Trackers(handle.Incarnation).Any())
            effects.Add(new SessionEffect.ToAgent(new ReplicaAgentProtocol.Untrack(NextNumber(), handle.Incarnation)));
        effects.Add(new SessionEffect.Absent(handle.Name, handle.Opener));
    }

    private void RemoveIteration(SectionIteration iteration)
    {
        if (!_iterations.Remove(iteration.Id))
            return;
        iteration.Handle.Iterations.Remove(iteration.Id);
        _iterationIds -= iteration.IdCount;
        iteration.Room?.Release();
    }

    private static int IndexOf(ReplicaAgentProtocol.IReply reply) => reply switch
    {
        ReplicaAgentProtocol.ChangeAnswer answer => answer.Result.ErroneousIndex,
        ReplicaAgentProtocol.QueryAnswer { Result: QueryResult.Refused refused } => refused.ErroneousIndex,
        _ => -1,
    };
}

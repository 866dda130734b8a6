using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>How a request begins: the checks in their order, the quotas, the question to the service.</summary>
public sealed partial class SessionState
{
    private void Begin(Request request, SessionNow now, List<SessionEffect> effects)
    {
        if (request.Command is Commit commit && RelativeExpirations.AreIn(commit.Op))
            request = request with { Command = commit with { Op = RelativeExpirations.Resolve(commit.Op, Wall()) } };
        var command = request.Command;
        var call = CallOrigin.Of(command, now.Monotonic);
        if (_isLeaving)
        {
            Refuse(request.Id, new Refusal(AisStatus.TryAgain, "the host leaves"), call, effects);
            return;
        }

        if (command is GetMembers && id.IsRelayed && !HasMemberRelay)
        {
            Refuse(request.Id, new Refusal(AisStatus.NotSupported, RelayHello.NoMember), call, effects);
            return;
        }

        if (ArgumentChecks.Check(command, request.Budget, rules) is { } wrong)
        {
            Refuse(request.Id, wrong, call, effects);
            return;
        }

        var handle = HandleOf(command, out var iteration, out var isMissing);
        var refusal = isMissing
            ? new Refusal(AisStatus.BadHandle, "no such handle")
            : handle is null
                ? null
                : HandleChecks.Check(command, request.Budget, handle.Opener.Flags, AttributesOf(handle), rules);
        refusal ??= ActiveNamesChecks.Check(command, NameOf(command) ?? handle?.Name) ?? CheckQuotas(command, handle) ?? CheckOwned(command, handle);
        refusal ??= CheckTracked(command, handle);
        if (refusal is not null)
        {
            if (refusal.Needed is { } needed)
                ReportRefusal(handle!, needed, now, effects);
            Refuse(request.Id, refusal, call, effects);
            return;
        }

        var budget = request.Budget == 0 ? AisTime.FromTimeSpan(limits.DefaultBudget) : request.Budget;
        Begin(request, call, now.After(budget), handle, iteration, now, effects);
    }

    private void Begin(
        Request request, CallOrigin call, long deadline, OpenHandle? handle, SectionIteration? iteration, SessionNow now, List<SessionEffect> effects)
    {
        var command = request.Command;
        if (command is IterationFinalize)
        {
            RemoveIteration(iteration!);
            effects.Add(new SessionEffect.ToClient(new Answer(request.Id, AisStatus.Ok), call));
            return;
        }

        var pending = new PendingRequest(request.Id, command, call, deadline)
        {
            Handle = handle,
            Iteration = iteration,
            Name = NameOf(command),
            Bytes = RequestBytes.Of(command),
        };
        if (command is Unlink && pending.Name is null)
        {
            Refuse(request.Id, new Refusal(AisStatus.NotExist, "the name is empty up to its first NUL"), call, effects);
            return;
        }

        _pending.Add(pending);
        _bytesInFlight += pending.Bytes;
        Prepare(pending, effects);
        if (command is IterationNext { Unused: > 0 } again)
            iteration!.TakeBack(again.Unused);
        if (command is IterationNext next && !TakeSlice(pending, next.CountMax))
            Finish(pending, AisStatus.NoSections, "nothing more matches", effects);
        else if (command is Track { On: false } && Trackers(handle!.Incarnation).Any())
            Finish(pending, AisStatus.Ok, null, effects); // Another handle of this client still wants the updates.
        else if (pending.Lane is not { } lane || lane.Enter(pending))
            Ask(pending, now, effects);
    }

    private static Refusal? CheckTracked(Command command, OpenHandle? handle) =>
        command is CatchUp && !handle!.IsTrackConfirmed ? new Refusal(AisStatus.TryAgain, "the handle's changes are not tracked") : null;

    private CreationAttributes AttributesOf(OpenHandle handle) => RaisedAttributes(handle.Incarnation) ?? handle.Attributes;

    private void ReportRefusal(OpenHandle handle, LimitSet needed, SessionNow now, List<SessionEffect> effects)
    {
        if (now.Monotonic < handle.NextRefusalReport)
            return;
        handle.NextRefusalReport = now.After(AisTime.NanosecondsPerSecond);
        effects.Add(Agent(new ReplicaAgentProtocol.ReportRefusal(NextNumber(), handle.Incarnation, needed)));
    }

    private void JoinLane(PendingRequest change, IncarnationId incarnation)
    {
        if (!_lanes.TryGetValue(incarnation, out var lane))
            _lanes.Add(incarnation, lane = new ChangeLane());
        change.Lane = lane;
        change.Order = ++_lastOrder;
    }

    private void Prepare(PendingRequest pending, List<SessionEffect> effects)
    {
        switch (pending.Command)
        {
            case Open open:
                AddOpener(pending, open.Flags, effects);
                break;
            case Attach attach:
                AddOpener(pending, attach.Flags, effects);
                break;
            case Change:
                var incarnation = pending.Handle!.Incarnation;
                if (!ClientRepeatsChanges)
                    JoinLane(pending, incarnation);
                if (IsEphemeral(pending.Command) && !_owned.Contains(incarnation))
                {
                    _owned.Add(incarnation);
                    effects.Add(new SessionEffect.Owns(incarnation));
                }

                break;
            case Track { On: true } track when !pending.Handle!.IsTracking:
                pending.Handle.WantsMessages = track.WithMessages;
                pending.Handle.WantsOwnUpdates = track is TrackAndCompare;
                pending.Handle.IgnoresGaps = IsCLibrary && track is not (TrackFrom or TrackAndCompare);
                pending.Handle.StartTracking(limits.ChangeEventsMax, isCatchingUp: track is TrackFrom or TrackAndCompare);
                break;
            case Track { On: false }:
                pending.Handle!.StopTracking();
                break;
        }
    }

    private void AddOpener(PendingRequest pending, OpenFlags flags, List<SessionEffect> effects)
    {
        var known = rules.SmallRetentionIsZero ? flags | CheckpointProtocol.Opener.SmallRetentionIsZero : flags;
        var openerFlags = HasRemoteReplicas ? known | CheckpointProtocol.Opener.Remote : known;
        pending.Opener = new CheckpointProtocol.Opener(host, id, ++_lastHandle, openerFlags);
        effects.Add(new SessionEffect.Present(pending.Name!, new SessionRegistryProtocol.OpenPresent(default, pending.Opener)));
    }

    private bool TakeSlice(PendingRequest pending, int countMax)
    {
        pending.Slice = pending.Iteration!.Take(Math.Min(countMax, SessionOptions.IterationCountMax), SessionOptions.IterationIdBytesMax);
        return pending.Slice.Count > 0;
    }

    private bool MayAttach => _asked.Values.Count(asked => asked.Command is Attach) < AttachesMax;

    private void AttachMore(SessionNow now, List<SessionEffect> effects)
    {
        while (_toAttach.Count > 0 && MayAttach)
            if (_toAttach.Dequeue() is var next && _pending.Contains(next))
                Ask(next, now, effects);
    }

    private void Ask(PendingRequest pending, SessionNow now, List<SessionEffect> effects)
    {
        if (pending.Command is Attach && !MayAttach)
        {
            pending.RetryAt = AisTime.End;
            _toAttach.Enqueue(pending);
            return;
        }

        if (pending.Command is Read or Scan or ScanLocal or IterationNext && !_held.MayAsk(pending))
            return;
        pending.Room = pending.Command switch
        {
            Read or Scan or ScanLocal or IterationNext => new Reservation(room.Answers),
            IterationInitialize => new Reservation(room.Iterations),
            _ => null,
        };
        if (pending.Command is IterationNext && !pending.Room!.TryReserve(SizeOf(pending.Slice)))
        {
            Hold(pending, pending.Room, now, effects);
            return;
        }

        pending.Number = NextNumber();
        _asked.Add(pending.Number, pending);
        effects.Add(Question(pending));
    }

    private SessionEffect Question(PendingRequest pending)
    {
        var (number, handle) = (pending.Number, pending.Handle);
        return pending.Command switch
        {
            Change change => Agent(new ReplicaAgentProtocol.Change(number, handle!.Incarnation, id, handle.Id, Own(change.Op), pending.Deadline)
            {
                Past = rules.PastExpiration,
                WantsPrimary = WantsPrimary,
                FollowsName = handle.Opener.FollowsName,
                NeedsNoActive = rules.CreatesWithoutActive && change.Op is ContentOp.CreateSection,
                Term = (change as Commit)?.Term,
                WantsSequence = change is Commit,
            }),
            ReadSection read => Query(pending, new QueryBody.ReadSection(read.Section, read.Size)),
            Lookup lookup => Query(pending, new QueryBody.Lookup(lookup.Elements)),
            Scan scan => Query(pending, new QueryBody.Scan(scan.Cursor)),
            LoadLocal load => Query(pending, new ReplicaAgentProtocol.LoadLocal(load.Cursor, load.After)),
            ScanLocal scan => Query(pending, new ReplicaAgentProtocol.ScanLocal(scan.Cursor)),
            LookupLocal lookup => Query(pending, new ReplicaAgentProtocol.LookupLocal(lookup.Elements)),
            CatchUp => Query(pending, new ReplicaAgentProtocol.CatchUp()),
            Read read => Query(pending, new QueryBody.Read(read.Elements)),
            GetStatus => Query(pending, new QueryBody.Describe()),
            FindOwner find => Query(pending, new QueryBody.FindOwner(find.Section)),
            Synchronize => Query(pending, new QueryBody.Synchronize()),
            IterationInitialize initialize => Query(pending, new QueryBody.List(initialize.Chosen, initialize.Time)),
            IterationNext => Query(pending, new QueryBody.DescribeSections(pending.Slice)),
            ReportMissedChanges report => Agent(new ReplicaAgentProtocol.ReportMissedChanges(number, report.Name, ClientName, report.Cause)),
            Track { On: true } track => Agent(TrackOf(track, number, handle!.Incarnation) with { FollowsName = handle.Opener.FollowsName }),
            Track => Agent(new ReplicaAgentProtocol.Untrack(number, handle!.Incarnation)),
            RaiseLimits raise => Agent(new ReplicaAgentProtocol.Control(
                number, handle!.Incarnation, new ControlBody.Raise(raise.Limits), pending.Deadline)),
            Open open => Entity(new CheckpointProtocol.Open(
                pending.Name!, number, pending.Deadline, pending.Opener!, open.Attributes, rules.RetentionInCompare, null)
            {
                TakesCurrentRetention = rules.TakesCurrentRetention,
            }),
            Attach attach => Entity(new CheckpointProtocol.Open(
                pending.Name!, number, pending.Deadline, pending.Opener!, null, rules.RetentionInCompare, attach.Incarnation)),
            Close => Entity(new CheckpointProtocol.Close(handle!.Name, number, pending.Deadline, handle.Incarnation, handle.Opener)),
            Unlink => Entity(new CheckpointProtocol.Unlink(pending.Name!, number, pending.Deadline)),
            SetRetention set => Entity(new CheckpointProtocol.SetRetention(
                handle!.Name, number, pending.Deadline, handle.Incarnation, set.Duration)
            {
                OnlyRaises = handle.Opener.Flags.HasFlag(OwnOpenFlags.RaisesRetention),
            }),
            SetActiveReplica => Entity(new CheckpointProtocol.SetActive(
                handle!.Name, number, pending.Deadline, handle.Incarnation, HasRemoteReplicas ? HostId.Remote : host)),
            AdministrationCommand order => new SessionEffect.Administer(number, order, pending.Deadline),
            IterationFinalize => throw new InvalidOperationException("The session itself ends an iteration."),
        };
    }

    private static long SizeOf(IReadOnlyList<SectionId> slice) => 256 + slice.Sum(section => 27L + section.Length);

    private static SessionEffect.ToAgent Query(PendingRequest pending, QueryBody body) => Agent(new ReplicaAgentProtocol.Query(
        pending.Number, pending.Handle!.Incarnation, body, pending.Deadline, pending.Command is IterationNext ? null : pending.Room)
    {
        // A follower learns of an unlink from its stream.
        FollowsName = pending.Handle.Opener.FollowsName && pending.Command is not (ScanLocal or LookupLocal or CatchUp),
    });

    private static ReplicaAgentProtocol.Track TrackOf(Track track, ulong number, IncarnationId incarnation) => track switch
    {
        TrackAndCompare => new ReplicaAgentProtocol.TrackFrom(number, incarnation, After: null),
        TrackFrom from => new ReplicaAgentProtocol.TrackFrom(number, incarnation, from.After),
        _ => new ReplicaAgentProtocol.Track(number, incarnation) { OnlyForWaiters = track.OnlyForWaiters },
    };

    private static SessionEffect.ToAgent Agent(ReplicaAgentProtocol.AgentCommand command) => new(command);

    private static SessionEffect.ToEntity Entity(CheckpointCommand command) => new(command);

    private OpenHandle? HandleOf(Command command, out SectionIteration? iteration, out bool isMissing)
    {
        iteration = null;
        var wanted = (command as HandleCommand)?.Handle;
        ulong? wantedIteration = command switch
        {
            IterationNext next => next.Iteration,
            IterationFinalize finalize => finalize.Iteration,
            _ => null,
        };
        if (wantedIteration is { } number)
            _iterations.TryGetValue(number, out iteration);
        var handle = wanted is { } key ? _handles.GetValueOrDefault(key) : iteration?.Handle;
        isMissing = handle is null && (wanted is not null || wantedIteration is not null);
        return handle;
    }

    private Refusal? CheckQuotas(Command command, OpenHandle? handle)
    {
        if (command is Close or IterationFinalize)
            return null; // They only give back.
        if (_pending.Count >= limits.OutstandingMax)
            return new Refusal(AisStatus.NoResources, $"{_pending.Count} requests outstanding, at most {limits.OutstandingMax} a client");

        // A handle that returns had its tracker before, and its program would hear of no change until memory is freed.
        var isNewTracker = command is Track { On: true } && !handle!.IsReattached;
        if ((command is Open or IterationInitialize || isNewTracker) && room.Memory.IsNearlyOver)
            return new Refusal(AisStatus.NoMemory, $"{host} has no memory for more handles, iterations and trackers");
        var opening = command is Open or Attach ? _pending.Count(pending => pending.Opener is not null) : 0;
        if (command is Open or Attach && _handles.Count + opening >= limits.HandlesMax)
            return new Refusal(AisStatus.NoResources, $"{_handles.Count + opening} handles, at most {limits.HandlesMax} a client");
        if (command is IterationInitialize && _iterations.Count >= limits.IterationsMax)
            return new Refusal(AisStatus.NoResources, $"{_iterations.Count} iterations, at most {limits.IterationsMax} a client");
        if (command is Change change && ContentOpCodec.TooBig(change.Op) is { } tooBig)
            return new Refusal(AisStatus.NoResources, tooBig); // From here it would be lost on its way to the orderer's host.
        if (command is Read { Elements.Count: > ContentOpCodec.ElementsMax and var count })
            return new Refusal(AisStatus.NoMemory, $"the vector has {count} elements, and one vector at most {ContentOpCodec.ElementsMax}");
        if (command is Read read && ReadCodec.SizeHint(read.Elements) is var size && size > LinkCodec.UpdateMaxBytes)
            return new Refusal(AisStatus.NoMemory, $"the read has {size} bytes, and one message between hosts at most {LinkCodec.UpdateMaxBytes}");
        var bytes = RequestBytes.Of(command);
        return _bytesInFlight + bytes > limits.InFlightBytesMax
            ? new Refusal(AisStatus.NoMemory, $"{_bytesInFlight} + {bytes} bytes in flight, at most {limits.InFlightBytesMax} a client")
            : null;
    }

    private Refusal? CheckOwned(Command command, OpenHandle? handle) =>
        IsEphemeral(command) && !_owned.Contains(handle!.Incarnation) && _owned.Count >= SessionOptions.OwnedCheckpointsMax
            ? new Refusal(AisStatus.NoResources, $"ephemeral sections in {_owned.Count} checkpoints, at most {SessionOptions.OwnedCheckpointsMax} a client")
            : null;

    /// <summary>A client gives up what is its own, whatever it says.</summary>
    private ContentOp Own(ContentOp op) => op is ContentOp.DeleteEphemeral delete ? delete with { Session = id } : op;

    private static bool IsEphemeral(Command command) =>
        command is Change { Op: ContentOp.CreateSection { Owner: not null } or ContentOp.Transaction { CreatesEphemeral: true } };

    private CheckpointName? NameOf(Command command) => command switch
    {
        Open open => ArgumentChecks.NameOf(open.Name, rules),
        Attach attach => ArgumentChecks.NameOf(attach.Name, rules) ?? attach.Name,
        Unlink unlink => ArgumentChecks.NameOf(unlink.Name, rules),
        _ => null,
    };
}

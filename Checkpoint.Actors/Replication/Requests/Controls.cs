using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Changes of existence, asked for by entities: brought to the orderer's host (a creation: to the creator's), which orders them as control updates or
/// hands the orderer over.
/// </summary>
internal sealed class Controls(
    MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Replicas replicas, ViewStart recovery, Quota quota, Requests requests)
{
    /// <summary>The highest id under which each host has asked this one to set an active replica.</summary>
    private readonly Dictionary<HostId, ulong> _lastSetActive = [];

    /// <summary>A new incarnation is ordered here.</summary>
    public Action<Replica> Created { get; set; } = _ => { };

    public void OnControl(HostId from, HostMessage.Control control) => requests.Submit(new ControlRequest(
        context, this, new(0, control.Incarnation, control.Body, Remaining.From(control.Remaining, context.Now)), caller: null) { Peer = from, Id = control.Id });

    public Handled OnAnswer(HostMessage.ControlAnswer answer)
    {
        if (requests.Sent(answer.Id) is not ControlRequest control)
            return Handled.Yes;

        // S16: that host refuses a message that comes too late, but an earlier one may have switched the replicas.
        if (answer.WasMoved || (answer.Status == AisStatus.TryAgain && control.Body is ControlBody.SetActive))
            requests.Hold(control, Pause);
        else
            control.Answer(new(answer.Status, answer.Reason) { Cause = answer.Cause });
        return Handled.Yes;
    }

    public void Go(ControlRequest control)
    {
        if (control.RestoresActiveIn is { } view && view != keeper.Number)
        {
            control.Answer(new(AisStatus.TryAgain, "the view has changed"));
            return;
        }

        if (IsOvertaken(control))
        {
            control.Moved();
            return;
        }

        var target = !recovery.IsStarted || !keeper.HasLease ? null : control.IsRemote ? context.Self : Target(control);
        if (target == context.Self && Run(control))
            return;
        if (control.IsRemote)
            control.Moved();
        else if (target is null || target == context.Self || !heartbeats.IsHeard(target))
            requests.Hold(control, Pause);
        else
            requests.Send(control, target, 2 * context.Options.Resend);
    }

    public void OnAdopted() => _lastSetActive.Clear();

    /// <summary>
    /// S21: a delayed or repeated message would undo a later choice of the active replica. A host that still waits for the answer asks
    /// again under a new id.
    /// </summary>
    private bool IsOvertaken(ControlRequest control)
    {
        if (control is not { IsRemote: true, Body: ControlBody.SetActive })
            return false;
        if (control.Id <= _lastSetActive.GetValueOrDefault(control.Peer!))
            return true;
        _lastSetActive[control.Peer!] = control.Id;
        return false;
    }

    private long Pause => 4 * context.Options.TickInterval;

    /// <summary>Who can do it; null when nobody can now, or it has just been answered.</summary>
    private HostId? Target(ControlRequest control)
    {
        if (replicas.Find(control.Incarnation) is { } replica)
            return replica.OrdererHost;
        switch (control.Body)
        {
            case var _ when recovery.IsRecovering:
                control.Answer(recovery.Unknown(control.Incarnation));
                return null;
            case ControlBody.Create create when keeper.Current!.Contains(create.State.NamedOrderer):
                return create.State.NamedOrderer;
            case ControlBody.Create create:
                control.Answer(new(AisStatus.TryAgain, $"{create.State.NamedOrderer} is not in view {keeper.Number}"));
                return null;
            case ControlBody.Delete when recovery.IsAllStarted():
                control.Answer(ContentResult.Ok);
                return null;
            case ControlBody.Delete:
                return null; // A host without the START might still bring it back.
            default:
                control.Answer(recovery.Unknown(control.Incarnation));
                return null;
        }
    }

    /// <returns>True when it is attached to an update that is to become stable, or answered; false when it has to be tried again, or elsewhere.</returns>
    private bool Run(ControlRequest control)
    {
        if (replicas.Find(control.Incarnation) is not { } replica)
            return control.Body is ControlBody.Create create && Create(control, create.State);
        if (replica.Orderer is not { IsCurrent: true } orderer)
            return false;
        return control.Body switch
        {
            ControlBody.Create => Attach(control, replica),
            ControlBody.Delete => Delete(control, replica, orderer),
            ControlBody.SetRetention set => set.Duration == replica.State.RetentionDuration
                ? Attach(control, replica)
                : Order(control, replica, orderer, new LogBody.Retention(set.Duration)),
            ControlBody.Raise raise => Raise(control, replica, orderer, raise.Limits),
            ControlBody.MarkUnlinked =>
                replica.State.Unlinked ? Attach(control, replica) : Order(control, replica, orderer, new LogBody.Unlinked()),
            ControlBody.AddReplica add => !replica.IsCollocated || replica.State.Replicas.Contains(add.Host)
                ? Attach(control, replica)
                : Order(control, replica, orderer, new LogBody.ReplicaAdded(add.Host)),
            ControlBody.SetActive set when set.To == HostId.Remote =>
                replica.State.IsRemoteActive ? Attach(control, replica) : Order(control, replica, orderer, new LogBody.RemoteActive()),
            ControlBody.SetActive set => SetActive(control, replica, orderer, set.To),
            ControlBody.SetNote set => SetNote(control, replica, orderer, set),
            ControlBody.Compare compare => Order(control, replica, orderer, new LogBody.Compare(compare.Asker, compare.Number)),
        };
    }

    /// <summary>Gives an orderer away (drain). False when nobody else is full, or it is closing already.</summary>
    public bool HandOver(Replica replica, HostId to, bool makesActive)
    {
        if (replica.Orderer is not { CanHandOver: true } orderer || !replica.FullHosts.Contains(to))
            return false;
        orderer.Order(new LogBody.HandOver(to, makesActive));
        orderer.Settle();
        return true;
    }

    public void OnHandOverConfirmed(IncarnationId incarnation, long sequence) =>
        Confirm(control => control.Incarnation == incarnation && control.HandOver == sequence);

    public void OnDropConfirmed(IncarnationId incarnation) =>
        Confirm(control => control.Incarnation == incarnation && control is { Stage: RequestStage.Taken, Body: ControlBody.Delete });

    private void Confirm(Func<ControlRequest, bool> isMeant)
    {
        foreach (var control in requests.Open.OfType<ControlRequest>().Where(isMeant).ToArray())
            control.Answer(ContentResult.Ok);
    }

    /// <summary>Answered when no host shows it any more, which is a little later than stable.</summary>
    private bool Delete(ControlRequest control, Replica replica, Orderer orderer)
    {
        if (!replica.IsDeleted && !orderer.CanOrder)
            return false;
        requests.Put(control, RequestStage.Taken);
        if (!replica.IsDeleted)
            orderer.Order(new LogBody.Deleted());
        orderer.Settle();
        return true;
    }

    /// <summary>A late note of an earlier run would hide that an entity runs, and nobody would start it again after a crash.</summary>
    private bool SetNote(ControlRequest control, Replica replica, Orderer orderer, ControlBody.SetNote set)
    {
        if (set.Note is not null && replica.NoteTerm != 0 && replica.NoteTerm != set.Term)
        {
            control.Answer(new(AisStatus.BadOperation, $"the entity of term {replica.NoteTerm} has started since"));
            return true;
        }

        if (set.Term == replica.NoteTerm && (set.Note is null) == (replica.NotedOpeners is null))
            return Attach(control, replica);
        if (!Order(control, replica, orderer, new LogBody.Noted(set.Term, set.Note)))
            return false;
        if (set.Note is { WakeAfter: not AisTime.End })
            context.Out(new MachineOutput.Publish(new ReplicaAgentProtocol.WakeUp(replica.Name, replica.WakeAt)));
        return true;
    }

    private bool Raise(ControlRequest control, Replica replica, Orderer orderer, LimitSet wanted)
    {
        if (replica.State.Limits.Covers(wanted))
            return Attach(control, replica);
        var limits = replica.State.Limits.Max(wanted);
        if (WhyNotRaise(replica, limits) is not { } refusal)
            return Order(control, replica, orderer, new LogBody.Raised(limits));
        control.Answer(refusal);
        return true;
    }

    private ContentResult? WhyNotRaise(Replica replica, LimitSet limits)
    {
        var present = replica.State.PresentAttributes;
        if (present.MaxSections == 1 && limits.MaxSections > 1)
            return new(AisStatus.BadOperation, $"{replica.Name} has only the default section, and cannot get others: use another name");
        if (present == RedisKeys.Attributes)
            return new(AisStatus.BadOperation, $"{replica.Name} is a Redis database, which has the service's highest limits already");
        if (limits.ApplyTo(present).Fault() is { } fault)
            return new(AisStatus.InvalidParam, fault);

        // Sessions and entities take the limits from their own host, and a commit does not wait for a host that is catching up.
        return keeper.Current!.Hosts.FirstOrDefault(host => !replica.FullHosts.Contains(host)) is { } behind
            ? new(AisStatus.TryAgain, $"{behind.Address} is still copying {replica.Name}")
            : null;
    }

    private bool SetActive(ControlRequest control, Replica replica, Orderer orderer, HostId to)
    {
        var isActive = replica.OrdererHost == to && (!replica.IsCollocated || replica.IsSynchronous || replica.State.Active == to);
        if (isActive && !orderer.IsClosing)
            return Attach(control, replica);
        if (!replica.FullHosts.Contains(to) || !keeper.Current!.Contains(to) || (!replica.IsSetAside && orderer.Aside.IsKnownAt(to)))
        {
            control.Answer(new(AisStatus.NotExist, $"{to} has no full replica"));
            return true;
        }

        if (!orderer.CanHandOver)
            return false;
        requests.Put(control, RequestStage.Taken);
        control.HandOver = orderer.Order(new LogBody.HandOver(to, MakesActive: true)).Sequence;
        orderer.Settle();
        return true;
    }

    private bool Create(ControlRequest control, IncarnationState state)
    {
        if (replicas.Dropped.Contains(state.Incarnation))
        {
            control.Answer(new(AisStatus.NotExist, $"incarnation {state.Incarnation} was deleted"));
            return true;
        }

        if (state.NamedOrderer != context.Self || keeper.Current!.Hosts.Any(replicas.LacksJournal))
            return false;
        if (replicas.Visible >= context.Options.IncarnationsMax)
        {
            control.Answer(new(AisStatus.NoResources, $"this host holds {replicas.Visible} checkpoints, which is its limit"));
            return true;
        }

        var usesReserve = ServiceCheckpoints.TreatmentOf(state.Name).Reserve != ReserveUse.None;
        if (!usesReserve && quota.WithoutMemory() is { } reason)
        {
            control.Answer(new(AisStatus.NoMemory, reason) { Cause = RefusalCause.MemoryFull });
            return true;
        }

        state = state with { Level = context.Options.Levels.Of(state.Name) };
        if (!usesReserve && quota.WithoutDisk(state.Level) is { } failing)
        {
            control.Answer(new(AisStatus.NoResources, failing) { Cause = RefusalCause.StoreFailing });
            return true;
        }

        var replica = replicas.Create(state, keeper.Current.Hosts);
        if (replica.IsSetAside)
        {
            replicas.Drop(replica, isForGood: false);
            control.Answer(new(AisStatus.Library, $"{state.Name} cannot be held by {context.Self}: its log says why"));
            return true;
        }

        replica.Orderer = new Orderer(
            context, replicas, replica, keeper.Current!, keeper.Current!.Hosts.Select(host => new FullHost(host, 0)), null, markKnown: 0);
        Order(control, replica, replica.Orderer, new LogBody.Created(state));
        Created(replica);
        return true;
    }

    private bool Order(ControlRequest control, Replica replica, Orderer orderer, LogBody body)
    {
        if (!orderer.CanOrder)
            return false;
        orderer.Order(body);
        Attach(control, replica);
        orderer.Settle();
        return true;
    }

    /// <summary>Answered when everything in the log is stable.</summary>
    private bool Attach(ControlRequest control, Replica replica)
    {
        var waiter = new Waiter(replica.Log.End, control, ContentResult.Ok, context.Now);
        requests.Put(control, RequestStage.Taken);
        if (replica.Mark >= replica.Log.End)
        {
            replicas.Acknowledge(replica, waiter);
            return true;
        }

        replica.Waiters.Enqueue(waiter);
        replica.Orderer?.SendGathered();
        return true;
    }
}

using Checkpoint.Actors.Content;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Brings the changes of this host's sessions to their orderers, here or elsewhere, at most once and each session's in its order.
/// <code>
///   Held --orderer is here--> Taken (log) --stable--> Answered
///    ^ '--orderer elsewhere--> Sent --answer--> Answered
///    |                          '--new view--> Asked --it is in a log, answer--> Answered
///    '-- moved, or not executed ---------------'  '--unknown--> TIMEOUT
/// </code>
/// Asked is the host that it was sent to. Where that is gone this host's own log says what became of it, when it has all that START rolls forward.
/// The primary is also asked about a change that stays in Sent. It repeats a lost answer, or is sent the change again.
/// </summary>
internal sealed class Changes(
    MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Replicas replicas, ViewStart recovery, Requests requests, ChangeExecutor executor)
{
    private readonly OutgoingChanges _early = new(null);

    /// <summary>Those with something held.</summary>
    private readonly HashSet<Replica> _active = [];

    /// <summary>Asked after, and nobody knows but this host's log: mostly what went to hosts that the view has not.</summary>
    private readonly HashSet<ChangeRequest> _lost = [];
    private ulong _lastOrder;
    private long _inquireAt;

    public void Submit(ReplicaAgentProtocol.Change command, object caller) =>
        requests.Submit(new ChangeRequest(context, this, command, caller, ++_lastOrder));

    public void Go(ChangeRequest change)
    {
        var replica = replicas.Find(change.Incarnation);
        change.Outgoing = replica?.Outgoing ?? _early;
        if (replica is not null && change.Outgoing is { Held.Count: 0, Turn.IsFree: true } && TryGo(replica, change))
            return; // Most have nobody before them.
        requests.Put(change, RequestStage.Held);
        if (replica is not null)
            _active.Add(replica);
        else if (keeper.HasLease)
            Sort();
    }

    /// <summary>Sends or orders what is held, as far as it may go now; a batch of it in one step.</summary>
    public void Pump(Replica replica) => replica.Outgoing.Turn.Take(context, () => PumpNext(replica));

    private bool PumpNext(Replica replica) =>
        replica.Outgoing.Held.Min is { } first && replicas.Find(replica.Id) == replica && TryGo(replica, first);

    /// <returns>False when it has to wait, as the first of all.</returns>
    private bool TryGo(Replica replica, ChangeRequest first)
    {
        var outgoing = replica.Outgoing;
        if (!recovery.IsStarted)
            return false;
        if (outgoing.IsAnySent && outgoing.SentUnder != (keeper.Number, replica.Tenure))
            return false; // What went to the orderer before must have ended first: a session's order.
        if (outgoing.ClosedUnder == (keeper.Number, replica.Tenure))
            return false;
        if (replica.OrdererHost != context.Self)
            return Send(replica, first);
        if (!CanOrder(replica) || ChangeExecutor.MustWait(replica, first.Command.Op))
            return false;
        if (ChangeExecutor.IsLong(replica, first.Command.Op))
        {
            Check(replica, first);
            return false;
        }

        Order(replica, first, null);
        return true;
    }

    private bool CanOrder(Replica replica) => keeper.HasLease && replica.Orderer is { CanOrder: true, HasRoom: true, Aside.IsUndecided: false };

    /// <summary>It stays the first of those held, unless its time is over by then.</summary>
    private void Check(Replica replica, ChangeRequest change) => executor.Check(replica, change.Command, verdict =>
    {
        if (replica.Outgoing.Held.Min == change && CanOrder(replica))
            Order(replica, change, verdict);
    });

    private void Order(Replica replica, ChangeRequest change, ContentVerdict? verdict)
    {
        requests.Put(change, RequestStage.Taken);
        executor.Order(replica, change, verdict);
    }

    private bool Send(Replica replica, ChangeRequest change)
    {
        if (!heartbeats.IsHeard(replica.OrdererHost))
            return false;
        replica.Outgoing.SentUnder = (keeper.Number, replica.Tenure);
        change.InquireAt = AnswerTime(change);
        (change.IsWatched, change.Seen) = (replica.IsFull, null);
        requests.Send(change, replica.OrdererHost, patience: AisTime.End); // It may be large, so the primary is asked before it is repeated.
        return true;
    }

    private long AnswerTime(ChangeRequest change) =>
        context.Now + context.Options.Resend + (change.Command.Op.DataBytes * context.Options.ResendPerByte);

    /// <summary>The primary has dropped all that followed the missing change. It executes a number once, so a late first copy does no harm.</summary>
    private void RepeatFrom(ChangeRequest missing)
    {
        for (var node = missing.InWindow; node is not null; node = node.Next)
        {
            node.Value.InquireAt = AnswerTime(node.Value);
            context.Send(node.Value.Peer!, node.Value.Message());
        }
    }

    private bool IsOverdue(ChangeRequest change) => change.InWindow is not null && context.IsResendDue(change.Peer!, change.InquireAt);

    public Handled OnAnswer(HostMessage.ChangeAnswer answer)
    {
        if (requests.Sent(answer.Id) is not ChangeRequest { Outgoing: { Replica: { } replica } outgoing } change)
            return Handled.Yes;
        if (answer.WasMoved)
        {
            outgoing.ClosedUnder = outgoing.SentUnder;
            Return(replica, change);
        }
        else
        {
            outgoing.Pass(change);
            var committed = CommittedBy(answer, change, replica);
            change.OrderedAs = answer.Sequence;
            change.Answer(answer.Result);
            replicas.Advance(replica, committed);
        }

        Pump(replica);
        return Handled.Yes;
    }

    /// <summary>
    /// The primary of a synchronous checkpoint acknowledges only what is committed. So this host can apply the change at once, and its
    /// client's next read does not wait until the primary sends the commit index.
    /// </summary>
    /// <returns>0 if the answer proves nothing.</returns>
    private long CommittedBy(HostMessage.ChangeAnswer answer, ChangeRequest change, Replica replica)
    {
        var isCurrent = answer.View == keeper.Number && recovery.IsStarted && replica.IsFull;
        return isCurrent && replica.IsSynchronous && answer.Result.Status == AisStatus.Ok ? change.Seen?.Sequence ?? 0 : 0;
    }

    public Handled OnFates(HostMessage.Fates fates)
    {
        HashSet<Replica> touched = [];
        foreach (var (id, fate) in fates.Changes)
        {
            if (fate == Fate.NotExecuted && requests.Sent(id) is ChangeRequest missing && IsOverdue(missing))
                RepeatFrom(missing);
            if (requests.Sent(id) is not ChangeRequest { Stage: RequestStage.Asked, Outgoing.Replica: { } replica } change)
                continue;
            touched.Add(replica);
            if (fate == Fate.Ordered)
                continue; // Its answer may get lost, so it is asked about until that is here.
            if (fate == Fate.NotExecuted)
                Return(replica, change);
            else if (change.Seen is not null)
                _lost.Add(change); // That host forgets what is stable.
            else
                change.Answer(new(AisStatus.Timeout, "the view changed while it was on its way"));
        }

        foreach (var replica in touched)
            Pump(replica);
        return Handled.Yes;
    }

    /// <summary>What was on its way is asked for after START: the host that it went to, or this host's log when that one is gone.</summary>
    public void OnAdopted(ChangeRequest change, View view)
    {
        _inquireAt = long.MinValue;
        if (change.Peer is not { } host)
            return;
        if (change.Stage == RequestStage.Sent)
            requests.Put(change, RequestStage.Asked);
        if (!view.Contains(host))
            _lost.Add(change);
    }

    public void OnStarted()
    {
        Sort();
        Settle();
        Inquire();
        foreach (var replica in _active.ToArray())
            Pump(replica);
    }

    /// <summary>The incarnation exists no more: what was sent to nobody finds nothing, of the rest nobody knows.</summary>
    public void OnGone(Replica replica)
    {
        _active.Remove(replica);
        foreach (var request in requests.Open.Where(request => request is ChangeRequest change && change.Outgoing == replica.Outgoing).ToArray())
            request.Answer(new(request.MayTakeEffect ? AisStatus.Timeout : recovery.Unknown(replica.Id).Status, "the checkpoint is gone"));
    }

    public void Tick()
    {
        Sort();
        _active.RemoveWhere(replica => replica.Outgoing.Held.Count == 0);
        foreach (var replica in _active)
        {
            Pump(replica);
            if (!_active.Contains(replica))
                break; // Deleted by what became stable; the rest has the next tick.
        }

        Settle();
        if (recovery.IsStarted && context.Now >= _inquireAt)
            Inquire();
    }

    /// <summary>
    /// Nobody else orders what a lost host was sent, and START cuts nothing off: what is not in the log by then was not done, and never will be.
    /// </summary>
    private void Settle()
    {
        if (_lost.Count == 0 || !recovery.IsStarted)
            return;
        var settled = _lost.Where(change => change.Stage != RequestStage.Asked || TrySettle(change)).ToHashSet();
        _lost.ExceptWith(settled);
        foreach (var replica in settled.Select(change => change.Outgoing?.Replica).OfType<Replica>().Distinct())
            Pump(replica);
    }

    /// <returns>False while this host's log lacks something.</returns>
    private bool TrySettle(ChangeRequest change)
    {
        if (change is not { IsWatched: true, Outgoing.Replica: { IsSetAside: false } replica })
            change.Answer(new(AisStatus.Timeout, $"{change.Peer} has not reported its outcome"));
        else if (change.Seen is { } entry ? replica.AcknowledgesAtCommit && replica.Mark < entry.Sequence : replica.Log.End < Math.Max(replica.StartEnd, replica.Tenure))
            return false;
        else if (change.Seen?.Sequence > replicas.SurvivesKillUpTo(replica))
            return false;
        else if (change.Seen is { } done)
            Acknowledge(replica, change, done);
        else if (replica.Outgoing.IsPassedOver(change))
            change.Answer(PassedOver(change));
        else
            Return(replica, change);
        return true;
    }

    /// <summary>
    /// The change was not applied, but a later one of its session may have been. Clients repeat a call after TRY_AGAIN, which could undo that later
    /// change. So only a conditional transaction gets that code: it has most likely lost a conflict, and its retry is checked again.
    /// </summary>
    private static ContentResult PassedOver(ChangeRequest change) =>
        change.Command.Op is ContentOp.Transaction { Conditions.Count: > 0 }
            ? new(AisStatus.TryAgain, "nothing was applied: the primary has changed")
            : new(AisStatus.Timeout, $"{change.Peer} has not reported its outcome");

    private void Acknowledge(Replica replica, ChangeRequest change, LogEntry done)
    {
        var result = ResultOf(change, (LogBody.Content)done.Body);
        requests.Put(change, RequestStage.Taken);
        if (replica.AcknowledgesAtCommit)
            replicas.Acknowledge(replica, new(done.Sequence, change, result, context.Now));
        else
            change.Answer(result);
    }

    private static ContentResult ResultOf(ChangeRequest change, LogBody.Content done) =>
        change.Command.Op is ContentOp.CreateSection { Id.Length: 0 } && done.Op is ContentOp.CreateSection made ? new(AisStatus.Ok, GeneratedId: made.Id) : ContentResult.Ok;

    /// <summary>Finds the incarnations of changes that came before START, or before this host had heard of them; without the lease nobody knows.</summary>
    private void Sort()
    {
        if (_early.Held.Count == 0 || !recovery.IsStarted)
            return;
        foreach (var change in _early.Held.ToArray())
            if (replicas.Find(change.Incarnation) is { } replica)
                Enter(replica, change);
            else if (keeper.HasLease)
                change.Answer(recovery.Unknown(change.Incarnation));
    }

    private void Inquire()
    {
        _inquireAt = context.Now + context.Options.Resend;
        var unanswered = requests.Open.OfType<ChangeRequest>().Where(change => change.Stage == RequestStage.Asked || IsOverdue(change));
        foreach (var host in unanswered.Except(_lost).OrderBy(change => change.Order).GroupBy(change => change.Peer!))
            context.Send(host.Key, new HostMessage.Inquire(keeper.Number, [.. host.Select(change => new ChangeKey(
                change.Id, change.Incarnation, change.Command.Session, change.Command.Number))]));
    }

    private void Enter(Replica replica, ChangeRequest change)
    {
        change.Outgoing = replica.Outgoing;
        _active.Add(replica);
    }

    /// <summary>It was not executed and never will be where it was sent to.</summary>
    private void Return(Replica replica, ChangeRequest change)
    {
        requests.Put(change, RequestStage.Held);
        _active.Add(replica);
        if (context.Now >= change.HeldUntil)
            change.OnLate();
    }
}

using Checkpoint.Actors.Content;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// The orderer's host: checks a change against all before it and numbers it, at most once. What it remembers of sessions on other hosts lives
/// a little longer than any deadline.
/// </summary>
internal sealed class ChangeExecutor(
    MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Replicas replicas, Quota quota, LimitRefusals limitRefusals)
{
    private readonly FencingNumbers _fencing = new(context, keeper);
    private readonly RetryPriority _priority = new();

    /// <summary>Changes that came before this host knew that it orders.</summary>
    private const int AheadMax = 4_096;

    private readonly Dictionary<(SessionId Session, IncarnationId Incarnation), SessionChanges> _numbers = [];
    private readonly List<(HostId From, HostMessage.Change Change)> _ahead = [];
    private readonly HashSet<Replica> _waited = [];
    private long _pruneAt;

    /// <summary>Says why a write is refused although its checkpoint may be sound; null if it is not.</summary>
    public required Func<Replica, ContentOp, ContentResult?> MoveRefusal { get; init; }

    /// <summary>No change waits for its turn.</summary>
    public bool IsEmpty => _waited.Count == 0;

    /// <summary>
    /// Must the change wait until the orderer has done with what it works on? A long vector waits until everything before it is applied, and
    /// what comes after it waits for it: nobody needs a head of so many sections. Where it must, updates that have gathered leave.
    /// </summary>
    public static bool MustWait(Replica replica, ContentOp op)
    {
        if (!IsHeldUp(replica, op))
            return false;
        replica.Orderer?.SendGathered();
        return true;
    }

    private static bool IsHeldUp(Replica replica, ContentOp op)
    {
        if (replica.Job is { HoldsOrder: true } || replica.Pending!.IsOpaque || replica.Orderer?.DeleteOrphans() == false)
            return true;
        return IsLong(replica, op)
            ? replica.Job is not null || replica.Pending.Changes > 0
            : (replica.Incoming.TryPeek(out var incoming) && IsLong(replica, incoming.Command.Op))
                || (replica.Outgoing.Held.Min is { } held && IsLong(replica, held.Command.Op));
    }

    /// <summary>So many elements that they are checked in slices, by <see cref="Check"/>.</summary>
    public static bool IsLong(Replica replica, ContentOp op) => op switch
    {
        ContentOp.Write write => ContentWork.Of(write.Elements.Count, 0) > replica.StepWorkMax,
        ContentOp.Transaction transaction => transaction.DeletesAll || ContentWork.Of(transaction.Count, 0) > replica.StepWorkMax,
        _ => false,
    };

    /// <summary>Checks a long vector or transaction in slices.</summary>
    /// <param name="then">Told once with the verdict to give to <see cref="Order"/>, unless the view changes before or the replica is gone.</param>
    public void Check(Replica replica, ReplicaAgentProtocol.Change change, Action<ContentVerdict> then)
    {
        replica.Orderer?.ExpireIfBehind();
        var step = BeginCheck(replica, change);
        replica.Job = new CheckJob(replica, elements => Step(replica, step, elements), context.Options.SliceWork, verdict =>
        {
            then(verdict);
            replicas.OnJobEnded(replica);
        });
        context.Jobs.Begin(replica.Job);
    }

    /// <summary>
    /// Numbers the change, or says why not. A refusal follows from what is ordered before it, and who hears of it may read at a host that has yet to get
    /// that: so it waits to be stable as well.
    /// </summary>
    /// <param name="verdict">Of a long vector or transaction; null when the change is to be checked now.</param>
    public void Order(Replica replica, ChangeRequest change, ContentVerdict? verdict)
    {
        var (result, sequence) = Enter(replica, change.Command, change.Peer ?? context.Self, verdict);
        change.OrderedAs = sequence;
        var toldAfter = sequence > 0 ? sequence : replica.Log.End;
        if (replica.AcknowledgesAtCommit && toldAfter > replica.Mark)
            replica.Waiters.Enqueue(new(toldAfter, change, result, context.Now));
        else
            change.Answer(result);
        replica.Orderer?.Settle();
    }

    /// <param name="host">Of the session that asks.</param>
    /// <returns>The result, and the sequence; 0 when it was refused.</returns>
    private (ContentResult Result, long Sequence) Enter(Replica replica, ReplicaAgentProtocol.Change change, HostId host, ContentVerdict? verdict)
    {
        if (verdict is null)
            replica.Orderer?.ExpireIfBehind();
        if (replica.IsSetAside)
            return (SetAsideText.Result(replica), 0);
        if (change.FollowsName && replica.State.Unlinked)
            return (new(AisStatus.BadHandle, OwnOpenFlags.UnlinkedReason(replica.Name)) { Cause = RefusalCause.Unlinked }, 0);
        if (MoveRefusal(replica, change.Op) is { } moved)
            return (moved, 0);
        if (change.Term is { } term && TermCheck.Refusal(replicas, replica, term) is { } fenced)
            return (fenced, 0);
        if (PastExpirations.Judge(change.Op, change.Past, context.Wall) is not { } op)
            return (new(AisStatus.InvalidParam, "the expiration time is past"), 0);
        if (replica.LacksActive && !change.NeedsNoActive)
            return (new(AisStatus.NotExist, $"{replica.State.Name} has no active replica") { Cause = RefusalCause.NoActiveReplica }, 0);
        if (op is ContentOp.CreateSection { Owner: not null } create)
        {
            if (_fencing.TakeRaise(replica) is { } raise && Judge(replica, raise, null).Concrete is { } floor)
                quota.Count(replica.Orderer!.Order(new LogBody.Content(floor, default, 0, 0)), replica.Orderer);
            op = create with { Owner = _fencing.Owner(replica, change.Session, host) };
        }

        var (result, concrete, growth) = op is ContentOp.Transaction transaction
            ? Judge(replica, change.Session, transaction, verdict)
            : Judge(replica, op, verdict);
        if (result.Status == AisStatus.NoSpace)
            limitRefusals.OnNoSpace(replica, op, result.ErroneousIndex);
        if (concrete is null)
            return (result, 0);
        if (concrete is ContentOp.Transaction { CreatesEphemeral: true } creating)
            concrete = OwnedBy(creating, _fencing.Owner(replica, change.Session, host));
        limitRefusals.OnUpdate(replica.Id, concrete);
        var orderer = replica.Orderer!;
        var entry = orderer.Order(new LogBody.Content(concrete, change.Session, change.Handle, change.Number));
        quota.Count(entry, orderer);
        quota.CountHoles(replica, entry, growth);
        return (result, entry.Sequence);
    }

    private static ContentOp.Transaction OwnedBy(ContentOp.Transaction transaction, SectionOwner owner)
    {
        return transaction with { Changes = [.. transaction.Changes.Select(Own)] };

        ContentOp Own(ContentOp op) => op is ContentOp.CreateSection { Owner: not null } create ? create with { Owner = owner } : op;
    }

    /// <returns>What checks so many more elements.</returns>
    private Func<long, ContentVerdict?> BeginCheck(Replica replica, ReplicaAgentProtocol.Change change)
    {
        if (change.Op is not ContentOp.Transaction transaction)
        {
            var vector = replica.Table!.BeginCheck(replica.Pending!);
            return elements => vector.Step((ContentOp.Write)change.Op, elements);
        }

        var expiryTime = _priority.ExpiryTimeOf(replica.Id, change.Session, transaction) ?? context.Wall;
        var check = new TransactionCheck(transaction, replica.Table!.Attributes, replica.Pending!, expiryTime);
        return elements => check.Step(elements) is { } verdict ? verdict with { ExpiryTime = expiryTime } : null;
    }

    private ContentVerdict? Step(Replica replica, Func<long, ContentVerdict?> step, long elements)
    {
        try
        {
            return step(elements);
        }
        catch (Exception e)
        {
            return ContentVerdict.Refused(new(AisStatus.Library, replicas.CallFailed(replica, "The check of a long vector", e)));
        }
    }

    private ContentVerdict Judge(Replica replica, SessionId session, ContentOp.Transaction transaction, ContentVerdict? verdict)
    {
        if (transaction.NeedsLink && replica.State.Unlinked)
            return ContentVerdict.Refused(new(AisStatus.BadOperation, $"{replica.Name} is unlinked"));

        // Only this host's clock ends a section. So no condition holds on one that is due here, and another host can ask whether it is.
        var expiry = verdict is null ? replica.Pending!.ExpiryBefore(transaction, context.Wall, context.Options.BatchMax) : verdict.Value.Expiry;
        var isRetry = _priority.ExpiryTimeOf(replica.Id, session, transaction) is not null;
        if (_priority.MustYield(replica.Id, session, transaction) || (expiry is not null && !isRetry && _priority.MustYield(replica.Id, expiry)))
            return ContentVerdict.Refused(
                new(AisStatus.TryAgain, "nothing was applied: another session is retrying a transaction on these sections"));
        if (expiry is not null)
            replica.Orderer!.Order(new LogBody.Content(expiry, default, 0, 0));
        var judged = Judge(replica, transaction, verdict);
        _priority.OnChecked(replica.Id, session, transaction, judged.Result.Status, context.Now, verdict?.ExpiryTime);
        replica.Orderer!.ExpiryPausedUntil = _priority.ExpiryPausedUntil(replica.Id);
        return judged;
    }

    /// <summary>A check that throws refuses the change: it enters no log, and nothing has changed.</summary>
    private ContentVerdict Judge(Replica replica, ContentOp op, ContentVerdict? verdict)
    {
        try
        {
            context.Options.ContentFault?.Invoke(ContentStep.Check, replica.Name, op);
            var judged = verdict ?? replica.Table!.Check(op, replica.Pending!, context.NextRandom);
            return judged.Concrete is { } concrete && Room(replica, concrete, judged.GrowthBytes) is { } refused
                ? ContentVerdict.Refused(refused)
                : judged;
        }
        catch (Exception e)
        {
            return ContentVerdict.Refused(new(AisStatus.Library, replicas.CallFailed(replica, $"The check of a {op.GetType().Name}", e)));
        }
    }

    /// <param name="growth">Bytes by which sections get longer.</param>
    private ContentResult? Room(Replica replica, ContentOp concrete, long growth)
    {
        if (ContentOpCodec.TooBig(concrete) is { } tooBig)
            return new(AisStatus.NoResources, tooBig);

        // J3: a full cluster must still close and unlink. Only a new name needs room, and it may use the reserve.
        if (replica.IsJournal && concrete is not ContentOp.CreateSection)
            return null;

        var treatment = ServiceCheckpoints.TreatmentOf(replica.Name);
        var mayUseReserve = growth > 0 && treatment.Reserve != ReserveUse.None && growth <= treatment.ReserveGrowthMaxBytes;
        var grows = growth > 0 && !replica.IsJournal && !mayUseReserve;
        if (grows && quota.WithoutMemory() is { } exhausted)
            return new(AisStatus.NoMemory, exhausted) { Cause = RefusalCause.MemoryFull };
        if (grows && quota.WithoutDisk(replica.State.Level) is { } failing)
            return new(AisStatus.NoResources, failing) { Cause = RefusalCause.StoreFailing };
        var demand = Quota.DemandOf(concrete, growth);
        var use = grows ? ReserveUse.None : mayUseReserve ? treatment.Reserve : ReserveUse.All;
        return (grows || use == ReserveUse.Half || concrete.DataBytes > 0) && quota.Refuse(demand, use) is { } reason
            ? new((growth == 0 || mayUseReserve) && quota.FitsReserve(demand) ? AisStatus.TryAgain : AisStatus.NoResources, reason)
            {
                Cause = RefusalCause.MemoryFull,
            }
            : null;
    }

    public void OnChange(HostId from, HostMessage.Change change)
    {
        var replica = replicas.Find(change.Incarnation);
        if (replica is null ? !replicas.Dropped.Contains(change.Incarnation) : replica.Tenure < change.Tenure)
        {
            // This host has yet to hear that it orders; nothing is said before it has.
            if (_ahead.Count < AheadMax)
                _ahead.Add((from, change));
            return;
        }

        // It may have been executed already, and this is its echo: then "moved" would be a lie.
        var key = (change.Session, change.Incarnation);
        if (_numbers.TryGetValue(key, out var numbers) && change.Number <= numbers.Last)
            return;

        if (replica?.Orderer is not { IsClosing: false } || replica.Tenure != change.Tenure)
        {
            // Nothing is remembered of its number: in this tenure it cannot be executed any more.
            context.Send(from, new HostMessage.ChangeAnswer(keeper.Number, change.Id, true, HostRequest.NotHere));
            return;
        }

        // An earlier change of the session was lost. Its host will send both again, in their order.
        if (change.Window?.Previous > (numbers?.Last ?? 0))
            return;

        if (numbers is null)
        {
            numbers = new();
            _numbers.Add(key, numbers);
        }

        var command = new ReplicaAgentProtocol.Change(
            change.Number, change.Incarnation, change.Session, change.Handle, change.Op, Admit(from, change, numbers))
        {
            Past = change.Past,
            NeedsNoActive = change.NeedsNoActive,
            Term = change.Term,
            FollowsName = change.FollowsName,
            WantsSequence = change.WantsSequence,
        };
        Enter(replica, new ChangeRequest(context, null, command, caller: null, tenure: change.Tenure)
        {
            Peer = from,
            Id = change.Id,
            AnswerKeeper = numbers,
            AwaitsLeaseUntil = context.Now + Math.Min(context.Options.Detection, Saturating.Subtract(command.Deadline, context.Now) / 2),
        });
    }

    /// <summary>This host may have become the one that changes were sent to.</summary>
    public void OnOrdererChanged(Replica replica)
    {
        Pump(replica);
        if (_ahead.Count == 0)
            return;
        var mine = _ahead.Where(pair => pair.Change.Incarnation == replica.Id).ToArray();
        _ahead.RemoveAll(pair => pair.Change.Incarnation == replica.Id);
        foreach (var (from, change) in mine)
            OnChange(from, change);
    }

    /// <summary>What waited has not been executed, and says so when it is asked after.</summary>
    public void OnAdopted()
    {
        _ahead.Clear();
        _priority.OnAdopted();
        foreach (var replica in replicas.Active)
            while (replica.Incoming.TryDequeue(out var incoming))
                Forget(incoming);
    }

    /// <summary>The changes that waited, as far as they may go now, in the order in which they came; a batch of them in one step.</summary>
    public void Pump(Replica replica) => replica.IncomingTurn.Take(context, () => PumpNext(replica));

    private bool PumpNext(Replica replica) => replica.Incoming.TryPeek(out var first) && TryGo(replica, first);

    /// <returns>False when it has to wait, as the first of all.</returns>
    private bool TryGo(Replica replica, ChangeRequest change)
    {
        var op = change.Command.Op;
        if (replica.Orderer is not { IsClosing: false } orderer || replica.Tenure != change.Tenure)
        {
            Forget(Take(replica, change));
            change.Moved();
            return true;
        }

        if (MustWait(replica, op) || AwaitsLease(change))
            return false;
        if (IsLong(replica, op) && WhyNot(replica, orderer, change) is null)
        {
            Check(replica, change);
            return false;
        }

        Execute(replica, orderer, change, null);
        return true;
    }

    private void Check(Replica replica, ChangeRequest change) => Check(replica, change.Command, verdict =>
    {
        if (replica.Incoming.TryPeek(out var first) && first == change && replica.Orderer is { IsClosing: false } orderer && !AwaitsLease(change))
            Execute(replica, orderer, change, verdict);
    });

    /// <summary>
    /// A reset connection costs the lease for a moment. If the change were refused, the next one of its session could arrive after that
    /// moment, and overtake it.
    /// </summary>
    private bool AwaitsLease(ChangeRequest change) => !keeper.HasLease && context.Now < change.AwaitsLeaseUntil;

    /// <summary>The incarnation is deleted; who asks again finds that out.</summary>
    public void OnGone(Replica replica)
    {
        while (replica.Incoming.TryDequeue(out var change))
            change.Moved();
    }

    /// <summary>What became of unanswered changes. One of an earlier view that this host has not executed it never will: it refuses what older views send.</summary>
    public Handled OnInquire(HostId from, HostMessage.Inquire inquire)
    {
        Dictionary<IncarnationId, HashSet<(SessionId Writer, ulong Number)>> ordered = [];
        var refusals = UnansweredRefusals(from, inquire);
        var answered = RepeatAnswers(from, inquire);
        var fates = inquire.Changes
            .Where(key => !refusals.Contains(key.Id) && !answered.Contains(key.Id))
            .Select(key => new ChangeFate(key.Id, FateOf(key, ordered)));
        context.Send(from, new HostMessage.Fates(keeper.Number, [.. fates]));
        return Handled.Yes;
    }

    /// <returns>The ids of the changes that had an answer.</returns>
    private HashSet<ulong> RepeatAnswers(HostId to, HostMessage.Inquire inquire)
    {
        var asked = inquire.Changes.Select(key => key.Id).ToHashSet();
        var answers = inquire.Changes.Select(key => (key.Session, key.Incarnation)).Distinct()
            .SelectMany(session => _numbers.GetValueOrDefault(session)?.Answers ?? [])
            .Where(answer => asked.Contains(answer.Id))
            .ToList();
        answers.ForEach(answer => context.Send(to, answer));
        return [.. answers.Select(answer => answer.Id)];
    }

    /// <summary>A refusal is in no log, but it is sent when the updates before it are committed. Until then its host goes on asking.</summary>
    private HashSet<ulong> UnansweredRefusals(HostId from, HostMessage.Inquire inquire) =>
    [
        .. inquire.Changes.Select(key => key.Incarnation).Distinct()
            .SelectMany(incarnation => replicas.Find(incarnation)?.Waiters ?? [])
            .Where(waiter => waiter.Request is ChangeRequest { OrderedAs: 0 } && waiter.Request.Peer == from)
            .Select(waiter => waiter.Request.Id),
    ];

    public void Tick()
    {
        const long Margin = 5 * AisTime.NanosecondsPerSecond;
        _priority.Tick(context.Now);
        foreach (var replica in _waited.ToArray())
            Pump(replica); // What it waited for may have been given up.
        _waited.RemoveWhere(replica => replica.Incoming.Count == 0);
        if (context.Now < _pruneAt)
            return;
        _pruneAt = context.Now + AisTime.NanosecondsPerSecond;
        foreach (var (key, numbers) in _numbers.ToArray())
            if (context.Now > numbers.Deadline + Margin)
                _numbers.Remove(key);
    }

    private void Enter(Replica replica, ChangeRequest change)
    {
        if (replica.Incoming.Count == 0 && replica.IncomingTurn.IsFree && TryGo(replica, change))
            return; // Most have nobody before them.
        if (replica.Incoming.Count >= AheadMax)
        {
            change.Answer(new(AisStatus.TryAgain, $"nothing was applied: {AheadMax} changes wait already"));
            return;
        }

        replica.Incoming.Enqueue(change);
        _waited.Add(replica);
    }

    private void Execute(Replica replica, Orderer orderer, ChangeRequest change, ContentVerdict? verdict)
    {
        Take(replica, change);
        if (WhyNot(replica, orderer, change) is { } why)
            change.Answer(new(AisStatus.TryAgain, $"nothing was applied: {why}"));
        else
            Order(replica, change, verdict);
    }

    /// <summary>It is the first of those that waited, or has just come.</summary>
    private static ChangeRequest Take(Replica replica, ChangeRequest change)
    {
        if (replica.Incoming.Count > 0)
            replica.Incoming.Dequeue();
        return change;
    }

    private string? WhyNot(Replica replica, Orderer orderer, ChangeRequest change)
    {
        if (context.Now >= change.Deadline)
            return "it came after its deadline";
        if (!keeper.HasLease)
            return $"{context.Self} has no lease of view {keeper.Number}";
        if (!orderer.IsCurrent)
            return "the log is being rolled forward";
        if (orderer.Aside.IsUndecided)
            return $"{context.Self} has quarantined its replica, and looks for a host that has the content";
        return orderer.HasRoom ? null : $"{replica.Log.Bytes} bytes of updates are not committed yet";
    }

    /// <summary>A session's numbers go up only, and a number that is then refused is remembered too.</summary>
    /// <returns>The deadline by this host's clock.</returns>
    private long Admit(HostId from, HostMessage.Change change, SessionChanges numbers)
    {
        var latest = context.Now + context.Options.ChangeTimeMax;
        var deadline = heartbeats.Of(from).ClockOffset is { } offset && change.Deadline != AisTime.End
            ? Math.Min(Saturating.Add(change.Deadline, offset), latest)
            : latest;
        numbers.Last = change.Number;
        numbers.Deadline = Math.Max(numbers.Deadline, deadline);
        numbers.ForgetAnswersBefore(change.Window?.Oldest ?? 0);
        return deadline;
    }

    /// <summary>One that waited is not done here: it may come again, in another view or when this host orders once more.</summary>
    private void Forget(ChangeRequest change)
    {
        var key = (change.Command.Session, change.Incarnation);
        if (_numbers.TryGetValue(key, out var numbers) && numbers.Last >= change.Command.Number)
            numbers.Last = change.Command.Number - 1;
    }

    /// <param name="ordered">Filled when an incarnation is first asked for: a log is walked once, however many changes are asked for.</param>
    private Fate FateOf(ChangeKey key, Dictionary<IncarnationId, HashSet<(SessionId Writer, ulong Number)>> ordered)
    {
        if (!_numbers.TryGetValue((key.Session, key.Incarnation), out var numbers) || numbers.Last < key.Number)
            return Fate.NotExecuted;
        if (!ordered.TryGetValue(key.Incarnation, out var pending))
            ordered.Add(key.Incarnation, pending = replicas.Find(key.Incarnation) is { } replica ? [.. PendingOf(replica)] : []);
        return pending.Contains((key.Session, key.Number)) ? Fate.Ordered : Fate.Unknown;
    }

    private static IEnumerable<(SessionId Writer, ulong Number)> PendingOf(Replica replica)
    {
        for (var sequence = Math.Max(replica.Log.First, replica.Mark + 1); sequence <= replica.Log.End; sequence++)
            if (replica.Log[sequence].Body is LogBody.Content content)
                yield return (content.Writer, content.Number);
    }
}

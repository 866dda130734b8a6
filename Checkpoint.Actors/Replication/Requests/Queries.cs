using Checkpoint.Actors.Content;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Transit;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Reads. Synchronous checkpoints: from the own table, behind what was in the log when the read came. Asynchronous ones: at the active, the
/// head of its log. Nothing is answered without the lease, checked as it is answered.
/// </summary>
internal sealed class Queries(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Replicas replicas, ViewStart recovery, Requests requests)
{
    /// <summary>Bytes that one part of an iteration shows.</summary>
    private const long ShownWorkMax = 256 * 1024;

    /// <summary>Bytes that <see cref="TryLookup"/> copies while the agent may be waiting.</summary>
    private const long LookupBytesMax = 64 * 1024;

    private readonly HashSet<Replica> _waiting = [];

    private QueryJobs Jobs => field ??= new QueryJobs(context, keeper, replicas, requests, Serve, Wait);

    /// <summary>
    /// Writes what <see cref="Serve"/> would answer at once with data, each element as its u32 length and its bytes, and changes nothing. False
    /// leaves the read to it: an error, a pending change that touches a section, an orderer elsewhere, too many bytes. The lease is the caller's
    /// to check, afterwards.
    /// </summary>
    public bool TryRead(IncarnationId incarnation, ReadOnlySpan<ReadRequest.Element> elements, WireWriter to, int bytesMax)
    {
        if (!recovery.IsStarted || replicas.Find(incarnation) is not { IsFull: true, IsDeleted: false, Table: { } table } replica)
            return false;
        if (replica.State.Unlinked)
            return false; // Only the session knows whether the handle follows the name.
        if (!replica.IsSynchronous && (replica.LacksActive || replica.Orderer is not { IsCurrent: true }))
            return false;
        foreach (var element in elements)
        {
            var id = element.Id.Span;
            if (replica.Pending!.TouchesBytes(id) || table.Find(id) is not { Exists: true } section || !TableReader.IsPlain(element, section.Outline, table.Attributes))
                return false;
            var length = (int)Math.Min(section.Outline.LengthIn(element.Range), bytesMax);
            if (element.HasHead)
            {
                to.U32(SectionHead.SizeBytes);
                to.Raw(new SectionHead(section.Outline.Sequence, section.Outline.ExpirationTime, section.Outline.LastUpdate).ToArray());
                bytesMax -= sizeof(uint) + SectionHead.SizeBytes;
            }

            bytesMax -= sizeof(uint) + length;
            if (bytesMax < 0)
                return false;
            to.U32((uint)length);
            section.CopyTo(element.Offset, to.Space(length));
            if (elements.Length == 1)
                replica.Shown?.Show(incarnation, id, section, table.Attributes.MaxSectionSize);
        }

        return elements.Length > 0;
    }

    /// <summary>As <see cref="TryRead"/>, for a lookup of the first bytes of one section in a synchronous checkpoint.</summary>
    /// <param name="state">The table's sequence: lookups that get the same one have seen one state.</param>
    public FoundSection? TryLookup(IncarnationId incarnation, SectionId id, long bytes, out long state)
    {
        state = 0;
        if (!recovery.IsStarted
            || replicas.Find(incarnation) is not { IsFull: true, IsSynchronous: true, IsDeleted: false, Table: { } table } replica
            || replica.IsSetAside || replica.State.Unlinked)
            return null;
        if (replica.Pending!.Touches(id))
            return null;
        state = table.Sequence;
        if (table.Find(id.Bytes.Span) is not { Exists: true } section)
            return new(SectionFacts.Absent, default);
        var length = Math.Min(section.Outline.Size, bytes);
        if (section.Outline.IsCorrupted || length > LookupBytesMax)
            return null;
        var data = new byte[length];
        section.CopyTo(0, data);
        return new(section.Outline.Facts, data);
    }

    /// <summary>
    /// A range of one section as it is committed here, whatever is pending. It may be stale, so it counts only if the section has the
    /// sequence that a lookup has found.
    /// </summary>
    public FoundSection? TryPeek(IncarnationId incarnation, SectionId id, long offset, int bytes)
    {
        if (replicas.Find(incarnation) is not { IsFull: true, IsSetAside: false, IsPublishing: false, IsDeleted: false, Table: { } table })
            return null;
        if (table.Find(id.Bytes.Span) is not { Exists: true } section)
            return new(SectionFacts.Absent, default);
        var length = Math.Clamp(section.Outline.Size - offset, 0, bytes);
        if (section.Outline.IsCorrupted || length > LookupBytesMax)
            return null;
        var data = new byte[length];
        if (length > 0)
            section.CopyTo(offset, data);
        return new(section.Outline.Facts, data);
    }

    /// <inheritdoc cref="BookkeepingRanges.Covers"/>
    /// <returns>Null if this host has yet to apply the last one.</returns>
    public bool? TryIsBookkeeping(IncarnationId incarnation, SectionId id, long first, long last)
    {
        if (replicas.Find(incarnation) is not { IsFull: true, IsSetAside: false, IsDeleted: false, Table: { } table } replica)
            return false;
        var applied = replica.IsPublishing ? table.Sequence - 1 : table.Sequence;
        return applied < last ? null : table.Bookkeeping.Covers(id, first, last);
    }

    /// <summary>The last update that may have deleted the section, and the last one that this host has applied.</summary>
    public (long Deleted, long Applied) LastDeletionOf(IncarnationId incarnation, SectionId id) =>
        replicas.Find(incarnation) is { IsFull: true, IsSetAside: false, IsDeleted: false, Table: { } table } replica
            ? (table.WatchDeletionOf(id), replica.IsPublishing ? table.Sequence - 1 : table.Sequence)
            : (long.MaxValue, 0);

    /// <summary>Sections as they are committed here. After a lookup of them, that state is at least as new as the lookup's.</summary>
    public ISectionSnapshot? TrySnapshot(IncarnationId incarnation, IReadOnlyCollection<SectionId>? ids) =>
        replicas.Find(incarnation) is { IsFull: true, IsSetAside: false, IsPublishing: false, IsDeleted: false, Table: { } table }
            ? new SectionSnapshot(table, ids)
            : null;

    public void OnQuery(HostId from, HostMessage.Query query) => requests.Submit(new QueryRequest(
        context, this, new(0, query.Incarnation, query.Body, Remaining.From(query.Remaining, context.Now)), caller: null) { Peer = from, Id = query.Id });

    public Handled OnAnswer(HostMessage.QueryAnswer answer)
    {
        if (requests.Sent(answer.Id) is not QueryRequest query)
            return Handled.Yes;
        if (answer.WasMoved)
            requests.Hold(query);
        else
            query.Answer(Counted(answer.Result, query.Room));
        return Handled.Yes;
    }

    /// <summary>How much another host answers is known when it is here; the links bound what is on its way until then.</summary>
    private static QueryResult Counted(QueryResult result, Reservation? room) => result switch
    {
        QueryResult.Read read when room?.TryReserve(read.Data.Sum(data => (long)data.Length)) == false =>
            new QueryResult.Refused(AisStatus.NoMemory, room.Refused),
        QueryResult.Listed listed when room?.TryReserve(listed.Ids.Bytes) == false =>
            new QueryResult.Refused(AisStatus.NoResources, room.Refused),
        _ => result,
    };

    /// <summary>Reads that waited for the mark; a batch of them in one step.</summary>
    public void OnMarkMoved(Replica replica)
    {
        if (replica.WaitingReads.Count == 0 || replica.IsServing)
            return;
        List<QueryRequest> due = [];
        replica.WaitingReads.RemoveAll(query =>
        {
            var isDue = due.Count < context.Options.BatchMax && query.WaitFor <= replica.Mark;
            if (isDue)
                due.Add(query);
            return isDue;
        });
        foreach (var query in due)
            Serve(query);
        if (due.Count < context.Options.BatchMax)
            return;
        replica.IsServing = true;
        context.Jobs.Begin(new BatchJob(() =>
        {
            replica.IsServing = false;
            OnMarkMoved(replica);
        }));
    }

    public void OnStopped(Replica replica) => Jobs.OnGone(replica);

    public void OnGone(Replica replica)
    {
        Jobs.OnGone(replica);
        foreach (var query in replica.WaitingReads)
            Serve(query);
        replica.WaitingReads.Clear();
    }

    /// <summary>A new view, or none any more: the requests that were served go on or end by themselves.</summary>
    public void Stop()
    {
        Jobs.Stop();
        foreach (var replica in _waiting)
            replica.WaitingReads.Clear();
        _waiting.Clear();
    }

    /// <summary>Reads that waited for longer than they may have been answered.</summary>
    public void Forget()
    {
        foreach (var replica in _waiting)
            replica.WaitingReads.RemoveAll(query => query.Stage == RequestStage.Answered);
        _waiting.RemoveWhere(replica => replica.WaitingReads.Count == 0);
    }

    private void Wait(QueryRequest query, Replica replica)
    {
        requests.Put(query, RequestStage.Taken);
        replica.WaitingReads.Add(query);
        _waiting.Add(replica);
        replica.Orderer?.SendGathered();
        if (query.Body is QueryBody.Lookup || IsOfFollower(query.Body))
            AwaitedCommits.Ask(context, keeper.Current!, replica, query.WaitFor);
    }

    public void Serve(QueryRequest query)
    {
        if (query.Stage == RequestStage.Answered)
            return; // Its deadline passed while it waited.
        query.IsWorkedOn = false;
        if (!recovery.IsStarted)
        {
            if (!TryConfirmOwner(query))
                requests.Hold(query);
        }
        else if (replicas.Find(query.Incarnation) is not { } replica)
        {
            if (keeper.HasLease)
                query.Answer(recovery.Unknown(query.Incarnation));
            else
                requests.Hold(query); // Perhaps a later view has it.
        }
        else if (query.FollowsName && replica.State.Unlinked)
            query.Answer(
                new ContentResult(AisStatus.BadHandle, OwnOpenFlags.UnlinkedReason(replica.Name)) { Cause = RefusalCause.Unlinked });
        else if (replica is { IsSynchronous: true, IsFull: true, IsSetAside: false } && query.Body is not QueryBody.Synchronize)
            ServeStable(query, replica);
        else if (query.Body is ReplicaAgentProtocol.TakeSnapshot or ReplicaAgentProtocol.ScanLocal)
            ServeSnapshot(query, replica);
        else if (IsOfFollower(query.Body))
            ServeFollower(query, replica);
        else if (replica.Orderer is { } orderer)
            ServeHead(query, replica, orderer);
        else if (query.IsRemote)
            query.Moved();
        else if (heartbeats.IsHeard(replica.OrdererHost))
            requests.Send(query, replica.OrdererHost, context.Options.Resend + TravelTime(query));
        else
            requests.Hold(query);
    }

    /// <summary>Before the view's START: for who asked when this host had no lease of the view yet.</summary>
    public void ConfirmOwners()
    {
        foreach (var query in requests.Held.OfType<QueryRequest>().ToArray())
            TryConfirmOwner(query);
    }

    /// <summary>
    /// A view that leaves out a silent host starts a whole lease later, and no active program can wait that long. Nor need it: only a view without this host
    /// takes the sections of its sessions away, and that one waits for the lease. Any other deletion that is stable is in this full replica's log.
    /// </summary>
    private bool TryConfirmOwner(QueryRequest query)
    {
        if (query.Body is not QueryBody.FindOwner asked || !keeper.HasLease
            || replicas.Find(query.Incarnation) is not { IsFull: true, Table: { } table } replica || IsTouched(replica, asked)
            || table.Outline(asked.Id)?.Owner is not { } owner || owner.Host != context.Self)
            return false;
        query.Answer(new QueryResult.OwnerFound(owner));
        return true;
    }

    private void ServeSnapshot(QueryRequest query, Replica replica)
    {
        if (replica is { IsFull: true, IsSetAside: false })
            ServeStable(query, replica);
        else
            query.Answer(new ContentResult(AisStatus.BadOperation, $"this host's replica of {replica.Name} is incomplete or quarantined"));
    }

    private static bool IsOfFollower(QueryBody body) =>
        body is ReplicaAgentProtocol.LoadLocal or ReplicaAgentProtocol.LookupLocal or ReplicaAgentProtocol.CatchUp;

    /// <summary>A replica that cannot serve refuses as it refuses a tracker.</summary>
    private void ServeFollower(QueryRequest query, Replica replica)
    {
        if (!replica.IsFull)
            query.Answer(new ContentResult(AisStatus.TryAgain, "this host's replica is catching up"));
        else if (replica.IsSetAside)
            query.Answer(SetAsideText.Result(replica));
        else
            ServeStable(query, replica);
    }

    private void ServeStable(QueryRequest query, Replica replica)
    {
        if (query.WaitFor < 0)
            query.WaitFor = IsTouched(replica, query.Body) ? replica.Log.End : 0;
        if (replica.IsPublishing && IsTouched(replica, query.Body))
            query.WaitFor = Math.Max(query.WaitFor, replica.Mark + 1); // Else it would see a part of that update.
        if (replica.Mark < query.WaitFor)
            Wait(query, replica);
        else if (!keeper.HasLease)
            requests.Hold(query);
        else
        {
            Show(query, replica);
            Jobs.Read(query, replica, pending: null);
        }
    }

    private void ServeHead(QueryRequest query, Replica replica, Orderer orderer)
    {
        if (!keeper.HasLease || !orderer.IsCurrent)
        {
            requests.Hold(query);
            return;
        }

        if (replica.IsSetAside)
        {
            if (orderer.Aside.IsUndecided)
                requests.Hold(query);
            else
                query.Answer(SetAsideText.Result(replica));
            return;
        }

        if (replica.LacksActive)
        {
            query.Answer(new ContentResult(AisStatus.NotExist, $"{replica.State.Name} has no active replica")
            {
                Cause = RefusalCause.NoActiveReplica,
            });
            return;
        }

        var isTorn = replica.IsPublishing && IsTouched(replica, query.Body);
        var needsMark = query.Body is QueryBody.Synchronize || query.WaitFor > 0 || isTorn || TableReader.NeedsMark(query.Body, replica.Pending!);
        if (!needsMark)
        {
            Show(query, replica);
            Jobs.Read(query, replica, replica.Pending);
            return;
        }

        if (query.WaitFor <= 0)
            query.WaitFor = replica.Log.End;
        if (isTorn)
            query.WaitFor = Math.Max(query.WaitFor, replica.Mark + 1);
        if (replica.Mark < query.WaitFor)
            Wait(query, replica);
        else if (query.Body is QueryBody.Synchronize)
            Synchronized(query, replica);
        else
            Jobs.Read(query, replica, pending: null); // All that was ordered when it came is in the table.
    }

    private void Synchronized(QueryRequest query, Replica replica)
    {
        requests.Put(query, RequestStage.Taken);
        replicas.Acknowledge(replica, new(query.WaitFor, query, ContentResult.Ok, context.Now));
    }

    /// <summary>Fills the shared-memory cache. A read comes here whenever <see cref="TryRead"/> could not take it, as on a busy host.</summary>
    private static void Show(QueryRequest query, Replica replica)
    {
        if (query.IsRemote || replica is not { IsDeleted: false, State.Unlinked: false, Shown: { } shown })
            return;
        IReadOnlyList<SectionId> ids = query.Body switch
        {
            ReplicaAgentProtocol.LookupLocal => [], // Only the primary may show the sections of an asynchronous checkpoint.
            QueryBody.Read { Elements: [var only] } => [only.Id],
            QueryBody.DescribeSections { Ids.Count: > 1 } describe => describe.Ids, // Who walks over the sections reads them next.
            _ => [],
        };
        var work = Math.Min(replica.StepWorkMax, ShownWorkMax);
        foreach (var id in ids)
            if (work > 0 && !replica.Pending!.Touches(id) && replica.Table!.Find(id.Bytes.Span) is { Exists: true, Outline.IsCorrupted: false } section)
            {
                shown.Show(replica.Id, id.Bytes.Span, section, replica.State.PresentAttributes.MaxSectionSize);
                work -= section.Outline.Size <= ShownLayout.DataMaxBytes ? section.Outline.Size : 0;
            }
    }

    /// <summary>What the answer may take on the slowest link: asking again before makes the other host read and send it all once more.</summary>
    private long TravelTime(QueryRequest query)
    {
        if (query.Body is not QueryBody.Read read)
            return 0;
        var largest = (long)Math.Min(replicas.Find(query.Incarnation)?.State.PresentAttributes.MaxSectionSize ?? 0, LinkCodec.UpdateMaxBytes);
        var looked = read.Elements.Take(context.Options.BatchMax).ToArray(); // The others are taken for as large.
        var bytes = looked.Sum(element => element.IsWhole ? largest : (long)Math.Min(element.Range.Length, (ulong)largest));
        return Math.Min(Saturating.Multiply(bytes, read.Elements.Count) / Math.Max(1, looked.Length), LinkCodec.UpdateMaxBytes) * context.Options.ResendPerByte;
    }

    private static bool IsTouched(Replica replica, QueryBody body)
    {
        if (replica.IsDeleted)
            return true;
        if (replica.Pending is not { Changes: > 0 } pending)
            return false;
        return body switch
        {
            QueryBody.Read read => pending.Touches(read.Elements),
            QueryBody.DescribeSections describe => describe.Ids.Any(pending.Touches),
            QueryBody.FindOwner find => pending.Touches(find.Id),
            _ => true,
        };
    }
}

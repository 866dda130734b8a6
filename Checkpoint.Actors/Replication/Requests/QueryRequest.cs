using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>A read: it changes nothing, so it is sent and served as often as it takes.</summary>
internal sealed class QueryRequest(MachineContext context, Queries queries, ReplicaAgentProtocol.Query command, object? caller)
    : HostRequest(context, command.Deadline, caller)
{
    public override IncarnationId Incarnation => command.Incarnation;

    public QueryBody Body => command.Body;

    public bool FollowsName => command.FollowsName;

    /// <summary>Where the bytes of the answer are reserved; null: they are not counted here.</summary>
    public Reservation? Room => command.Room;

    /// <summary>The sequence that has to be stable here first: what was in the log when the read came. -1 until it is known.</summary>
    public long WaitFor { get; set; } = -1;

    /// <summary>Its answer is being made, which takes no longer than the slices of it.</summary>
    public bool IsWorkedOn { get; set; }

    public override bool MayTakeEffect => false;

    public override void Go() => queries.Serve(this);

    public override HostMessage Message() => new HostMessage.Query(Context.View, Incarnation, Id, Remaining.Of(Deadline, Context.Now), Body);

    public override void OnAdopted(View view)
    {
        (WaitFor, IsWorkedOn) = (-1, false);
        base.OnAdopted(view);
    }

    public override void OnLate()
    {
        if (Stage == RequestStage.Held)
            base.OnLate();
        else if (Stage == RequestStage.Sent)
            Answer(new ContentResult(AisStatus.Timeout, $"{Peer} did not answer before the deadline"));
        else if (!IsWorkedOn)
            Answer(new ContentResult(
                Body is QueryBody.Synchronize ? AisStatus.Timeout : AisStatus.TryAgain, $"update {WaitFor} was not committed before the deadline"));
    }

    public void Answer(QueryResult result)
    {
        if (End())
            Tell(result, wasMoved: false);
    }

    protected override void Tell(ContentResult result, bool wasMoved) =>
        Tell(new QueryResult.Refused(result.Status, result.Reason, result.ErroneousIndex) { Cause = result.Cause }, wasMoved);

    private void Tell(QueryResult result, bool wasMoved)
    {
        if (result is QueryResult.Refused)
            Room?.Release();
        if (IsRemote)
            Send(Sendable(result), wasMoved);
        else
            Context.Reply(Caller!, new ReplicaAgentProtocol.QueryAnswer(
                command.Number, result is QueryResult.OwnerFound found ? found with { Lease = Context.LeaseLeft } : result, Room));
    }

    private void Send(QueryResult result, bool wasMoved)
    {
        var statesCause = result is QueryResult.Refused && Context.StatesCauses;
        Context.Send(Peer!, new HostMessage.QueryAnswer(Context.View, Id, wasMoved, result) { StatesCause = statesCause });
    }

    /// <summary>What no link would take is refused instead of being lost on the way.</summary>
    private static QueryResult Sendable(QueryResult result)
    {
        var bytes = result switch
        {
            QueryResult.Read read => read.Data.Sum(data => 4L + data.Length),
            QueryResult.Listed listed => (2L * listed.Ids.Count) + listed.Ids.IdBytes,
            QueryResult.SectionsDescribed described => described.Descriptors.Sum(one => 27L + (one?.Id.Length ?? 0)),
            _ => 0,
        };
        return bytes <= LinkCodec.UpdateMaxBytes
            ? result
            : new QueryResult.Refused(AisStatus.NoMemory, $"the answer has {bytes} bytes, and one answer at most {LinkCodec.UpdateMaxBytes}");
    }
}

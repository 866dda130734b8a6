using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// A change of content: at most once. It waits its turn behind those asked for before it. Where no answer comes, the host that it went to is asked what became of it,
/// or this host's log; it is sent again only when it was certainly not done.
/// </summary>
/// <param name="changes">Whose turn it waits for; null for one of another host, which is at its orderer's host.</param>
/// <param name="tenure">Of the orderer that another host sent it to.</param>
internal sealed class ChangeRequest(
    MachineContext context, Changes? changes, ReplicaAgentProtocol.Change command, object? caller, ulong order = 0, long tenure = 0)
    : HostRequest(context, Math.Min(command.Deadline, context.Now + context.Options.ChangeTimeMax), caller)
{
    public ReplicaAgentProtocol.Change Command => command;

    public override IncarnationId Incarnation => command.Incarnation;

    /// <summary>Rises from one change of this host's sessions to the next.</summary>
    public ulong Order => order;

    public long Tenure => tenure;

    /// <summary>The changes of this host's sessions among which it has its turn. Null while nobody has looked at it, and for those of other hosts.</summary>
    public OutgoingChanges? Outgoing
    {
        get;
        set
        {
            field?.Remove(this);
            field = value;
            field?.Add(this);
        }
    }

    /// <summary>Since it was sent this host has had every update that came into the log.</summary>
    public bool IsWatched { get; set; }

    /// <summary>What it became, as this host's log has it.</summary>
    public LogEntry? Seen { get; set; }

    /// <summary>Its sequence, if this host has ordered it or the primary has named it.</summary>
    public long OrderedAs { get; set; }

    /// <summary>While it is sent in a protocol that repeats changes: its place among the unanswered ones of its session.</summary>
    public LinkedListNode<ChangeRequest>? InWindow { get; set; }

    /// <summary>The primary is asked about it if it has no answer by this time.</summary>
    public long InquireAt { get; set; }

    /// <summary>At the primary: where its answer stays, in case it gets lost.</summary>
    public SessionChanges? AnswerKeeper { get; init; }

    /// <summary>At the primary: from this time on, a missing lease refuses it. That leaves time for the refusal to reach its sender.</summary>
    public long AwaitsLeaseUntil { get; init; }

    public override bool MayTakeEffect => Stage is RequestStage.Taken or RequestStage.Sent or RequestStage.Asked;

    public override void Go() => changes!.Go(this);

    public override HostMessage Message() => new HostMessage.Change(
        Context.View, Incarnation, Outgoing!.SentUnder.Tenure, Id, command.Session, command.Number, command.Handle, Deadline, command.Past, command.Op)
    {
        NeedsNoActive = command.NeedsNoActive,
        Term = command.Term,
        FollowsName = command.FollowsName,
        WantsSequence = command.WantsSequence,
        Window = InWindow is { } node ? new(node.Previous?.Value.Command.Number ?? 0, node.List!.First!.Value.Command.Number) : null,
    };

    public override void OnAdopted(View view) => changes!.OnAdopted(this, view);

    public override void OnUnstable(ContentResult result, string why)
    {
        if (!IsRemote) // Its own host knows by itself.
            Answer(result.Status == AisStatus.Ok ? new(AisStatus.Timeout, why) : new(AisStatus.TryAgain, $"nothing was applied: {why}"));
    }

    public override void Enter(RequestStage stage)
    {
        Outgoing?.Remove(this);
        base.Enter(stage);
        Outgoing?.Add(this);
    }

    protected override void Tell(ContentResult result, bool wasMoved)
    {
        // After any other answer a session may ask again with the same bytes.
        if (result.Status == AisStatus.Ok)
            UpdateBuffers.Of(command.Op)?.EndFirstHold();
        if (!IsRemote)
        {
            Context.Reply(Caller!, new ReplicaAgentProtocol.ChangeAnswer(command.Number, result) { Sequence = Seen?.Sequence ?? OrderedAs });
            return;
        }

        var answer = new HostMessage.ChangeAnswer(Context.View, Id, wasMoved, result)
        {
            Sequence = command.WantsSequence ? OrderedAs : 0,
            StatesCause = result.Status != AisStatus.Ok && Context.StatesCauses,
        };
        AnswerKeeper?.Keep(command.Number, answer);
        Context.Send(Peer!, answer);
    }
}

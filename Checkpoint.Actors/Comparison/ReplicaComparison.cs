using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Comparison;

/// <summary>
/// One comparison of a checkpoint's replicas. The request is an entry of the checkpoint's log, so every host hashes the same state while
/// writes continue. The actor stops at the last digest, or at the deadline.
/// </summary>
internal sealed class ReplicaComparison : ReceiveActor, IWithTimers
{
    private static ulong _lastNumber;

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ulong _number = Interlocked.Increment(ref _lastNumber);
    private readonly List<ReplicaDigest> _digests = [];
    private readonly NodeServices _node;
    private readonly IncarnationId _incarnation;
    private readonly long _deadline;
    private readonly Ended _ended;

    public ReplicaComparison(NodeServices node, IncarnationId incarnation, long deadline, Ended ended)
    {
        (_node, _incarnation, _deadline, _ended) = (node, incarnation, deadline, ended);
        Receive<ReplicaDigest>(OnDigest);
        Receive<ReplicaAgentProtocol.IReply>(reply =>
        {
            if (reply.Status != AisStatus.Ok)
                End(reply.Status, reply.Reason, null);
        });
        Receive<ReplicaAgentProtocol.ViewServing>(_ => End(AisStatus.TryAgain, "the view changed during the comparison", null));
        Receive<TooLate>(_ => End(AisStatus.Timeout, "not every host has sent its digest within the deadline", null));
    }

    public delegate void Ended(AisStatus status, string? reason, SessionProtocol.ReplicasCompared? result);

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodeServices node, IncarnationId incarnation, long deadline, Ended ended) =>
        Akka.Actor.Props.Create(() => new ReplicaComparison(node, incarnation, deadline, ended));

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaDigest));
        Context.System.EventStream.Subscribe(Self, typeof(ReplicaAgentProtocol.ViewServing));
        var left = Math.Clamp(_deadline - _node.Clock.GetTimestamp(), 0, 3_600 * AisTime.NanosecondsPerSecond);
        Timers.StartSingleTimer(nameof(TooLate), new TooLate(), AisTime.ToTimeSpan(left));
        _node.Agent.Tell(new ReplicaAgentProtocol.Control(_number, _incarnation, new ControlBody.Compare(_node.Self, _number), _deadline));
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    /// <summary>A retried request appears twice in the log. Only digests of the same log entry are compared.</summary>
    private void OnDigest(ReplicaDigest digest)
    {
        if (digest.Number != _number)
            return;
        _digests.Add(digest);
        var same = _digests.FindAll(other => other.Sequence == digest.Sequence);
        if (!digest.FullHosts.All(host => same.Exists(other => other.Host == host)))
            return;

        var compared = new SessionProtocol.ReplicasCompared(digest.Sequence, [.. same.Select(one => one.Replica).OrderBy(replica => replica.NodeName, StringComparer.Ordinal)]);
        if (compared.Differ)
        {
            MapExtension.Get(Context.System).Held.CountDifference();
            _log.Error("The replicas of incarnation {0} differ at update {1}.", _incarnation, digest.Sequence);
        }

        End(AisStatus.Ok, null, compared);
    }

    private void End(AisStatus status, string? reason, SessionProtocol.ReplicasCompared? result)
    {
        _ended(status, reason, result);
        Context.Stop(Self);
    }

    private sealed record TooLate;
}

using Akka.Actor;
using Akka.Cluster;
using Akka.DistributedData;
using Akka.Event;
using Akka.Remote;
using Checkpoint.Transport;

namespace Checkpoint.Actors.Mirror;

/// <summary>Tells from gossip and remoting when a join stands and when it has ended, and takes the mirror's acknowledgements.</summary>
internal sealed class LinkWatcher : ReceiveActor, IWithTimers
{
    public const string Name = "link";

    private static readonly TimeSpan CountPause = TimeSpan.FromMilliseconds(10);

    private readonly LinkInbox _inbox;
    private readonly IActorRef _replicator = Context.Watch(DistributedData.Get(Context.System).Replicator);
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private StepAck? _early;
    private bool _isJoined;
    private string? _warning;

    public LinkWatcher(LinkInbox inbox)
    {
        _inbox = inbox;
        Receive<UpdateSuccess>(_ => { });
        Receive<StepAck>(OnAck);
        Receive<ClusterEvent.MemberUp>(up => !up.Member.Address.Equals(_cluster.SelfAddress), _ => _replicator.Tell(Dsl.GetReplicaCount));
        Receive<GetReplicaCount>(_replicator.Tell);
        Receive<ReplicaCount>(OnCount);
        Receive<ClusterEvent.UnreachableMember>(_ => inbox.End("gossip finds the other side unreachable"));
        Receive<ClusterEvent.MemberRemoved>(_ => inbox.End("a member was removed"));

        // A delta leaves only once, so one may be lost with any connection.
        Receive<DisassociatedEvent>(_ => inbox.End(_warning ?? "the connection has ended"));
        Receive<AssociationErrorEvent>(error => inbox.End(_warning ?? error.Cause.GetBaseException().Message));
        Receive<Warning>(warning => warning.LogClass == typeof(SocketTransport), warning => _warning = $"{warning.Message}");
        Receive<Error>(error => inbox.End(_warning ?? error.Cause?.GetBaseException().Message ?? $"{error.Message}"));
        Receive<IUpdateFailure>(failure => inbox.End($"the map was not updated: {failure.Cause.Message}"));
        Receive<Terminated>(_ => inbox.End("the Replicator has stopped"));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => _cluster.Subscribe(
        Self, ClusterEvent.SubscriptionInitialStateMode.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.UnreachableMember));

    protected override void PostStop() => _inbox.End("its actor system has ended");

    /// <summary>The mirror may learn of the join before the sender does.</summary>
    private void OnAck(StepAck ack)
    {
        if (_isJoined)
            _inbox.Add(ack);
        else
            _early = ack;
    }

    /// <summary>The Replicator hears of a member by itself, and until then neither sends deltas to it nor takes any.</summary>
    private void OnCount(ReplicaCount count)
    {
        if (count.N < 2)
        {
            Timers.StartSingleTimer(nameof(ReplicaCount), Dsl.GetReplicaCount, CountPause);
            return;
        }

        _isJoined = true;
        _inbox.Add(count);
        if (_early is not null)
            _inbox.Add(_early);
    }
}

using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Lets Akka gossip and retry as often as its settings say only while the membership changes. Once all members agree, its timers fire
/// together every two seconds, because they cost an idle host more than all else. A host that learns of a change is fast again at once.
/// </summary>
internal sealed class GossipPace : ReceiveActor, IWithTimers
{
    /// <summary>It stays well below the pause that the failure detector of DeathWatch accepts.</summary>
    private static readonly TimeSpan SlowInterval = TimeSpan.FromSeconds(2);

    /// <summary>One change often follows another, as a restart has several.</summary>
    private static readonly TimeSpan CalmAfter = TimeSpan.FromSeconds(5);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly CoalescingScheduler _scheduler;

    public GossipPace(CoalescingScheduler scheduler)
    {
        _scheduler = scheduler;
        Receive<Look>(_ => SlowDownIfCalm());
        ReceiveAny(_ => OnChange());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe(Self, typeof(ViewAdopted));
        _cluster.Subscribe(Self, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.IReachabilityEvent));
    }

    protected override void PostStop() => _scheduler.SpeedUp();

    private void OnChange()
    {
        _scheduler.SpeedUp();
        Timers.StartPeriodicTimer(nameof(Look), new Look(), CalmAfter);
    }

    private void SlowDownIfCalm()
    {
        var state = _cluster.State;
        var isCalm = state.Members.Count > 0 && state.Unreachable.Count == 0
            && state.Members.All(member => member.Status == MemberStatus.Up && state.SeenBy.Contains(member.Address));
        if (!isCalm)
            return;
        _scheduler.SlowDown(CanWait, SlowInterval);
        Timers.Cancel(nameof(Look));
    }

    /// <summary>The members' heartbeats keep their pace, because Akka's failure detector would take the pause for a failure.</summary>
    private static bool CanWait(ActorPath actor) =>
        actor.Elements is ["system", ..] or ["user", "ddataReplicator"] && actor.Name != "heartbeatSender";

    private sealed record Look;
}

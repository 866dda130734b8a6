using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Lets Akka.Cluster gossip as often as hocon/cluster.conf says only while the membership changes. Once all members agree it gossips
/// once a second, because a round costs an idle host more than its heartbeats do. A host that learns of a change is fast again at once.
/// </summary>
internal sealed class GossipPace : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan SlowInterval = TimeSpan.FromSeconds(1);

    /// <summary>One change often follows another, as a restart has several.</summary>
    private static readonly TimeSpan CalmAfter = TimeSpan.FromSeconds(5);

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly CoalescingScheduler _scheduler;
    private readonly ActorPath _daemon = Context.Self.Path.Root / "system" / "cluster" / "core" / "daemon";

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

    protected override void PostStop() => _scheduler.SlowDown(_daemon, TimeSpan.Zero);

    private void OnChange()
    {
        _scheduler.SlowDown(_daemon, TimeSpan.Zero);
        Timers.StartPeriodicTimer(nameof(Look), new Look(), CalmAfter);
    }

    private void SlowDownIfCalm()
    {
        var state = _cluster.State;
        var isCalm = state.Members.Count > 0 && state.Unreachable.Count == 0
            && state.Members.All(member => member.Status == MemberStatus.Up && state.SeenBy.Contains(member.Address));
        if (!isCalm)
            return;
        _scheduler.SlowDown(_daemon, SlowInterval);
        Timers.Cancel(nameof(Look));
    }

    private sealed record Look;
}

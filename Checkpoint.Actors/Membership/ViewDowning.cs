using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Akka's downing provider, named in <c>hocon/actors.conf</c>: downs what a serving view left out, and this host itself when it was left
/// out. It never decides by the failure detector, so that there is one decider: the journal of views.
/// </summary>
/// <remarks>Akka makes it by reflection with exactly these arguments.</remarks>
public sealed class ViewDowning(ActorSystem system, Cluster cluster) : IDowningProvider
{
    /// <summary>For the last commit of a stopping host's store. The default <c>shutdown-timeout</c> has room for it after the longest drain.</summary>
    internal static readonly TimeSpan SavePatience = TimeSpan.FromSeconds(15);

    /// <summary>Leases were waited for before the view served; nothing more to wait for.</summary>
    public TimeSpan DownRemovalMargin => TimeSpan.Zero;

    public Props DowningActorProps
    {
        get
        {
            var options = AgentOptions.From(system.Settings.Config.WithFallback(CheckpointReference.Defaults()));
            return Props.Create(() => new Downer(cluster, options));
        }
    }

    private sealed class Downer : ReceiveActor, IWithTimers
    {
        private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(500);

        /// <summary>The calls that have waited for a view go before the work that a downed member causes in Akka.Cluster and in Sharding.</summary>
        private static readonly TimeSpan AfterView = TimeSpan.FromMilliseconds(150);

        /// <summary>Five rounds of gossip.</summary>
        private static readonly TimeSpan GoingAfter = TimeSpan.FromSeconds(1);

        private readonly ILoggingAdapter _log = Context.GetLogger();
        private readonly Cluster _cluster;
        private readonly DowningRules _rules;
        private readonly GoneMembers _gone = GoneMembers.Of(Context.System.EventStream);
        private readonly TimeSpan _probeTimeout;
        private readonly HashSet<HostId> _said = [];
        private readonly HashSet<HostId> _probing = [];
        private readonly HashSet<HostId> _dead = [];

        public Downer(Cluster cluster, AgentOptions options)
        {
            _cluster = cluster;
            _probeTimeout = options.ProbeTimeout;
            _rules = new DowningRules(options.RemoveStrangerAfter.Ticks, GoingAfter.Ticks, SavePatience.Ticks);
            Receive<ViewAdopted>(adopted => _rules.Adopted(adopted.View));
            Receive<ViewServing>(OnServing);
            Receive<LeftOut>(OnLeftOut);
            Receive<Look>(_ => DownWhatIsDue());
            Receive<Probed>(OnProbed);
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart()
        {
            Context.System.EventStream.Subscribe(Self, typeof(ViewAdopted));
            Context.System.EventStream.Subscribe(Self, typeof(ViewServing));
            Context.System.EventStream.Subscribe(Self, typeof(LeftOut));
            Timers.StartPeriodicTimer("look", Look.Instance, LookInterval);
            if (Context.System.Scheduler is CoalescingScheduler scheduler)
                Context.ActorOf(Props.Create(() => new GossipPace(scheduler)), "gossip-pace");
        }

        private void OnServing(ViewServing serving)
        {
            _rules.Serving(serving.Hosts);
            Timers.StartPeriodicTimer("look", Look.Instance, AfterView, LookInterval);
        }

        private void OnLeftOut(LeftOut leftOut)
        {
            if (CoordinatedShutdown.Get(Context.System).ShutdownReason is not null)
                return; // It leaves, and the view that follows is without it, as it asked.
            _log.Warning("View {0} evicted this host: {1}. It leaves the cluster.", leftOut.ViewNumber, leftOut.Reason);
            _cluster.Down(_cluster.SelfAddress);
        }

        private void DownWhatIsDue()
        {
            var state = _cluster.State;
            var members = state.Members.Where(member => member.Status is not (MemberStatus.Down or MemberStatus.Removed)).ToList();
            var seen = members.Select(member => new MemberSeen(
                HostIds.Of(member.UniqueAddress),
                !state.Unreachable.Contains(member) && !_dead.Contains(HostIds.Of(member.UniqueAddress)),
                member.Status is MemberStatus.Leaving or MemberStatus.Exiting)).ToList();
            var due = _rules.Due(seen, TimeProvider.System.GetElapsedTime(0).Ticks);

            // Down takes an address: only the member whose uid is the one left out is named, never its successor at the same address.
            foreach (var member in members.Where(member => due.Contains(HostIds.Of(member.UniqueAddress))))
            {
                if (_said.Add(HostIds.Of(member.UniqueAddress)))
                    _log.Info("Member {0} is in no serving view: downing it.", member.UniqueAddress);
                _gone.Add(member.Address.ToString());
                _cluster.Down(member.Address);
            }

            foreach (var member in seen.Where(member => member.IsReachable && _rules.IsLeftOut(member.Host) && !due.Contains(member.Host)))
                Probe(member.Host);
            _said.RemoveWhere(host => seen.TrueForAll(member => member.Host != host));
            _dead.RemoveWhere(host => seen.TrueForAll(member => member.Host != host));
        }

        /// <summary>One whose process has ended is not on its way out.</summary>
        private void Probe(HostId host)
        {
            var self = Self;
            if (_probing.Add(host))
                KernelProbe.Ask(host, _probeTimeout, TimeProvider.System, outcome => self.Tell(new Probed(host, outcome == KernelProbe.Outcome.KnownDead)));
        }

        private void OnProbed(Probed probed)
        {
            _probing.Remove(probed.Host);
            if (probed.IsDead && _dead.Add(probed.Host))
                DownWhatIsDue();
        }

        private sealed record Probed(HostId Host, bool IsDead);

        private sealed record Look
        {
            public static readonly Look Instance = new();
        }
    }
}

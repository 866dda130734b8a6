using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.Views;

namespace Checkpoint.Actors.Node;

/// <summary>Forms or joins Akka's cluster as <see cref="JoinAdvice"/> says. It decides nothing: <see cref="JoinPlan"/> does.</summary>
internal sealed class ClusterJoiner : ReceiveActor
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly JoinPlan _plan = new(Patience.Ticks);
    private readonly TimeProvider _clock;
    private readonly Joining _joining;

    public ClusterJoiner(TimeProvider clock, Joining joining)
    {
        (_clock, _joining) = (clock, joining);
        Receive<JoinAdvice>(OnAdvice);
    }

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(JoinAdvice));

    private void OnAdvice(JoinAdvice advice)
    {
        var waits = advice.Founds ? "" : $"view {advice.ViewNumber} names hosts that may live: {string.Join(", ", advice.Hosts)}";
        if (waits.Length > 0 && waits != _joining.Waits)
            _log.Info("{0}: joining those that answer", waits);
        _joining.Waits = waits;
        switch (_plan.Decide(advice, Status(), _clock.GetElapsedTime(0).Ticks))
        {
            case JoinStep.Form:
                _log.Info("view {0} of the journal is this host alone: it forms the cluster", advice.ViewNumber);
                _cluster.Join(_cluster.SelfAddress);
                break;
            case JoinStep.Join:
                _log.Info("joining {0}", string.Join(", ", advice.Heard));
                _cluster.JoinSeedNodes(advice.Heard.Select(host => HostIds.AddressOf(host, _cluster.SelfAddress)));
                break;
            case JoinStep.BeginAnew:
                _joining.Strand(advice.Founds
                    ? $"it did not become a member of the cluster that it forms within {Patience.TotalSeconds:0} s"
                    : advice.Heard.Count > 0 ? $"a host that it asked to let it in is gone, and the others have not taken it in within {Patience.TotalSeconds:0} s"
                    : $"it is a member of a cluster in which no host of view {advice.ViewNumber} responds");
                break;
        }
    }

    private MemberStatus? Status() =>
        _cluster.State.Members.FirstOrDefault(member => member.UniqueAddress.Equals(_cluster.SelfUniqueAddress))?.Status;
}

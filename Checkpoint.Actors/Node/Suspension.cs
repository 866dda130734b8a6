using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Node;

/// <summary>
/// Suspends all hosts of a view while one of them yields to a second cluster. The others may have different seeds, so that host notifies
/// them periodically. They resume when those messages stop. Thread-safe.
/// </summary>
internal sealed class Suspension(ActorSystem system, HostHello own, TimeProvider clock)
{
    private static readonly TimeSpan ToldFor = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private IActorRef? _agent;
    private string? _own;
    private string? _told;
    private string? _shown;
    private ITimer? _expiry;

    public bool IsOn => Volatile.Read(ref _shown) is not null;

    public void Begin(IActorRef agent) => Change(() => _agent = agent);

    /// <param name="rival">The seed to which this host yields; null if there is none.</param>
    public void OnRival(SeedReport? rival, View view)
    {
        var why = rival is null ? null : $"the seed {rival.Address} of {own.NodeName} is not of this cluster: {rival.Why}";
        Change(() => _own = why);
        if (why is null)
            return;
        foreach (var host in view.Hosts.Where(host => host != own.Sender))
            SeedHellos.At(system, HostIds.AddressOf(host, Cluster.Get(system).SelfAddress)).Tell(new PeerMessage.Yielding(own.Sender, own.NodeName, why));
    }

    /// <param name="why">From a host of this host's view.</param>
    public void OnTold(string why) => Change(() =>
    {
        _told = why;
        _expiry?.Dispose();
        _expiry = clock.CreateTimer(_ => Change(() => _told = null), null, ToldFor, Timeout.InfiniteTimeSpan);
    });

    private void Change(Action change)
    {
        lock (_gate)
        {
            change();
            var why = _own ?? _told;
            if (_agent is null || (why is null) == (_shown is null))
                return;
            _shown = why;
            var alarm = why is null ? null : new Alarm(
                Alarm.SecondCluster,
                $"this host does not serve, because {why}",
                "stop the hosts of one of the two clusters and correct their configuration; the other one then serves again with its content",
                []);
            if (alarm is null)
                system.Log.Info("no seed serves another cluster any more: this host serves again");
            else
                system.Log.Error("{0}. Next: {1}", alarm.What, alarm.Advice);
            _agent.Tell(new MachineInput.Yield(alarm), ActorRefs.NoSender);
        }
    }
}

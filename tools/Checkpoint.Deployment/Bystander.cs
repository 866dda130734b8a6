using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;

namespace Checkpoint.Deployment;

/// <summary>An actor outside the shards. It reports how long its messages wait, and the nodes that are marked unreachable.</summary>
internal sealed class Bystander : ReceiveActor
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    private readonly TaskCompletionSource _stopped = new();
    private TimeSpan _longest;

    public Bystander()
    {
        Receive<long>(OnTimestamp);
        Receive<ClusterEvent.UnreachableMember>(gone => Events.Say($"unreachable {gone.Member.Address} {gone.Member.Status}"));
    }

    protected override void PreStart()
    {
        var (self, cluster) = (Self, Cluster.Get(Context.System));
        cluster.Subscribe(self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.UnreachableMember));

        // The start of a process is slow for reasons of its own. A timer of the pool would stall together with the actors.
        cluster.RegisterOnMemberUp(() => new Thread(() => SendTimestamps(self)) { IsBackground = true }.Start());
    }

    protected override void PostStop() => _stopped.SetResult();

    private void SendTimestamps(IActorRef self)
    {
        while (!_stopped.Task.Wait(Interval))
            self.Tell(Stopwatch.GetTimestamp());
    }

    private void OnTimestamp(long sentAt)
    {
        var waited = Stopwatch.GetElapsedTime(sentAt);
        if (waited <= _longest)
            return;
        _longest = waited;
        Events.Say($"waited {(long)waited.TotalMilliseconds}");
    }
}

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
        Receive<ClusterEvent.UnreachableMember>(OnUnreachable);
    }

    protected override void PreStart()
    {
        var (self, cluster) = (Self, Cluster.Get(Context.System));
        cluster.Subscribe(self, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.UnreachableMember));

        // The start of a process is slow for reasons of its own. A timer of the pool would stall together with the actors.
        cluster.RegisterOnMemberUp(() => new Thread(() => SendTimestamps(self)) { IsBackground = true }.Start());
    }

    protected override void PostStop() => _stopped.SetResult();

    /// <summary>A node that exits has handed off its shards, and its process may end before the leader has removed it.</summary>
    private static void OnUnreachable(ClusterEvent.UnreachableMember gone)
    {
        var kind = gone.Member.Status == MemberStatus.Exiting ? "exited" : "unreachable";
        Events.Say($"{kind} {gone.Member.Address}");
    }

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

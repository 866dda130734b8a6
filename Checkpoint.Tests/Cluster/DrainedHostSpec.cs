using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cluster;

[Trait("Category", "Long")]
public sealed class DrainedHostSpec
{
    [Fact(DisplayName = "A drained host is not missing, even if gossip calls it reachable again before it has left")]
    public async Task Reachable_after_drain()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (registry, drained) = (cluster.Hosts[0].Node.Services.Sessions, cluster.Hosts[1]);
        var member = Akka.Cluster.Cluster.Get(drained.System).SelfMember;
        registry.Tell(new ClusterEvent.UnreachableMember(member));

        registry.Tell(new PeerMessage.MissingReport(drained.Id, drained.Name, [], Forgotten: [drained.Id]));
        registry.Tell(new ClusterEvent.ReachableMember(member));
        registry.Tell(new ClusterEvent.MemberRemoved(member.Copy(MemberStatus.Removed), MemberStatus.Exiting));

        Assert.Empty((await registry.Ask<SessionRegistry.Nodes>(new SessionRegistry.GetNodes(), TestCluster.Patience)).Missing);
    }
}

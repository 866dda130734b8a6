using Akka.Actor;
using Akka.DistributedData;
using Checkpoint.Actors.Node;
using Checkpoint.Host.Lifecycle;

namespace Checkpoint.Tests.Cluster;

[Trait("Category", "Long")]
public sealed class NodeGuardianSpec
{
    [Fact(DisplayName = "A host whose agent fails ends: nothing is restarted behind its back")]
    public async Task Agent_fails()
    {
        await using var cluster = new TestCluster();
        var host = await cluster.AddAsync();

        host.Node.Services.Agent.Tell(Kill.Instance);

        var exit = Assert.IsType<NodeExit.PartFailed>(await host.Node.Exit.WaitAsync(TestCluster.Patience));
        Assert.Equal("/user/checkpoint/agent", exit.Part);
    }

    [Fact(DisplayName = "A host whose Replicator fails ends, instead of going on with an empty map")]
    public async Task Replicator_fails()
    {
        await using var cluster = new TestCluster();
        var host = await cluster.AddAsync();
        await host.Node.Serving.WaitAsync(TestCluster.Patience);

        DistributedData.Get(host.System).Replicator.Tell(Kill.Instance);

        var exit = Assert.IsType<NodeExit.PartFailed>(await host.Node.Exit.WaitAsync(TestCluster.Patience));
        Assert.Equal("/user/ddataReplicator", exit.Part);
    }

    [Fact(DisplayName = "A host that the others remove from the cluster, of which it hears first by its parts' ends, was removed: no part of it failed")]
    public async Task Removed_by_gossip()
    {
        await using var cluster = new TestCluster();
        var host = await cluster.AddAsync();
        await host.Node.Serving.WaitAsync(TestCluster.Patience);
        for (var round = 0; round < 3; round++)
        {
            var removed = await cluster.AddAsync();
            await MemberUp.Of(removed.System).WaitAsync(TestCluster.Patience);

            Akka.Cluster.Cluster.Get(host.System).Down(removed.Address);
            await removed.System.WhenTerminated.WaitAsync(TestCluster.Patience);

            Assert.False(removed.Node.Exit.IsCompleted && await removed.Node.Exit is NodeExit.PartFailed, $"round {round}");
        }
    }
}

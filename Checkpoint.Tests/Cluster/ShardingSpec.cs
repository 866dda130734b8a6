using Akka.Actor;
using Akka.Cluster.Sharding;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Actors.Checkpoints.CheckpointProtocol;

namespace Checkpoint.Tests.Cluster;

/// <summary>Entities under Akka.Cluster.Sharding, as a probe on each node sees them.</summary>
public sealed class ShardingSpec
{
    private static readonly CreationAttributes Attributes = new(CreationFlags.WriteAllReplicas, 0, 3_600 * AisTime.NanosecondsPerSecond, 4, 1024, 16);

    [Fact(DisplayName = "An entity runs in the shard of its name's home, and opens are answered while no coordinator runs, also after a failover")]
    public async Task Without_a_coordinator()
    {
        await using var cluster = await TestCluster.StartAsync(3, "checkpoint.entity.passivate-after = 1h");
        var (a, b, c) = (cluster.Hosts[0], cluster.Hosts[1], cluster.Hosts[2]);
        var name = NameAt(c, cluster, "placed");
        var created = await AskAsync<Opened>(b, Create(b, name));
        var shard = Assert.Single((await StateAsync(c)).Shards);
        Assert.Equal(c.Id.ToString(), shard.ShardId);
        Assert.Contains(CheckpointEntityId.Of(name), shard.EntityIds);

        // Without the singleton's managers no host starts another coordinator.
        foreach (var host in cluster.Hosts.Reverse())
        {
            var manager = await host.System.ActorSelection($"/system/sharding/{HostShard.TypeName}Coordinator").ResolveOne(TestCluster.Patience);
            var watcher = host.Kit.CreateTestProbe();
            await watcher.WatchAsync(manager);
            host.System.Stop(manager);
            await watcher.ExpectTerminatedAsync(manager, TestCluster.Patience);
        }

        await c.KillAsync();
        await cluster.ServingAsync(a, b);

        Assert.Equal(created.Incarnation, (await AskAsync<Opened>(a, Create(a, name))).Incarnation);
        await AskAsync<Opened>(a, Create(a, NameAt(c, cluster, "new")));
    }

    [Fact(DisplayName = "An unused entity is passivated and keeps its openers; its retention ends although its home and primary has died meanwhile")]
    [Trait("Category", "Long")]
    public async Task Passivated()
    {
        await using var cluster = await TestCluster.StartAsync(3, "checkpoint.entity { passivate-after = 50ms, resident-max = 0 }");
        var (a, b, c) = (cluster.Hosts[0], cluster.Hosts[1], cluster.Hosts[2]);
        var name = NameAt(a, cluster, "passivated");
        await using var application = await Application.AtAsync(a);
        var checkpoint = await application.OpenAsync(name, Attributes with { RetentionDuration = 3 * AisTime.NanosecondsPerSecond });
        await PassivatedAsync(a);
        Assert.Single((await AskAsync<Described>(b, new Describe(name, TestHost.NextNumber(), b.Deadline()))).Openers);

        var noted = a.Kit.Subscribe<ReplicaAgentProtocol.WakeUp>();
        await checkpoint.CloseAsync();
        await noted.ExpectMsgAsync<ReplicaAgentProtocol.WakeUp>(TestCluster.Patience);
        await PassivatedAsync(a);
        await a.KillAsync();
        await cluster.ServingAsync(b, c);

        await b.Kit.AwaitAssertAsync(
            async () => Assert.Equal(0, (await b.AskAsync<ReplicaAgentProtocol.AgentStatus>(new ReplicaAgentProtocol.GetAgentStatus(TestHost.NextNumber()))).Count),
            TestCluster.Patience);
    }

    private static CheckpointName NameAt(TestHost home, TestCluster cluster, string word) => Enumerable.Range(0, 1000)
        .Select(number => new CheckpointName($"safCkpt={word}-{number}"))
        .First(name => CheckpointHome.Of(name, cluster.Hosts.Select(host => host.Id)) == home.Id);

    private static Open Create(TestHost host, CheckpointName name) => new(
        name, TestHost.NextNumber(), host.Deadline(), new Opener(host.Id, new SessionId(Guid.NewGuid()), 1, OpenFlags.Create | OpenFlags.Write), Attributes, false, null);

    private static async Task<T> AskAsync<T>(TestHost host, CheckpointCommand command)
    {
        var probe = host.Kit.CreateTestProbe();
        probe.Send(host.Node.Services.Checkpoints, command);
        return await probe.ExpectMsgAsync<T>(TestCluster.Patience);
    }

    private static Task<CurrentShardRegionState> StateAsync(TestHost host) =>
        ClusterSharding.Get(host.System).ShardRegion(HostShard.TypeName).Ask<CurrentShardRegionState>(GetShardRegionState.Instance, TestCluster.Patience);

    private static Task PassivatedAsync(TestHost host) =>
        host.Kit.AwaitAssertAsync(async () => Assert.Empty(Assert.Single((await StateAsync(host)).Shards).EntityIds), TestCluster.Patience);
}

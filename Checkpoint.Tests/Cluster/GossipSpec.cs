using Akka.Cluster;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cluster;

/// <summary>A firewall drops Akka's connections between hosts, and lets replication through.</summary>
[Trait("Category", "Long")]
[Trait("Runs", "Alone")]
public sealed class GossipSpec
{
    [Fact(DisplayName = "A host that gossip cannot reach is evicted through the journal, and then another host can join")]
    public async Task Evicted()
    {
        await using var cluster = await TestCluster.StartAsync(3, machine: TestCluster.ShortTimes() with { UnreachablePatience = 0 });
        var (a, b, c) = (cluster.Hosts[0], cluster.Hosts[1], cluster.Hosts[2]);
        await using var application = await Application.AtAsync(a);
        var calls = await Application.PatientlyAsync(() => application.Client.OpenOrCreateAsync("calls"));
        await calls.SetAsync("alice", "ringing"u8.ToArray());
        var gossipAtA = a.Kit.CreateTestProbe();
        Akka.Cluster.Cluster.Get(a.System).Subscribe(
            gossipAtA, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.UnreachableMember), typeof(ClusterEvent.MemberRemoved));
        var viewsAtB = b.Kit.Subscribe<ViewAdopted>();

        // Gossip misses C, while writes still reach it.
        await cluster.BlockGossipAsync(c);
        await gossipAtA.FishForMessageAsync<ClusterEvent.UnreachableMember>(lost => lost.Member.Address == c.Address, TestCluster.Patience);
        await Application.PatientlyAsync(() => calls.SetAsync("alice", "talking"u8.ToArray()));

        // The verdict lasts, so the next view is without C, and says why.
        var adopted = await viewsAtB.ExpectMsgAsync<ViewAdopted>(TestCluster.Patience);
        Assert.Equal(new GossipEviction(c.Id, HostsBefore: 3), adopted.View.GossipEviction);
        await c.EvictedAsync();
        var alarm = Assert.Single(await AlarmsAsync(b));
        Assert.Contains($"let TCP port {c.Address.Port} through", alarm.Advice, StringComparison.Ordinal);

        // Akka's cluster follows the view, so it takes new members again.
        await gossipAtA.FishForMessageAsync<ClusterEvent.MemberRemoved>(gone => gone.Member.Address == c.Address, TestCluster.Patience);
        var d = await cluster.AddAsync();
        await cluster.ServingAsync(a, b, d);
        Assert.Empty(await AlarmsAsync(b));
        Assert.Equal("talking"u8.ToArray(), (await Application.PatientlyAsync(() => calls.ReadAsync("alice"))).ToArray());
    }

    private static async Task<IReadOnlyList<Alarm>> AlarmsAsync(TestHost host) =>
        (await host.AskAsync<ReplicaAgentProtocol.AgentStatus>(new ReplicaAgentProtocol.GetAgentStatus(TestHost.NextNumber()))).Alarms;
}

using System.Threading.Channels;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Persistence;
using Akka.Remote;
using Akka.Remote.Hosting;
using Akka.Remote.Transport;
using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using AkkaCluster = Akka.Cluster.Cluster;

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>Akka's failure detector and resolver decide by time, so other tests must not stall these nodes.</summary>
[Trait("Runs", "Alone")]
[Trait("Category", "Long")]
public sealed class PartitionSpecs
{
    private const string Quick = """
        akka.remote.dot-netty.tcp.applied-adapters = [trttl]
        akka.cluster {
          gossip-interval = 200ms
          leader-actions-interval = 200ms
          split-brain-resolver { stable-after = 3s, down-all-when-unstable = off }
          # The minority may notice the partition seconds before the majority does.
          split-brain-resolver.lease-majority.acquire-lease-delay-for-minority = 10s
        }
        akka.coordination.lease.checkpoint.heartbeat-timeout = 5s
        """;

    [Fact(DisplayName = "In a partition of a real Akka cluster the side with the lease survives, and the singleton recovers there from its snapshot")]
    public async Task Partition()
    {
        await using var hosts = HostCluster.WithShortTimes(1, lease: TimeSpan.FromSeconds(3), detection: TimeSpan.FromSeconds(5));
        await hosts.StartAllAsync();
        var (ports, events) = (HostCluster.FreePorts(3), Channel.CreateUnbounded<string>());
        await using var oldest = await StartAsync(0);
        Assert.Equal("run 1", await NextAsync());
        await using AkkaNode second = await StartAsync(1), third = await StartAsync(2);
        await UntilMembersAsync(oldest, second, third);

        // At both ends and at once: in a partial partition the resolver downs nodes of both sides.
        await Task.WhenAll(CutAsync(oldest, second), CutAsync(second, oldest), CutAsync(oldest, third), CutAsync(third, oldest));

        Assert.Equal("stopped", await NextAsync());
        Assert.Equal("run 2", await NextAsync());
        await oldest.System.WhenTerminated.WaitAsync(AkkaNode.Patience);
        await UntilMembersAsync(second, third);
        var reservations = await second.Client.OpenAsync("akka-leases");
        Assert.NotNull(await reservations.TryReadAsync("lease/akka/shop-akka-sbr"));
        var sections = reservations.SectionsAsync().ToBlockingEnumerable();
        Assert.Equal(2, sections.Count(one => LeaseKey.IsReservation(one.Id))); // And the singleton's.

        Task<string> NextAsync() => events.Reader.ReadAsync().AsTask().WaitAsync(AkkaNode.Patience);

        async Task<AkkaNode> StartAsync(int index) => await AkkaNode.StartAsync(await hosts.ConnectAsync(0), Quick, akka => akka
            .WithRemoting("127.0.0.1", ports[index])
            .WithClustering(new() { SeedNodes = [$"akka.trttl.tcp://shop@127.0.0.1:{ports[0]}"], SplitBrainResolver = new LeaseMajorityOption { LeaseImplementation = new CheckpointLeaseOption() } })
            .WithSingleton<Runs>("runs", Props.Create(() => new Runs(events.Writer)), new() { LeaseImplementation = new CheckpointLeaseOption(), LeaseRetryInterval = TimeSpan.FromSeconds(1) }));
    }

    private static async Task CutAsync(AkkaNode node, AkkaNode from)
    {
        var transport = ((IRemoteActorRefProvider)((ExtendedActorSystem)node.System).Provider).Transport;
        var cut = new SetThrottle(AkkaCluster.Get(from.System).SelfAddress, ThrottleTransportAdapter.Direction.Both, Blackhole.Instance);
        Assert.True(await transport.ManagementCommand(cut));
    }

    private static Task UntilMembersAsync(params AkkaNode[] nodes) => Eventually.TrueAsync(
        $"{nodes.Length} members", () => Task.FromResult(nodes.All(node => AkkaCluster.Get(node.System).State.Members.Count(member => member.Status == MemberStatus.Up) == nodes.Length)));

    /// <summary>Counts its starts in its snapshot.</summary>
    private sealed class Runs : ReceivePersistentActor
    {
        private readonly ChannelWriter<string> _events;

        public Runs(ChannelWriter<string> events)
        {
            _events = events;
            var runs = 0;
            Recover<SnapshotOffer>(offer => runs = (int)offer.Snapshot);
            Recover<RecoveryCompleted>(_ => SaveSnapshot(++runs));
            Command<SaveSnapshotSuccess>(_ => events.TryWrite($"run {runs}"));
        }

        public override string PersistenceId => "runs";

        protected override void PostStop() => _events.TryWrite("stopped");
    }
}

using Akka.Actor;
using Akka.Configuration;
using Akka.DistributedData;
using Akka.Remote;
using Akka.Remote.Transport;
using Akka.TestKit;
using Akka.TestKit.Xunit2;

namespace Checkpoint.Tests.DesignBenchmark;

/// <summary>Three nodes with only Akka's DistributedData show why it does not replicate our writes.</summary>
public sealed class WriteAllSpec
{
    private const string Hocon = """
        akka.loglevel = OFF
        akka.loggers = ["Akka.Event.DefaultLogger"]
        akka.actor.provider = cluster
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        akka.test.startup-timeout = 60s
        akka.remote {
          flush-wait-on-shutdown = 100ms
          enabled-transports = ["akka.remote.checkpoint-tcp"]
          checkpoint-tcp {
            transport-class = "Checkpoint.Transport.SocketTransport, Checkpoint.Transport"
            hostname = "127.0.0.1"
            applied-adapters = ["trttl"]
          }
        }
        akka.cluster {
          # The partition heals before any node is downed.
          failure-detector.acceptable-heartbeat-pause = 120s
          gossip-interval = 100ms
          leader-actions-interval = 100ms
          periodic-tasks-initial-delay = 100ms
          retry-unsuccessful-join-after = 1s
          distributed-data.gossip-interval = 100ms
          distributed-data.notify-subscribers-interval = 50ms
        }
        """;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ShortTimeout = TimeSpan.FromMilliseconds(200);
    private static readonly LWWDictionaryKey<string, string> Calls = new("calls");

    [Fact(DisplayName = "A WriteAll that timed out can be read on one side of a partition, and reaches the other when it heals")]
    public async Task Timed_out_write_spreads()
    {
        using var a = new Node();
        using var b = new Node();
        using var c = new Node();
        await Task.WhenAll(a.JoinAsync(a), b.JoinAsync(a), c.JoinAsync(a));
        Assert.IsType<UpdateSuccess>(await a.WriteAllAsync("alice", "ringing", Patience));

        // A is cut off, so its write times out.
        await SetLinksAsync(a, [b, c], Blackhole.Instance);
        Assert.IsType<UpdateTimeout>(await a.WriteAllAsync("alice", "talking", ShortTimeout));

        // Nothing is rolled back. A reader gets the new value at A, and after that the old one at B and C.
        Assert.Equal("talking", await a.ReadLocalAsync("alice"));
        Assert.Equal("ringing", await b.ReadLocalAsync("alice"));
        Assert.Equal("ringing", await c.ReadLocalAsync("alice"));

        // The majority cannot complete a write either.
        Assert.IsType<UpdateTimeout>(await b.WriteAllAsync("bob", "dialing", ShortTimeout));

        // Nobody writes again, and yet both writes take effect everywhere.
        await SetLinksAsync(a, [b, c], Unthrottled.Instance);
        foreach (var node in (Node[])[a, b, c])
        {
            await node.ExpectValueAsync("alice", "talking");
            await node.ExpectValueAsync("bob", "dialing");
        }
    }

    private static async Task SetLinksAsync(Node one, Node[] others, ThrottleMode mode)
    {
        foreach (var other in others)
        {
            Assert.True(await one.ThrottleAsync(other, mode));
            Assert.True(await other.ThrottleAsync(one, mode));
        }
    }

    private sealed class Node()
        : TestKit(ConfigurationFactory.ParseString(Hocon).WithFallback(DistributedData.DefaultConfig()), "write-all"), INoImplicitSender
    {
        private Akka.Cluster.Cluster Member => Akka.Cluster.Cluster.Get(Sys);

        private IActorRef Replicator => DistributedData.Get(Sys).Replicator;

        public Task JoinAsync(Node seed)
        {
            Member.Join(seed.Member.SelfAddress);
            return AwaitConditionAsync(KnowsAllReplicasAsync, Patience, TimeSpan.FromMilliseconds(50));
        }

        public Task<IUpdateResponse> WriteAllAsync(string section, string value, TimeSpan timeout) => AskAsync<IUpdateResponse>(
            Dsl.Update(Calls, LWWDictionary<string, string>.Empty, new WriteAll(timeout), map => map.SetItem(Member, section, value)));

        public async Task<string> ReadLocalAsync(string section)
        {
            var answer = await AskAsync<GetSuccess>(Dsl.Get(Calls, ReadLocal.Instance));
            return answer.Get(Calls)[section];
        }

        public async Task ExpectValueAsync(string section, string value)
        {
            var changes = CreateTestProbe();
            Replicator.Tell(Dsl.Subscribe(Calls, changes.Ref));
            await changes.FishForMessageAsync<Changed>(change => change.Get(Calls).Contains(KeyValuePair.Create(section, value)), Patience);
        }

        public Task<bool> ThrottleAsync(Node other, ThrottleMode mode)
        {
            var transport = ((IRemoteActorRefProvider)((ExtendedActorSystem)Sys).Provider).Transport;
            return transport.ManagementCommand(new SetThrottle(other.Member.SelfAddress, ThrottleTransportAdapter.Direction.Both, mode));
        }

        private async Task<bool> KnowsAllReplicasAsync() => (await AskAsync<ReplicaCount>(Dsl.GetReplicaCount)).N == 3;

        private async Task<T> AskAsync<T>(object request)
        {
            Replicator.Tell(request, TestActor);
            return await ExpectMsgAsync<T>(Patience);
        }
    }
}

using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cluster;

/// <summary>The TestKit of one node of a <see cref="TestCluster"/>. Its probes live in that node's actor system.</summary>
public sealed class NodeKit : TestKit, INoImplicitSender
{
    private readonly TestProbe _views;
    private ReplicaAgentProtocol.ViewServing _newest = new(0, []);

    /// <param name="system">Before the service's actors start, so that no view is missed.</param>
    public NodeKit(ActorSystem system)
        : base(system) => _views = Subscribe<ReplicaAgentProtocol.ViewServing>();

    /// <summary>A probe that gets these events of the node from now on.</summary>
    public TestProbe Subscribe<TEvent>()
    {
        var probe = CreateTestProbe();
        Sys.EventStream.Subscribe(probe, typeof(TEvent));
        return probe;
    }

    /// <summary>The view that serves on this node, as soon as it has exactly these hosts.</summary>
    public async Task<ReplicaAgentProtocol.ViewServing> ServesAsync(IReadOnlyList<HostId> hosts, string hint)
    {
        while (_views.HasMessages || !_newest.Hosts.Order().SequenceEqual(hosts.Order()))
            _newest = await _views.ExpectMsgAsync<ReplicaAgentProtocol.ViewServing>(TestCluster.Patience, $"{hint}; the newest is [{string.Join(", ", _newest.Hosts)}]");
        return _newest;
    }
}

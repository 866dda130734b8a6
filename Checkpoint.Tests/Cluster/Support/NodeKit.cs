using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit2;

namespace Checkpoint.Tests.Cluster;

/// <summary>The TestKit of one node of a <see cref="TestCluster"/>. Its probes live in that node's actor system.</summary>
public sealed class NodeKit(ActorSystem system) : TestKit(system), INoImplicitSender
{
    /// <summary>A probe that gets these events of the node from now on.</summary>
    public TestProbe Subscribe<TEvent>()
    {
        var probe = CreateTestProbe();
        Sys.EventStream.Subscribe(probe, typeof(TEvent));
        return probe;
    }
}

using Akka.Actor;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Actors.Checkpoints.Some;

namespace Checkpoint.Tests.Actors.Node;

public sealed class HelloActorTests : TestKit
{
    private static readonly Guid Cluster = new("11111111-0000-0000-0000-000000000000");

    [Fact(DisplayName = "A host says that it is a member from the first view on that has it")]
    public async Task Member()
    {
        var own = new HostHello(true, A, "node-a", Guid.Empty, [new("k", "v")]);
        var hellos = Sys.ActorOf(Props.Create(() => new HelloActor(own, null)));
        Assert.Equal(own, await AskAsync());

        Sys.EventStream.Publish(new ViewAdopted(ViewOf(1, B)));
        Assert.Equal(own with { Cluster = Cluster }, await AskAsync());

        Sys.EventStream.Publish(new ViewAdopted(ViewOf(2, A, B)));
        Assert.Equal(own with { Cluster = Cluster, IsMember = true }, await AskAsync());

        Task<HostHello> AskAsync() => hellos.Ask<HostHello>(new HostHello(false, B, "node-b", Guid.Empty, []), TimeSpan.FromSeconds(30));
    }

    private static View ViewOf(long number, params HostId[] hosts) => new(number, [.. hosts], [.. hosts.Select(_ => 1L)], [], [], B) { Cluster = Cluster };
}

using Akka.Coordination;
using Checkpoint.Client;
using Checkpoint.Testing;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.AkkaApplications;

public sealed class LeaseTests
{
    private static readonly CheckpointLeaseOption Option = new();

    [Theory(DisplayName = "A lease has one owner, who may ask again; after a release the next one gets it at once")]
    [InlineData(5)]
    [InlineData(500)]
    public async Task Exclusive(int nameLength)
    {
        await using var service = new FakeCheckpointService();
        await using var one = await AkkaNode.StartAsync(await service.ConnectAsync(), configure: akka => Option.Apply(akka));
        await using var other = await AkkaNode.StartAsync(await service.ConnectAsync());
        var name = new string('n', nameLength);
        var (a, beside, b, losses) = (LeaseOf(one, name, "a"), LeaseOf(one, name, "beside"), LeaseOf(other, name, "b"), 0);

        Assert.IsType(Option.Class, a);
        Assert.Equal((true, true, false, false), (await a.Acquire(_ => losses++), await a.Acquire(), await beside.Acquire(), await b.Acquire()));
        Assert.Equal((true, true, false), (await b.Release(), a.CheckLease(), b.CheckLease()));
        Assert.Equal((true, false, true, false, 0), (await a.Release(), a.CheckLease(), await b.Acquire(), await a.Acquire(), losses));
    }

    [Fact(DisplayName = "An owner whose client ends is told, and its lease stays reserved")]
    public async Task Lost()
    {
        await using var service = new FakeCheckpointService(new FakeTimeProvider());
        await using var one = await AkkaNode.StartAsync(await service.ConnectAsync());
        await using var other = await AkkaNode.StartAsync(await service.ConnectAsync());
        var (a, b) = (LeaseOf(one, "n", "a"), LeaseOf(other, "n", "b"));
        var lost = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        Assert.True(await a.Acquire(lost.SetResult));

        await one.Client.DisposeAsync();

        Assert.IsType<LeaseException>(await lost.Task.WaitAsync(AkkaNode.Patience));
        Assert.Equal((false, false), (a.CheckLease(), await b.Acquire()));
        await Assert.ThrowsAsync<LeaseException>(a.Acquire);
    }

    [Fact(DisplayName = "The end of an actor system ends its leases without a callback, and leaves them reserved")]
    public async Task Terminated()
    {
        await using var service = new FakeCheckpointService(new FakeTimeProvider());
        await using var one = await AkkaNode.StartAsync(await service.ConnectAsync());
        await using var other = await AkkaNode.StartAsync(await service.ConnectAsync());
        var (a, b, losses) = (LeaseOf(one, "n", "a"), LeaseOf(other, "n", "b"), 0);
        Assert.True(await a.Acquire(_ => losses++));

        await one.System.Terminate();

        Assert.Equal((false, false, 0), (a.CheckLease(), await b.Acquire(), losses));
    }

    private static Lease LeaseOf(AkkaNode node, string name, string owner) => LeaseProvider.Get(node.System).GetLease(name, Option.ConfigPath, owner);
}

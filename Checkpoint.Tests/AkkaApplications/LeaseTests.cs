using Akka.Coordination;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.Cluster;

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

    [Fact(DisplayName = "An owner that loses its connection is told, and nobody gets its lease until the reservation has expired")]
    public async Task Lost()
    {
        await using var service = new FakeCheckpointService();
        await using var one = await AkkaNode.StartAsync(await service.ConnectAsync(), $"{Option.ConfigPath}.heartbeat-timeout = 1h");
        await using var other = await AkkaNode.StartAsync(await service.ConnectAsync());
        var (a, b, lost) = (LeaseOf(one, "n", "a"), LeaseOf(other, "n", "b"), new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously));
        Assert.True(await a.Acquire(lost.SetResult));

        await one.Client.DisposeAsync();

        Assert.IsType<LeaseException>(await lost.Task.WaitAsync(AkkaNode.Patience));
        await other.Client.RunAsActiveAsync("akka/n", (_, _) => Task.CompletedTask); // The leadership alone is free.
        Assert.Equal((false, false), (a.CheckLease(), await b.Acquire()));
        await Assert.ThrowsAsync<LeaseException>(a.Acquire);
        var reservations = await other.Client.OpenAsync("akka-leases");
        Assert.InRange(((await reservations.ReadSectionAsync("akka/n")).Expiration!.Value - TimeProvider.System.GetUtcNow()).TotalMinutes, 50, 61);
        await reservations.SetExpirationAsync("akka/n", TimeProvider.System.GetUtcNow());
        await Eventually.TrueAsync("the lease", b.Acquire);
    }

    [Fact(DisplayName = "An owner that stays connected but renews nothing, as a paused process does, loses the lease when its reservation expires")]
    public async Task Paused()
    {
        await using var service = new FakeCheckpointService();
        await using var one = await AkkaNode.StartAsync(await service.ConnectAsync(), $"{Option.ConfigPath} {{ heartbeat-timeout = 3h, heartbeat-interval = 1h }}");
        await using var other = await AkkaNode.StartAsync(await service.ConnectAsync());
        var (a, b, lost) = (LeaseOf(one, "n", "a"), LeaseOf(other, "n", "b"), new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously));
        Assert.Equal((true, false), (await a.Acquire(lost.SetResult), await b.Acquire()));

        await (await other.Client.OpenAsync("akka-leases")).DeleteSectionAsync("akka/n");

        Assert.True(await b.Acquire());
        Assert.IsType<LeaseException>(await lost.Task.WaitAsync(AkkaNode.Patience));
        Assert.Equal((false, false, true), (a.CheckLease(), await a.Acquire(), b.CheckLease()));
    }

    private static Lease LeaseOf(AkkaNode node, string name, string owner) => LeaseProvider.Get(node.System).GetLease(name, Option.ConfigPath, owner);
}

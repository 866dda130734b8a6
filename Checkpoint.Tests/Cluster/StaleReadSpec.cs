using Akka.Cluster;
using Checkpoint.Client;

namespace Checkpoint.Tests.Cluster;

[Trait("Category", "Long")]
[Trait("Runs", "Alone")]
public sealed class StaleReadSpec
{
    [Fact(DisplayName = "A host that has lost its majority refuses an open, and still shows a new client what it last knew")]
    public async Task Minority()
    {
        await using var cluster = await TestCluster.StartAsync(3, machine: TestCluster.ShortTimes());
        var (a, b, c) = (cluster.Hosts[0], cluster.Hosts[1], cluster.Hosts[2]);
        await using var writer = await Application.AtAsync(a);
        var calls = await Application.PatientlyAsync(() => writer.Client.OpenOrCreateAsync("calls"));
        await calls.SetAsync("alice", "talking"u8.ToArray());
        var written = await calls.ReadSectionAsync("alice");

        // The write reaches the map of C.
        await using (var early = await Application.AtAsync(c))
            await Eventually.TrueAsync("the map has the section", async () => await early.Client.TryReadStaleAsync("calls", "alice") is not null);

        // C loses the other two, and with them its lease.
        var gossipAtC = c.Kit.CreateTestProbe();
        Akka.Cluster.Cluster.Get(c.System).Subscribe(gossipAtC, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.UnreachableMember));
        await Task.WhenAll(cluster.CutOffAsync(c), cluster.CutAsync([a], [b]));
        await gossipAtC.ExpectMsgAsync<ClusterEvent.UnreachableMember>(TestCluster.Patience);
        await c.Kit.AwaitConditionAsync(() => Task.FromResult(!c.Node.Services.Machine!.HasLease), TestCluster.Patience);

        // A client that connects only now cannot open the checkpoint, but can read the map.
        await using var late = await Application.AtAsync(c, callTimeout: TimeSpan.FromSeconds(3));
        Assert.NotEqual(AisStatus.Ok, await Application.StatusOfAsync(async () => await late.Client.OpenAsync("calls")));
        var stale = await Application.PatientlyAsync(() => late.Client.ReadStaleAsync("calls", "alice"));
        Assert.Equal("talking"u8.ToArray(), stale.Data.ToArray());
        Assert.Equal(written.Position, stale.Position);
        Assert.Null(await late.Client.TryReadStaleAsync("calls", "bob"));
        Assert.Equal(AisStatus.NotExist, await Application.StatusOfAsync(async () => await late.Client.TryReadStaleAsync("other", "alice")));
    }
}

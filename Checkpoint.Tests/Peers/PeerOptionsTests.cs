using Checkpoint.Trials;
using Checkpoint.Trials.Peers;

namespace Checkpoint.Tests.Peers;

public sealed class PeerOptionsTests
{
    private static readonly TrialSite Site = new(".run/peers", ["checkpointd"], "node1.conf");

    [Fact(DisplayName = "Rows are chosen by how their names begin; without a name all are")]
    public void Rows()
    {
        Assert.Equal(["c-sync-1k-1", "c-sync-1k-8", "c-sync-1k-8-threads"], PeerOptions.Of(5, "c-sync-1k", "programs", Site).Rows.Select(row => row.Name));
        Assert.Equal(PeerRow.All, PeerOptions.Of(5, "", "programs", Site).Rows);
        Assert.Distinct(PeerRow.All.Select(row => row.Name));
    }

    [Fact(DisplayName = "A row that there is not, and no round at all, are refused")]
    public void Refused()
    {
        Assert.StartsWith("no row begins with sync; there are c-sync-64b-1, ", Assert.Throws<FormatException>(() => PeerOptions.Of(5, "sync", "programs", Site)).Message);
        Assert.Throws<FormatException>(() => PeerOptions.Of(0, "", "programs", Site));
    }

    [Fact(DisplayName = "Redis is also measured in the way that suits it better; it has no creation of sections")]
    public void Services()
    {
        Assert.Equal([PeerService.Checkpoint, PeerService.Redis, PeerService.RedisSocket], PeerRow.Of("c-read-1k-8")[0].Services);
        Assert.Equal([PeerService.Checkpoint, PeerService.Redis, PeerService.RedisPool], PeerRow.Of("net-sync-1k-64")[0].Services);
        Assert.Equal([PeerService.Checkpoint, PeerService.Redis], PeerRow.Of("net-read-1k-64")[0].Services);
        Assert.Equal([PeerService.Checkpoint], PeerRow.Of("c-create")[0].Services);
    }
}

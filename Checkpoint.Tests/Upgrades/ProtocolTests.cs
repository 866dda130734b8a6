using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Simulation;
using Checkpoint.Tests.Actors.Replication;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Tests.Upgrades;

public sealed class ProtocolTests
{
    private static readonly HostId A = new("a", 1);
    private static readonly View Row = new(2, [A], [1], [A], [], A) { Protocol = HostProtocol.Implied };

    [Fact(DisplayName = "A new cluster starts at the newest protocol")]
    public void New_cluster() => Assert.Equal(HostProtocol.Version, new MachinePump(2).Newest!.Protocol);

    [Fact(DisplayName = "A row of protocol 5 begins with that number, and always lists its stores")]
    public void Row_bytes()
    {
        var (before, after) = (ViewCodec.Encode(Row), ViewCodec.Encode(Row with { Protocol = 5 }));

        Assert.Equal([5, .. before[1..], 0, 0, 0, 0], after);
        Assert.Equal((4, 5), (ViewCodec.Decode(before).Protocol, ViewCodec.Decode(after).Protocol));
    }

    [Fact(DisplayName = "A row of protocol 6 ends with the host that gossip has evicted, if there is one")]
    public void Eviction_bytes()
    {
        var evicted = Row with { Protocol = 6, GossipEviction = new(new("b", 2), 3) };
        var before = ViewCodec.Encode(Row with { Protocol = 5 });

        Assert.Equal([6, .. before[1..], 0], ViewCodec.Encode(Row with { Protocol = 6 }));
        Assert.Equal([6, .. before[1..], .. Convert.FromHexString("010100000062020000000000000003000000")], ViewCodec.Encode(evicted));
        Assert.Equal(evicted.GossipEviction, ViewCodec.Decode(ViewCodec.Encode(evicted)).GossipEviction);
    }

    [Theory(DisplayName = "A row of a later protocol differs from one of protocol 6 only in its first byte")]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(9)]
    [InlineData(10)]
    [InlineData(11)]
    [InlineData(12)]
    public void Later_row_bytes(byte protocol)
    {
        var evicted = Row with { Protocol = 6, GossipEviction = new(new("b", 2), 3) };

        var bytes = ViewCodec.Encode(evicted with { Protocol = protocol });

        Assert.Equal([protocol, .. ViewCodec.Encode(evicted)[1..]], bytes);
        var read = ViewCodec.Decode(bytes);
        Assert.Equal(((int)protocol, evicted.GossipEviction), (read.Protocol, read.GossipEviction));
    }

    [Fact(DisplayName = "A journal whose view differs only in the protocol has diverged")]
    public void Diverged() =>
        Assert.Equal(JournalStatus.Diverged, new ViewHistory().Compare([Row], Row with { Protocol = 5 }, 2, A, JournalStatus.Current));

    [Fact(DisplayName = "U1 to U3: schedules with mixed releases and upgrades under faults")]
    [Trait("Category", "Long")]
    public void Schedules()
    {
        var (raised, migrated, refused) = (0, 0, 0);
        for (var seed = 1UL; seed <= 100; seed++)
        {
            var schedule = new SimSchedule(seed, SimProfile.Of(ScheduleKind.Upgrades, seed));
            schedule.Run();
            raised += schedule.World.Journal.Newest!.Protocol == HostProtocol.Version ? 1 : 0;
            migrated += schedule.World.Upgrades.WasMigrated ? 1 : 0;
            refused += schedule.World.Upgrades.Refusals;
        }

        Assert.InRange(raised, 10, 90);
        Assert.InRange(migrated, 1, 90);
        Assert.InRange(refused, 10, 1000);
    }
}

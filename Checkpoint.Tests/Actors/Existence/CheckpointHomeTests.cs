using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;
using Xunit;

namespace Checkpoint.Tests.Actors.Checkpoints;

/// <summary>Where entities are at home, for addresses as people give them: near one another.</summary>
public sealed class CheckpointHomeTests
{
    private static readonly CheckpointName[] Names = [.. Enumerable.Range(0, 6000).Select(i => new CheckpointName($"safCkpt=c{i}"))];

    public static TheoryData<string> Addresses => ["127.0.0.1:{0}", "10.0.0.{0}:4711", "host-{0}.example.org:4711", "[fe80::{0}]:4711"];

    [Theory(DisplayName = "Each host of a view has an equal part of the names")]
    [MemberData(nameof(Addresses))]
    public void Balance(string address)
    {
        foreach (var count in new[] { 2, 3, 5, 12 })
        {
            var hosts = Hosts(address, count);
            var shares = Names.CountBy(name => CheckpointHome.Of(name, hosts)!).ToDictionary();
            var even = Names.Length / count;
            Assert.All(hosts, host => Assert.InRange(shares.GetValueOrDefault(host), even * 0.8, even * 1.2));
        }
    }

    [Theory(DisplayName = "A host that comes takes names from all and moves no other, and all of them go back to where they were when it goes")]
    [MemberData(nameof(Addresses))]
    [Trait("Category", "Long")]
    public void Moves(string address)
    {
        var after = Hosts(address, 4);
        foreach (var newcomer in after)
        {
            var before = after.Where(host => host != newcomer).ToList();
            var moved = Names.Where(name => CheckpointHome.Of(name, before) != CheckpointHome.Of(name, after)).ToList();
            Assert.All(moved, name => Assert.Equal(newcomer, CheckpointHome.Of(name, after)));
            Assert.All(before, host => Assert.InRange(moved.Count(name => CheckpointHome.Of(name, before) == host), 400, 600));
        }
    }

    [Fact(DisplayName = "The order in which a view names its hosts does not matter")]
    public void Order()
    {
        var hosts = Hosts("127.0.0.1:{0}", 5);
        HostId[] other = [hosts[3], hosts[0], hosts[4], hosts[2], hosts[1]];
        Assert.All(Names, name => Assert.Equal(CheckpointHome.Of(name, hosts), CheckpointHome.Of(name, other)));
    }

    [Fact(DisplayName = "The next run of a host has the names of the one before, and without hosts there is no home")]
    public void Next_run()
    {
        var hosts = Hosts("127.0.0.1:{0}", 3);
        HostId[] later = [hosts[0], hosts[1] with { Uid = 99 }, hosts[2]];
        Assert.All(Names, name => Assert.Equal(CheckpointHome.Of(name, hosts)!.Address, CheckpointHome.Of(name, later)!.Address));
        Assert.Null(CheckpointHome.Of(Names[0], []));
    }

    [Fact(DisplayName = "Homes are the same in every version: a golden value")]
    public void Golden() => Assert.Equal(Some.A, CheckpointHome.Of(Some.Name, [Some.A, Some.B, Some.C]));

    private static List<HostId> Hosts(string address, int count) =>
        [.. Enumerable.Range(1, count).Select(i => new HostId(string.Format(System.Globalization.CultureInfo.InvariantCulture, address, i), i))];
}

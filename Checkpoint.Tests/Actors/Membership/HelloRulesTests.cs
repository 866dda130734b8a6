using Checkpoint.Actors.Map;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Tests.Host.Configuration;

namespace Checkpoint.Tests.Actors.Views;

public sealed class HelloRulesTests
{
    private static readonly Guid X = new("11111111-0000-0000-0000-000000000000");
    private static readonly Guid Y = new("22222222-0000-0000-0000-000000000000");

    [Theory(DisplayName = "Who has the cluster's journal is let in; who has another one, or an empty one of its own, is refused and told why")]
    [InlineData("X", "X", null)]
    [InlineData("", "", null)]
    [InlineData("X", "", null)]
    [InlineData("", "X", "checkpoint.journal: this host's journal knows no cluster, that of node2 at b:1 is of cluster 11111111")]
    [InlineData("Y", "X", "checkpoint.journal: this host's journal is of cluster 22222222-0000-0000-0000-000000000000, that of node2 at b:1 of cluster 11111111")]
    public void Journals(string mine, string theirs, string? refusal)
    {
        var said = HelloRules.Refusal(Hello("node1", "a:1", Cluster(mine)), Hello("node2", "b:1", Cluster(theirs)));

        if (refusal is null)
            Assert.Null(said);
        else
            Assert.StartsWith(refusal, said, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A limit that must be equal everywhere and is not is refused with both values; one that the other does not know is passed over")]
    public void Limits()
    {
        var mine = Hello("node1", "a:1", X) with { Limits = [new("checkpoint.replication.memory-max", "1 B"), new("checkpoint.new", "5")] };
        var theirs = Hello("node2", "b:1", X) with { Limits = [new("checkpoint.replication.memory-max", "2 B"), new("checkpoint.old", "6")] };

        Assert.Equal("checkpoint.replication.memory-max is 1 B here and 2 B at node2 at b:1: it must be equal on all hosts", HelloRules.Refusal(mine, theirs));
        Assert.Null(HelloRules.Refusal(mine, theirs with { Limits = [new("checkpoint.replication.memory-max", "1 B")] }));
    }

    [Theory(DisplayName = "memory-max may be raised on one host after the other from 2 GiB on, where the map's buckets stay the same")]
    [InlineData("2 GiB", "64 GiB", true)]
    [InlineData("2047 MiB", "2 GiB", false)]
    [InlineData("64 MiB", "128 MiB", false)]
    public void Memory(string before, string after, bool isAllowed)
    {
        Assert.Equal(isAllowed, HelloRules.Refusal(With("node1", after), With("node2", before)) is null);
        Assert.Equal(isAllowed, BucketPool.ForQuota(Node(before).Machine.BytesMax).Count == BucketPool.ForQuota(Node(after).Machine.BytesMax).Count);

        static NodeOptions Node(string memory) => HostConfiguration.From(NodeText.Parse($"{NodeText.Right}\ncheckpoint.replication.memory-max = {memory}")).Node;

        static HostHello With(string name, string memory) => Hello(name, $"{name}:1", X) with { Limits = Node(memory).ComparedLimits() };
    }

    [Fact(DisplayName = "A host of another release is told, with both, and not refused")]
    public void Releases()
    {
        var release = HostConfiguration.From(NodeText.Parse(NodeText.Right)).Node.ComparedLimits().Single(limit => limit.Key == "the release");

        Assert.StartsWith(typeof(HelloRules).Assembly.GetName().Version!.ToString(3), release.Value, StringComparison.Ordinal);
        var (mine, theirs) = (Hello("node1", "a:1", X) with { Limits = [release] }, Hello("node2", "b:1", X) with { Limits = [release with { Value = "0.0.9" }] });
        Assert.Equal(
            $"the release is {release.Value} here and 0.0.9 at node2 at b:1: mix releases only for the time of an upgrade",
            HelloRules.Warning(mine, theirs));
        Assert.Null(HelloRules.Refusal(mine, theirs));
        Assert.Null(HelloRules.Warning(mine, mine));
    }

    [Fact(DisplayName = "Every hello states protocol 4, because 0.10 refuses any other")]
    public void Protocol()
    {
        var limits = HostConfiguration.From(NodeText.Parse(NodeText.Right)).Node.ComparedLimits();

        Assert.Contains(new HostLimit("the protocol between hosts", "4"), limits);
    }

    [Fact(DisplayName = "Before anybody is refused for a journal that knows less it is read again: the first view may have been made meanwhile")]
    public void Read_again()
    {
        Assert.True(HelloRules.MayDiffer(Hello("node1", "a:1", Guid.Empty), Hello("node2", "b:1", X)));
        Assert.False(HelloRules.MayDiffer(Hello("node1", "a:1", X), Hello("node2", "b:1", X)));
        Assert.False(HelloRules.MayDiffer(Hello("node1", "a:1", X), Hello("node2", "b:1", Guid.Empty)));
    }

    private static Guid Cluster(string name) => name switch
    {
        "X" => X,
        "Y" => Y,
        _ => Guid.Empty,
    };

    private static HostHello Hello(string name, string address, Guid cluster) => new(false, new HostId(address, 1), name, cluster, []);
}

using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Xunit.Sdk;

namespace Checkpoint.Tests;

[Trait("Category", "Long")]
public sealed class TestTimesTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact(DisplayName = "A test that runs beside others is refused a short lease")]
    public void Side_by_side()
    {
        Assert.Throws<TrueException>(() => HostCluster.WithShortTimes(1, lease: Second, detection: Second));
        Assert.Throws<TrueException>(() => TestCluster.ShortTimes());
    }

    [Fact(DisplayName = "A test that runs alone gets a short lease")]
    [Trait("Runs", "Alone")]
    public void Alone() => Assert.Contains("checkpoint.replication.lease=1000ms", TestTimes.ShortSettings(Second, Second));
}

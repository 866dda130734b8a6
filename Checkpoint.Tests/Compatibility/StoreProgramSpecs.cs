using Checkpoint.Tests.Cluster;

namespace Checkpoint.Tests.Compatibility;

/// <summary>As <see cref="ProgramSpecs"/>, for the third release and a cluster with stores.</summary>
[Trait("Category", "Long")]
public sealed class StoreProgramSpecs(OldFileCluster.OfThirdRelease cluster) : IClassFixture<OldFileCluster.OfThirdRelease>
{
    [Fact(DisplayName = "Each HTTP route, metric and command of the third release gives the same status, names, bytes and JSON fields")]
    public async Task Third_release()
    {
        var recorded = new RecordedPrograms(cluster, Release.Third);

        await recorded.AssertRoutesAsync();
        await recorded.AssertMetricsAsync();
        await recorded.AssertCommandsAsync();
    }
}

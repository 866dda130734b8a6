namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// As <see cref="ProgramSpecs"/>, for the fourth release and a cluster with stores and Redis endpoints. Its commands are those that this
/// release added or gave new fields; <see cref="StoreProgramSpecs"/> has the others.
/// </summary>
[Trait("Category", "Long")]
public sealed class RedisProgramSpecs(OldFileCluster.OfFourthRelease cluster) : IClassFixture<OldFileCluster.OfFourthRelease>
{
    [Fact(DisplayName = "Each HTTP route, metric and command of the fourth release gives the same status, names, bytes and JSON fields")]
    public async Task Fourth_release()
    {
        var recorded = new RecordedPrograms(cluster, Release.Fourth);

        await recorded.AssertRoutesAsync();
        await recorded.AssertMetricsAsync();
        await recorded.AssertCommandsAsync();
    }
}

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// As <see cref="RedisProgramSpecs"/>, for the fifth release. The cluster first imports that release's export file, because the new
/// commands and metrics need Redis collections and users that have logged in.
/// </summary>
[Trait("Category", "Long")]
public sealed class CollectionProgramSpecs(OldFileCluster.OfFifthRelease cluster) : IClassFixture<OldFileCluster.OfFifthRelease>
{
    [Fact(DisplayName = "The fifth release's export gives every Redis key, and each of its routes, metrics and commands gives the same")]
    public async Task Fifth_release()
    {
        var export = Path.Combine(cluster.Directory, "content.export");
        await File.WriteAllBytesAsync(export, Release.Bytes(Release.Fifth, "export.base64"));
        var recorded = new RecordedPrograms(cluster, Release.Fifth);

        await cluster.Hosts[0].RunAsync("import", export);

        await OldRedisKeys.AssertKeptAsync(Release.Fifth, "sqlite", cluster.RedisPort);
        await recorded.AssertRoutesAsync();
        await recorded.AssertMetricsAsync();
        await recorded.AssertCommandsAsync();
    }
}

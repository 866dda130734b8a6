namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// Replays what scripts and monitoring did with the last release. The cluster first imports that release's export file, because some
/// commands and metrics need Redis collections and users that have logged in.
/// </summary>
[Trait("Category", "Long")]
public sealed class ProgramSpecs(LastReleaseCluster cluster) : IClassFixture<LastReleaseCluster>
{
    [Fact(DisplayName = "Each HTTP route, metric and command of the last release gives the same status, names, bytes and JSON fields")]
    public async Task Same_answers()
    {
        var export = Path.Combine(cluster.Directory, "content.export");
        await File.WriteAllBytesAsync(export, Release.Bytes(Release.Last, "export.base64"));
        var recorded = new RecordedPrograms(cluster);

        await cluster.Hosts[0].RunAsync("import", export);

        await OldRedisKeys.AssertKeptAsync(Release.Last, "sqlite", cluster.RedisPort);
        await OldRaisedLimits.AssertKeptAsync(cluster.Hosts[0].Options.SocketPath);
        await recorded.AssertRoutesAsync();
        await recorded.WaitForMetricAsync("checkpoint_redis_database_fill_ratio"); // A host computes it once per second.
        await recorded.AssertMetricsAsync();
        await recorded.AssertCommandsAsync();
    }
}

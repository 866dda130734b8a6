using Akka.Event;
using Checkpoint.Cli.Clusters;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Tests.Cli.Clusters;

namespace Checkpoint.Tests.Compatibility;

/// <summary>The small files that hosts and <c>checkpoint cluster</c> keep. The fixtures have no keys, so the test makes its own authority.</summary>
public sealed class OldClusterFileTests
{
    [Theory(DisplayName = "A renewal from an earlier cluster.json describes the cluster and the machine as that release's bundle.json did")]
    [InlineData(Release.Seventh, "c")]
    [InlineData(Release.Eighth, "far-a")] // This is a mirror, so both files have format 2.
    [InlineData(Release.Ninth, "far-a")]
    [InlineData(Release.Tenth, "far-a")]
    public async Task Plan_and_manifest(string release, string node)
    {
        var path = Release.PathOf(release, "bundle.json");
        var installed = ClusterJson.Read(await File.ReadAllTextAsync(path), ClusterJson.Default.BundleManifest, path);
        using var folder = new ClusterFolder();
        await folder.InitAsync();
        File.Copy(Release.PathOf(release, "cluster.json"), folder.PathOf("cluster.json"), overwrite: true);

        await folder.RunAsync("renew");

        var renewed = folder.BundleOf(node).Manifest;
        var before = renewed with { Cluster = renewed.Cluster with { Revision = renewed.Cluster.Revision - 1 }, Checksums = installed.Checksums };
        var written = ClusterJson.Write(before, ClusterJson.Default.BundleManifest).Split('\n');
        Release.AssertKept(release, "bundle.json", written.Concat(written.Select(line => line.TrimEnd(','))));
    }

    [Theory(DisplayName = "An earlier file of departures gives its count and its reason")]
    [InlineData(Release.Seventh)]
    [InlineData(Release.Ninth)]
    [InlineData(Release.Tenth)]
    public void Departures(string release)
    {
        using var file = new DeparturesFile(Release.PathOf(release, "departures"), NoLogger.Instance, TimeProvider.System);

        Assert.Equal(Release.Lines(release, "departures"), new[] { $"{file.Current.Count}", file.Current.Reason });
    }
}

using System.Text.RegularExpressions;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>The configurations in packaging/container, as their hosts read them. docs/INSTALL.md says what of the rest was tried.</summary>
public sealed partial class ContainerTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory(DisplayName = "Nothing is wrong with a container's configuration but that its certificates and its service account are not there yet")]
    [InlineData("compose.yaml", "cluster.conf", "ckpt-a")]
    [InlineData("kubernetes.yaml", "kubernetes.yaml", "checkpoint-0")]
    public void Configurations(string manifest, string configuration, string node)
    {
        var text = Repository.Read($"packaging/container/{configuration}");
        var block = Block().Match(text);
        var file = Path.Combine(_directory.FullName, "cluster.conf");
        File.WriteAllText(file, block.Success ? block.Groups[1].Value : text);
        var settings = Setting().Matches(Repository.Read($"packaging/container/{manifest}"))
            .Select(match => match.Groups[1].Value.Replace("$(POD)", node, StringComparison.Ordinal))
            .Select(setting => setting.Replace("$(POD_IP)", "192.0.2.1", StringComparison.Ordinal))
            .DistinctBy(setting => setting.Split('=')[0]);

        var refused = Assert.Throws<ConfigurationFaultsException>(() => HostConfiguration.Load(file, settings, process: null));

        Assert.NotEmpty(refused.Faults);
        Assert.All(refused.Faults, fault => Assert.Matches("^checkpoint\\.(tls|journal)\\..*/etc/checkpoint/.*there is no such file|^checkpoint\\.journal\\.kubernetes\\..*(outside a pod|which a pod gets)", fault));
    }

    [Theory(DisplayName = "Kubernetes replaces a pod only by an eviction, and evicts none while another one is not ready")]
    [InlineData("  updateStrategy: { type: OnDelete }")]
    [InlineData("  maxUnavailable: 1")]
    [InlineData("  unhealthyPodEvictionPolicy: IfHealthyBudget")]
    public void Updates_respect_the_budget(string line) => Assert.Contains(line, Repository.Read("packaging/container/kubernetes.yaml").Split('\n'));

    [Theory(DisplayName = "A manifest has the journal, so that no tool prunes it, and a finalizer, so that it outlasts a deletion")]
    [InlineData("kubernetes.yaml", "checkpoint-views")]
    [InlineData("kubernetes-journal.yaml", "!!binary Y2hlY2twb2ludC12aWV3cw==")]
    public void Journal(string manifest, string name) =>
        Assert.Matches($@"\n  name: {name}\n(  .*\n)*  finalizers: ", Repository.Read($"packaging/container/{manifest}"));

    /// <summary>What stands in a manifest as a file.</summary>
    [GeneratedRegex(@"^  cluster\.conf: \|\n((?:    .*\n)+)", RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"--set=(\S+)")]
    private static partial Regex Setting();
}

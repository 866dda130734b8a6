using System.Diagnostics;
using System.Xml.Linq;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>The chart's files. <c>tools/Checkpoint.Trials/kubernetes.sh</c> installs it in a real Kubernetes.</summary>
public sealed class HelmChartTests
{
    [Fact(DisplayName = "The chart has the version of the product")]
    public void Versions()
    {
        var version = XDocument.Parse(Repository.Read("Directory.Build.props")).Descendants("Version").Single().Value;

        Assert.Contains($"\nversion: {version}\nappVersion: {version}\n", Repository.Read("packaging/helm/checkpoint/Chart.yaml"), StringComparison.Ordinal);
    }

    /// <summary>It is in the long suite because it may download Helm.</summary>
    [NeedsFact("helm or micromamba", DisplayName = "The chart passes Helm's linter, and renders the plain manifest")]
    [Trait("Category", "Long")]
    public async Task Manifest()
    {
        var start = new ProcessStartInfo(Repository.PathOf("packaging/helm/render.sh"), ["--check"]) { RedirectStandardOutput = true, RedirectStandardError = true };

        using var script = Process.Start(start)!;
        var output = await Task.WhenAll(script.StandardOutput.ReadToEndAsync(), script.StandardError.ReadToEndAsync());
        await script.WaitForExitAsync();

        Assert.True(script.ExitCode == 0, string.Concat(output));
    }
}

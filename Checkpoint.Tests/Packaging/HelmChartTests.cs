using System.Diagnostics;
using System.Xml.Linq;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>The chart's files. <c>tools/Checkpoint.Trials/kubernetes.sh</c> installs it in a real Kubernetes.</summary>
[Trait("Area", "Packaging")]
public sealed class HelmChartTests
{
    private const string Helm = "helm or micromamba";
    private const string WithProxy = "redis.usersSecret=users,redis.proxy.replicas=2";

    [Fact(DisplayName = "The chart has the version of the product")]
    public void Versions()
    {
        var version = XDocument.Parse(Repository.Read("Directory.Build.props")).Descendants("Version").Single().Value;

        Assert.Contains($"\nversion: {version}\nappVersion: {version}\n", Repository.Read("packaging/helm/checkpoint/Chart.yaml"), StringComparison.Ordinal);
    }

    /// <summary>The tests that run Helm are in the long suite, because they may download it.</summary>
    [NeedsFact(Helm, DisplayName = "The chart passes Helm's linter, and renders the plain manifest")]
    [Trait("Category", "Long")]
    public async Task Manifest()
    {
        var run = await Process.RunAndCaptureTextAsync(Repository.PathOf("packaging/helm/render.sh"), ["--check"]);

        Assert.True(run.ExitStatus.ExitCode == 0, run.StandardOutput + run.StandardError);
    }

    [NeedsFact(Helm, DisplayName = "The image has the chart's version, and an installation waits for every host")]
    [Trait("Category", "Long")]
    public async Task Installation()
    {
        var manifest = await RenderAsync("hosts=5");

        Assert.Matches(@"image: localhost/checkpointd:\d+\.\d+\.\d+", manifest);
        Assert.Matches(@"(?s)helm.sh/hook: post-install\n.*- checkpoint-4\.hosts\.", manifest);
    }

    [NeedsFact(Helm, DisplayName = "The content may take half of the memory and a third of the volume, unless the configuration says otherwise")]
    [Trait("Category", "Long")]
    public async Task Memory()
    {
        Assert.Matches("memory-max=8192MiB", await RenderAsync("resources.memory=16Gi,store.size=1Ti"));
        Assert.Matches("memory-max=6516MiB", await RenderAsync("resources.memory=16Gi,store.size=20.5G"));
        Assert.Matches("memory-max=65536MiB", await RenderAsync("resources.memory=1Ti,store.size=1Ti"));
        Assert.DoesNotMatch("memory-max=", await RenderAsync("resources.memory=1Gi"));
        Assert.DoesNotMatch("memory-max=", await RenderAsync("resources.memory=16Gi,configuration=checkpoint.replication.memory-max: 3GiB"));
    }

    [NeedsFact(Helm, DisplayName = "More memory does not change the claims of a rendered manifest, which Kubernetes would refuse")]
    [Trait("Category", "Long")]
    public async Task Claims() => Assert.Matches("storage: 6Gi ", await RenderAsync("resources.memory=16Gi"));

    [NeedsFact(Helm, DisplayName = "With ipv6, nothing listens on IPv4 only")]
    [Trait("Category", "Long")]
    public async Task Ipv6()
    {
        var manifest = await RenderAsync($"{WithProxy},ipv6=true");

        Assert.DoesNotMatch(@"0\.0\.0\.0|bind :6379", manifest);
        Assert.Contains("--set=checkpoint.redis.endpoint=\"[::]:6379\"\n", manifest, StringComparison.Ordinal);
    }

    [NeedsFact(Helm, DisplayName = "Only named networks may read the metrics, and a PodMonitor that could read none is refused")]
    [Trait("Category", "Long")]
    public async Task Readers()
    {
        Assert.DoesNotMatch("READERS", await RenderAsync("hosts=3"));
        Assert.Matches("CHECKPOINT_HTTP_READERS, value: \"10.1.0.0/16,::/0\"", await RenderAsync("metrics.readers={10.1.0.0/16,::/0}"));

        var script = Repository.PathOf("packaging/helm/render.sh");
        var run = await NativeRun.OfAsync(script, ["--set", "metrics.podMonitor=true"], socket: "", TimeSpan.FromMinutes(10));

        Assert.Contains("metrics.podMonitor needs metrics.readers", run.Error, StringComparison.Ordinal);
    }

    [NeedsFact(Helm, DisplayName = "Every image names its registry, because CRI-O can refuse a short name")]
    [Trait("Category", "Long")]
    public async Task Registries()
    {
        var manifest = await RenderAsync(WithProxy);

        Assert.Contains("/haproxy:", manifest, StringComparison.Ordinal);
        Assert.DoesNotMatch("""image: (?!"?(localhost|\w+\.[\w.]+)/)""", manifest);
    }

    [NeedsFact(Helm, DisplayName = "The user and the CPU limit apply to the hosts, the proxy and the Job")]
    [Trait("Category", "Long")]
    public async Task UserAndLimit()
    {
        var manifest = await RenderAsync($"{WithProxy},user=1000660000,resources.cpuLimit=1500m");

        Assert.Equal(3, manifest.AsSpan().Count("runAsUser: 1000660000\n"));
        Assert.Equal(3, manifest.AsSpan().Count(", cpu: \"1500m\" }"));
        Assert.DoesNotMatch("runAsUser:|runAsGroup:|fsGroup:", await RenderAsync($"{WithProxy},user=auto"));
    }

    [NeedsFact(Helm, DisplayName = "A parent's condition changes nothing, nor does the lack of values that release 0.6 did not have")]
    [Trait("Category", "Long")]
    public async Task OtherCharts()
    {
        var usual = await RenderAsync(WithProxy);

        Assert.Equal(usual, await RenderAsync($"{WithProxy},enabled=true"));
        Assert.Equal(usual, await RenderAsync($"{WithProxy},ipv6=null,user=null,separateJournal=null,resources.cpuLimit=null,redis.proxy.image=null"));
    }

    private static async Task<string> RenderAsync(string values)
    {
        var run = await NativeRun.OfAsync(Repository.PathOf("packaging/helm/render.sh"), ["--set", values], socket: "", TimeSpan.FromMinutes(10));
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out;
    }
}

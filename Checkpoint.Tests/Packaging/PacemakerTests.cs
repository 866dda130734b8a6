using System.Xml.Linq;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>The resource agents, without Pacemaker: what it asks for before anything is there.</summary>
public sealed class PacemakerTests
{
    [Theory(DisplayName = "An agent describes itself without Pacemaker, its tools or a name, and has the actions that it names")]
    [InlineData("host", "start stop monitor meta-data validate-all")]
    [InlineData("active", "start stop promote demote monitor monitor meta-data validate-all")]
    public async Task Meta_data(string agent, string actions)
    {
        var path = Repository.PathOf($"packaging/pacemaker/{agent}");
        var run = await NativeRun.OfAsync("env", ["--ignore-environment", "PATH=/usr/bin:/bin", path, "meta-data"], socket: "", TimeSpan.FromMinutes(1));

        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        var about = XDocument.Parse(run.Out).Root!;
        Assert.Equal((agent, actions), (about.Attribute("name")!.Value, string.Join(' ', about.Descendants("action").Select(action => action.Attribute("name")!.Value))));
        foreach (var parameter in about.Descendants("parameter").Select(parameter => parameter.Attribute("name")!.Value))
            Assert.Contains($"OCF_RESKEY_{parameter}", await File.ReadAllTextAsync(path), StringComparison.Ordinal);
    }
}

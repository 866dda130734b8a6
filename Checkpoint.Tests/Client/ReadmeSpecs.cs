using System.Text.Json;
using System.Text.RegularExpressions;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;
using Xunit;

namespace Checkpoint.Tests.Client;

/// <summary>The .NET lines of the README, as printed, in a project outside this repository.</summary>
public sealed partial class ReadmeSpecs(OutsideProject project) : IClassFixture<OutsideProject>
{
    [Fact(DisplayName = "The README's client and host build from the packages without a warning and run, and so does the installed tool")]
    [Trait("Category", "Release")]
    [Trait("Runs", "Alone")] // Its programs have the default times.
    public async Task Packages_and_program_of_the_readme()
    {
        await using var cluster = HostCluster.Of(2);
        await cluster.StartAllAsync();
        project.Socket = cluster.SocketPath(0);
        project.Add("pair", Program("README.md"), ["Checkpoint.Client"]); // It never ends, so it is only built.
        project.Add("hello", Program("docs/GETTING-STARTED.md"), ["Checkpoint.Client"]);
        project.Add("embedded", Program("docs/PACKAGES.md", "An embedded host"), ["Checkpoint.Hosting"]);

        await project.PackAsync();
        Assert.Equal([$"[{OutsideProject.Version}]"], project.OwnRanges().Distinct());
        await project.BuildAsync(["pair", "hello", "embedded"]);
        foreach (var seconds in new[] { 10, 20 })
            Assert.Equal($"Alice has talked for {seconds} s\n", await project.StartAsync("hello"));

        await project.InstallToolAsync();
        Assert.Contains("checkpoint [command]", await project.CallToolAsync("--help"), StringComparison.Ordinal);
        Assert.Contains("node2", await project.CallToolAsync("status", "--socket", cluster.SocketPath(0)), StringComparison.Ordinal);
        Assert.Matches("kill -9 (?s:.*)\ncounts match: [1-9]", await project.CallToolAsync("demo"));
        Assert.Matches("the second site has the first [1-9]", await project.CallToolAsync("demo", "--mirror"));

        Assert.Equal("Alice\n", await project.StartAsync("embedded"));
    }

    [Fact(DisplayName = "The client page's transaction builds without a warning, and a second run finds its condition false")]
    [Trait("Category", "Release")]
    [Trait("Runs", "Alone")] // Its programs have the default times.
    public async Task Examples_of_the_client_page()
    {
        project.Add("transaction", Program("Checkpoint.Client/README.md", "Transactions"), ["Checkpoint.Client"]);
        await project.PackAsync();
        await project.BuildAsync("transaction");

        await using var host = await TestTimes.StartHostAsync();
        project.Socket = host.SocketPath;
        Assert.Equal("order 17 is paid\n", await project.StartAsync("transaction"));
        Assert.Equal("nothing was changed\n", await project.StartAsync("transaction"));
    }

    [Fact(DisplayName = "A program builds and runs with each package alone and with all together; no package brings names, usings or analyzers that get in its way")]
    [Trait("Category", "Release")]
    [Trait("Runs", "Alone")] // Its programs have the default times.
    public async Task Each_package_and_all_together()
    {
        await project.PackAsync();

        // An application refers to neither of these two. Checkpoint.AspireHosting is for its app host.
        Assert.Equal(project.PackageIds().Except(["Checkpoint.Tool", "Checkpoint.AspireHosting"]).Order(), Consumer.All[^1].Packages.Order());
        foreach (var consumer in Consumer.All)
            project.Add(consumer.Name, consumer.Program, consumer.Packages, consumer.IsWeb);

        await project.BuildAsync(Consumer.All.Select(consumer => consumer.Name));

        await using var host = await TestTimes.StartHostAsync();
        foreach (var consumer in Consumer.All)
            Assert.Equal(consumer.Output, await project.StartAsync(consumer.Name, host.SocketPath));
        Assert.Equal("", string.Join('\n', Consumer.All.SelectMany(consumer => PackageLeaks.Of(project, consumer.Name)).Distinct()));
    }

    [Fact(DisplayName = "The .NET program of Getting started is samples/Hello")]
    public void Program_is_the_sample() => Assert.Equal(Repository.Read("samples/Hello/Program.cs"), Program("docs/GETTING-STARTED.md"));

    [Fact(DisplayName = "The lines of C in Getting started are those of samples/c/hello.c")]
    public void Lines_of_C()
    {
        var shown = Repository.Read("docs/GETTING-STARTED.md").Split("```c\n")[1].Split("```")[0];

        Assert.Contains(shown, Repository.Read("samples/c/hello.c"), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "What the page of Checkpoint.Caching prints is how samples/SessionServer begins")]
    public void Session_program_is_the_sample() => Assert.StartsWith(
        Program("docs/PACKAGES.md", "ASP.NET Core sessions and caches"),
        Repository.Read("samples/SessionServer/Program.cs"),
        StringComparison.Ordinal);

    [Theory(DisplayName = "No central pin stands in for a version that a package's users get from elsewhere")]
    [InlineData("Checkpoint.Client")]
    [InlineData("Checkpoint.Caching")]
    [InlineData("Checkpoint.AkkaHosting")]
    public void No_transitive_pins(string package)
    {
        using var assets = JsonDocument.Parse(Repository.Read($"{Repository.FolderOf(package)}/obj/project.assets.json"));
        var pinned = assets.RootElement.TryGetProperty("centralTransitiveDependencyGroups", out var groups)
            ? groups.EnumerateObject().SelectMany(group => group.Value.EnumerateObject()).Select(package => package.Name)
            : [];
        Assert.Empty(pinned);
    }

    private static string Program(string page) => Block().Matches(Repository.Read(page))[0].Groups["code"].Value;

    private static string Program(string page, string heading) =>
        Block().Match(Repository.Read(page).Split($"\n## {heading}\n")[1]).Groups["code"].Value;

    [GeneratedRegex("```csharp\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Block();
}

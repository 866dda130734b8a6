using Checkpoint.Tests.Native;

namespace Checkpoint.Tests.Tidy;

/// <summary>Which files the linters look at. <c>tools/lint/self-test.sh</c> without arguments tries every language.</summary>
[Trait("Category", "Long")]
public sealed class LintTests
{
    [Fact(DisplayName = "A fault fails the linter in a new file and passes in an old one, and a listed old file that is gone is an error")]
    public Task New_files_only() => PlantAsync("sh");

    [Fact(DisplayName = "An added line of more than 140 columns fails the linter, also in a fresh clone, and a moved one passes")]
    public Task Columns() => PlantAsync("columns");

    [Fact(DisplayName = "The build applies the recommended analyzers to a new C# file")]
    [Trait("Category", "Release")]
    public Task Analyzers() => PlantAsync("cs");

    private static async Task PlantAsync(string extension)
    {
        var script = Repository.PathOf("tools/lint/self-test.sh");
        var run = await NativeRun.OfAsync("bash", [script, extension], socket: "", TimeSpan.FromMinutes(5));

        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        Assert.Contains($"ok: {extension}, fault in a new file", run.Out, StringComparison.Ordinal);
    }
}
